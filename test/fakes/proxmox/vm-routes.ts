/** VMs: creation, configuration, power and destruction. */
import { addUnused, ApiError, digestOf, GIB, type FakeVm, type Fields } from './cluster';
import {
  reachHost,
  reachVm,
  requireDigest,
  requireQuorum,
  withNumbers,
  without,
  type Call,
  type Routes,
} from './route';

const VM = '/nodes/{node}/qemu/{vmid}';
const OPTIONS_BY_PRIVILEGE = Object.entries({
  'VM.Config.CPU': /^(cpu|cores|cpuunits)$/,
  'VM.Config.Memory': /^(memory|balloon)$/,
  'VM.Config.HWType': /^(scsihw|smbios1|serial\d)$/,
  'VM.Config.Options': /^(name|description|onboot|ostype|agent)$/,
  'VM.Config.Disk': /^(boot|(scsi|virtio|unused)\d)$/,
  'VM.Config.CDROM': /^ide\d$/,
  'VM.Config.Network': /^(net\d|ipconfig\d|nameserver)$/,
});

/** @param path the VM's, or its pool's while it does not exist. */
function checkOptions({ cluster }: Call, path: string, options: Fields): void {
  for (const [key, value] of Object.entries(options)) {
    const privilege = OPTIONS_BY_PRIVILEGE.find(([, keys]) => keys.test(key))?.[0];
    if (privilege === undefined) {
      throw new ApiError(500, `the option ${key} needs root`);
    }
    cluster.require(path, privilege);
    const [, storage, volume = ''] =
      (/^(ide|scsi|virtio)\d$/.test(key) && /^([^:,]+):([^,]+)/.exec(value)) || [];
    if (['mbps', 'iops'].some((limit) => value.includes(`,${limit}=`) && value.includes(`,${limit}_rd=`))) {
      throw new ApiError(400, 'a drive cannot have a total limit beside those for reads and writes');
    }
    // A VM may use the volumes that it owns, on any storage.
    if (storage !== undefined && !volume.startsWith(`vm-${path.split('/')[2]}-`)) {
      const forIsos = volume.startsWith('iso/') ? ['Datastore.Audit', 'Datastore.Allocate'] : [];
      cluster.require(`/storage/${storage}`, 'Datastore.AllocateSpace', ...forIsos);
    }
    if (volume === 'cloudinit') {
      cluster.require(path, 'VM.Config.Cloudinit');
    }
    const bridge = /bridge=([^,]+)/.exec(value)?.[1];
    if (bridge !== undefined) {
      cluster.require(`/sdn/zones/${cluster.vnets.get(bridge)?.zone ?? 'localnetwork'}/${bridge}`, 'SDN.Use');
    }
  }
}

/** Turns `STORAGE:SIZE` and `STORAGE:cloudinit` into volumes. A disk gets the lowest free number, an image a fixed name. */
function allocate({ cluster }: Call, vm: FakeVm, options: Fields): Fields {
  const { volumes, freeDiskBytes, inactiveStorages } = cluster.host(vm.host);
  const drives = Object.entries(options).flatMap(([key, value]): [string, string][] => {
    const [, storage = '', wanted = '', rest = ''] = /^([^:,]+):(\d+|cloudinit)(,.*)?$/.exec(value) ?? [];
    if (!/^(ide|scsi|virtio)\d$/.test(key) || wanted === '') {
      return [];
    }
    if (inactiveStorages.has(storage) || Number(wanted) * GIB > freeDiskBytes) {
      throw new Error(
        inactiveStorages.has(storage) ? `storage '${storage}' is not online` : 'No space left on device',
      );
    }
    const names =
      wanted === 'cloudinit' ? [wanted] : [...Array(volumes.size + 1).keys()].map((n) => `disk-${n}`);
    const volume = names.map((name) => `${storage}:vm-${vm.vmid}-${name}`).find((one) => !volumes.has(one));
    if (volume === undefined) {
      throw new Error(`Logical Volume "vm-${vm.vmid}-cloudinit" already exists in volume group "pve"`);
    }
    volumes.add(volume);
    return [[key, wanted === 'cloudinit' ? `${volume},media=cdrom` : `${volume}${rest},size=${wanted}G`]];
  });
  return { ...options, ...Object.fromEntries(drives) };
}

/** A disk becomes unused. An unused disk and the cloud-init image are freed. */
function deleteOption({ cluster }: Call, vm: FakeVm, key: string): void {
  const [volume, storage] = /^([^:,]+):vm-[^,]+/.exec(vm.config[key] ?? '') ?? [];
  if (volume !== undefined && key.startsWith('unused')) {
    cluster.require(`/storage/${storage}`, 'Datastore.AllocateSpace');
    if (vm.snapshotted?.includes(volume) === true) {
      throw new Error(`unable to delete '${volume}' - volume is still in use (snapshot?)`);
    }
    cluster.free(vm, volume);
  } else if (volume?.endsWith('cloudinit') === true) {
    cluster.free(vm, volume);
  } else if (volume !== undefined) {
    addUnused(vm.config, volume);
  }
  vm.config = without(vm.config, key);
}

/** Locks are checked in the task, so the call itself succeeds. */
function startVmTask(
  call: Call,
  vm: FakeVm,
  type: string,
  work: (log: string[]) => Promise<void> | void,
): string {
  requireQuorum(call, call.cluster.host(vm.host));
  return call.cluster.startTask(vm.host, type, String(vm.vmid), (log) => {
    call.cluster.lock(vm.host, vm.vmid);
    if (vm.config['lock'] !== undefined) {
      throw new Error(`the VM has the lock ${vm.config['lock']}`);
    }
    return work(log);
  });
}

function requireStopped({ vmid, isRunning }: FakeVm): void {
  if (isRunning) {
    throw new ApiError(500, `VM ${vmid} is running`);
  }
}

export const VM_ROUTES: Routes = {
  'GET /nodes/{node}/qemu': (call) => {
    const host = reachHost(call);
    return [...call.cluster.viewOf(host).values()]
      .filter((vm) => vm.host === host.name && call.cluster.may(`/vms/${vm.vmid}`, 'VM.Audit'))
      .map(({ vmid }) => ({ vmid }));
  },
  // The ID is taken at once. The config and then the pool follow in the task.
  'POST /nodes/{node}/qemu': (call) => {
    const { cluster, given } = call;
    const { name } = reachHost(call);
    const { vmid = '', pool = '' } = given;
    const options = without(given, 'node', 'vmid', 'pool');
    requireQuorum(call, cluster.host(name));
    if (!cluster.pools.has(pool)) {
      throw new ApiError(403, `there is no pool ${pool}`);
    }
    cluster.require(`/pool/${pool}`, 'VM.Allocate');
    checkOptions(call, `/pool/${pool}`, options);
    cluster.lock(name, Number(vmid));
    if (cluster.vms.has(Number(vmid))) {
      throw new ApiError(500, `VM ${vmid} already exists`);
    }
    const vm = cluster.addVm(Number(vmid), name, { lock: 'create' });
    const create = (): void => void Object.assign(vm, { config: allocate(call, vm, options), pool });
    return cluster.startTask(name, 'qmcreate', vmid, create, () => cluster.vms.delete(vm.vmid));
  },
  [`GET ${VM}/config`]: (call) => {
    const { config, pending } = reachVm(call, 'VM.Audit');
    const shown = call.given['current'] === '1' ? config : { ...config, ...pending };
    return { ...withNumbers(shown, 'cores', 'cpuunits', 'balloon', 'onboot'), digest: digestOf(config) };
  },
  'GET /nodes/{node}/lxc/{vmid}/config': (call) => reachVm(call, 'VM.Audit').config,
  [`POST ${VM}/move_disk`]: (call) => {
    const { cluster, given } = call;
    const { disk = '', storage = '' } = given;
    const vm = reachVm(call, 'VM.Config.Disk');
    cluster.require(`/storage/${storage}`, 'Datastore.AllocateSpace');
    return startVmTask(call, vm, 'qmmove', () =>
      cluster.moveDisk(vm, disk, storage, given['delete'] === '1'),
    );
  },
  [`POST ${VM}/config`]: (call) => {
    const vm = reachVm(call, ...OPTIONS_BY_PRIVILEGE.map(([privilege]) => privilege));
    const options = without(call.given, 'node', 'vmid', 'digest', 'delete');
    const deleted = call.given['delete']?.split(',') ?? [];
    checkOptions(call, `/vms/${vm.vmid}`, {
      ...options,
      ...Object.fromEntries(deleted.map((key) => [key, ''])),
    });
    return startVmTask(call, vm, 'qmconfig', () => {
      requireDigest(call, digestOf(vm.config));
      const allocated = allocate(call, vm, options);
      deleted.forEach((key) => deleteOption(call, vm, key));
      // A disk that a new one replaces becomes unused.
      Object.keys(allocated)
        .filter((key) => /^(scsi|virtio)\d$/.test(key) && allocated[key] !== options[key])
        .forEach((key) => deleteOption(call, vm, key));
      // An option that has a pending change which needs a restart stays pending.
      const waiting = Object.keys(vm.isRunning ? (vm.pending ?? {}) : {}).filter((key) => key in allocated);
      waiting.forEach((key) => Object.assign(vm.pending ?? {}, { [key]: allocated[key] }));
      vm.config = { ...vm.config, ...without(allocated, ...waiting) };
      if (!vm.isRunning) {
        Object.assign(vm, { config: { ...vm.pending, ...vm.config }, pending: {} });
      }
    });
  },
  [`GET ${VM}/status/current`]: (call) => {
    const { vmid, isRunning, halt, config, starts, uptimeSeconds: uptime } = reachVm(call, 'VM.Audit');
    return {
      vmid,
      status: isRunning ? 'running' : 'stopped',
      qmpstatus: isRunning ? (halt ?? 'running') : 'stopped',
      uptime,
      ...(isRunning && { pid: vmid * 100 + starts }),
      lock: config['lock'],
      ...(config['agent'] === '1' && { agent: 1 }),
      ha: { managed: 0 },
    };
  },
  [`POST ${VM}/status/start`]: (call) => {
    const vm = reachVm(call, 'VM.PowerMgmt');
    return startVmTask(call, vm, 'qmstart', () => {
      requireStopped(vm);
      return call.cluster.start(vm);
    });
  },
  [`POST ${VM}/status/stop`]: (call) => {
    const vm = reachVm(call, 'VM.PowerMgmt');
    return startVmTask(call, vm, 'qmstop', () => call.cluster.stop(vm));
  },
  [`POST ${VM}/status/shutdown`]: (call) => {
    const vm = reachVm(call, 'VM.PowerMgmt');
    return startVmTask(call, vm, 'qmshutdown', (log) => call.cluster.shutDown(vm, log));
  },
  [`POST ${VM}/status/suspend`]: (call) => {
    const vm = reachVm(call, 'VM.PowerMgmt');
    return startVmTask(call, vm, 'qmpause', () => void (vm.halt = 'paused'));
  },
  [`POST ${VM}/status/resume`]: (call) => {
    const vm = reachVm(call, 'VM.PowerMgmt');
    return startVmTask(call, vm, 'qmresume', () => void (vm.halt = undefined));
  },
  [`DELETE ${VM}`]: (call) => {
    const vm = reachVm(call, 'VM.Allocate');
    requireStopped(vm);
    return startVmTask(call, vm, 'qmdestroy', (log) => {
      requireStopped(vm);
      return call.cluster.destroy(vm, log);
    });
  },
};
