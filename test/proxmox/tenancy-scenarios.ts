/** Scenarios about sharing hosts and storage with tenants and other guests. They need only the API token. */
import assert from 'node:assert/strict';
import { findWarnings } from '../../src/agent/add-proxmox/find-warnings';
import { networkOf } from '../../src/agent/providers/proxmox/address-range';
import { readStorageConfigs } from '../../src/agent/providers/proxmox/isolation/old-blocks';
import { pathOf, type OwnedVm } from '../../src/agent/providers/proxmox/owned-vm';
import type { ProxmoxProvider } from '../../src/agent/providers/proxmox/proxmox-provider';
import { findStorage, readRelease, readStorages } from '../../src/agent/providers/proxmox/read-host';
import { getsAgentChannel, GIB, MIB, propertyOf } from '../../src/agent/providers/proxmox/vm-config';
import { volumesOf } from '../../src/agent/providers/proxmox/volumes';
import { ProviderError } from '../../src/agent/sdk/infra-provider';
import { messageOf } from '../../src/agent/sdk/provider-connection';
import { NEVER, type Lab } from './lab';
import type { Scenario } from './scenarios';

const NEEDS_STORAGE =
  'it needs a second active storage for disks, on which the token has Datastore.AllocateSpace';

async function findSecondStorage(lab: Lab, host: string): Promise<string | undefined> {
  const { storage: first, isoStorage } = lab.options;
  const all = await readStorages(lab.api, host);
  return all
    .map(({ storage }) => storage)
    .find((name) => name !== first && name !== isoStorage && findStorage(all, name, 'images') !== undefined);
}

/** QEMU's process, which a restart replaces. */
async function readProcessId(vm: OwnedVm): Promise<number> {
  const { pid } = await vm.get<{ pid?: number }>('/status/current');
  assert.ok(pid, `${vm.label} does not run`);
  return pid;
}

/** A part of the stage's range, as a value of PROXMOX_ADDRESSES. */
function rangeOf({ options: { range } }: Lab, first: number, last: number): string {
  return `${range.addresses[first]}-${range.addresses[last]}/${range.prefixLength}`;
}

/** Only the storage's configuration is read, so it may be disabled, and needs no device. */
async function findThickLvm(lab: Lab, hasSaferemove: boolean): Promise<string | undefined> {
  const all = await readStorageConfigs(lab.api);
  return all.find((one) => one.type === 'lvm' && Boolean(one.saferemove) === hasSaferemove)?.storage;
}

export const TENANCY_SCENARIOS: Readonly<Record<string, Scenario>> = {
  'thick LVM is a gap for workers and for control planes unless it is declared zeroed, and repairs continue':
    async (lab) => {
      const thick = await findThickLvm(lab, false);
      if (thick === undefined) {
        return 'it needs a storage of type lvm without saferemove, on which the token has Datastore.Audit';
      }
      const fix = new RegExp(`pvesm set ${thick} --saferemove 1`);
      assert.match((await lab.audit(lab.newProvider({ PROXMOX_WORKER_STORAGE: thick }))).problem, fix);
      const settings = { PROXMOX_STORAGE: thick, PROXMOX_WORKER_STORAGE: lab.options.storage };
      const provider = lab.newProvider(settings);
      const { isIsolated, problem } = await lab.audit(provider);
      assert.match(problem, fix);
      // The gap lowers no level below the partial one, at which the server still hands out repairs.
      await lab.audit();
      const hasFirewall = lab.provider.isolatesClusters || lab.provider.partlyIsolatesClusters;
      assert.deepEqual([isIsolated, provider.partlyIsolatesClusters], [false, hasFirewall]);
      await lab.create({ isRepair: true }, provider);
      const declared = lab.newProvider({ ...settings, PROXMOX_ZEROED_STORAGES: thick });
      assert.doesNotMatch((await lab.audit(declared)).problem, fix);
      return undefined;
    },

  'thick LVM with saferemove is no gap': async (lab) => {
    const safe = await findThickLvm(lab, true);
    if (safe === undefined) {
      return 'it needs a storage of type lvm with saferemove, on which the token has Datastore.Audit';
    }
    const { problem } = await lab.audit(lab.newProvider({ PROXMOX_STORAGE: safe }));
    assert.doesNotMatch(problem, new RegExp(`the storage ${safe} `));
    return undefined;
  },

  "a running VM has the guest agent's channel and its bridge's MTU": async (lab) => {
    const { vm } = await lab.create();
    assert.equal(propertyOf((await vm.config()).net0, 'mtu'), '1');
    const { status, agent } = await vm.get<{ status: string; agent?: number }>('/status/current');
    const hasChannel = getsAgentChannel(await readRelease(lab.api, vm.place.host));
    assert.deepEqual([status, agent === 1], ['running', hasChannel]);
  },

  'a shutdown of a guest without the agent does not wait for one': async (lab) => {
    const { vm } = await lab.create();
    if (!getsAgentChannel(await readRelease(lab.api, vm.place.host))) {
      return 'it needs Proxmox VE 8.4 or later';
    }
    // The guest may have no system that could answer ACPI. Proxmox logs this line when it chooses ACPI over the agent.
    const log = await lab.api.changeAndReadLog('POST', `${pathOf(vm.place)}/status/shutdown`, {
      timeout: 5,
      forceStop: 1,
    });
    assert.match(log.join('\n'), /Guest Agent is not running/);
    assert.equal(await vm.powerState(), 'stopped');
    return undefined;
  },

  "a worker's volumes are on the workers' storage, and a control plane's are not": async (lab) => {
    const [host = ''] = await lab.hosts();
    const second = await findSecondStorage(lab, host);
    if (second === undefined) {
      return NEEDS_STORAGE;
    }
    const provider = lab.newProvider({ PROXMOX_WORKER_STORAGE: second });
    for (const controlPlane of [false, true]) {
      const { vm } = await lab.create({ controlPlane }, provider);
      const storages = new Set(volumesOf(await vm.config()).map(({ storage }) => storage));
      assert.deepEqual([...storages], [controlPlane ? lab.options.storage : second]);
    }
    return undefined;
  },

  'a worker starts with its limits, and changes and loses them while it runs': async (lab) => {
    const limitedTo = (limit: string): ProxmoxProvider =>
      lab.newProvider({
        PROXMOX_WORKER_DISK_RATE: limit,
        PROXMOX_WORKER_DISK_IOPS: limit,
        PROXMOX_WORKER_NETWORK_RATE: limit,
      });
    const { vm } = await lab.create(
      { shape: { ...lab.request().shape, dataDiskBytes: GIB } },
      limitedTo('100'),
    );
    // This config has only what is in force.
    const readLimits = async (): Promise<(string | undefined)[]> => {
      const { scsi0, virtio0, net0 } = await vm.config();
      const ofDisks = ['mbps_rd', 'mbps_wr', 'iops_rd', 'iops_wr'].flatMap((key) => [
        propertyOf(scsi0, key),
        propertyOf(virtio0, key),
      ]);
      return [...new Set([...ofDisks, propertyOf(net0, 'rate')])];
    };
    const pid = await readProcessId(vm);
    assert.deepEqual(await readLimits(), ['100']);
    assert.doesNotMatch((await lab.audit(limitedTo('200'))).problem, /limits/);
    assert.deepEqual(await readLimits(), ['200']);
    await lab.audit(limitedTo('0'));
    assert.deepEqual([await readLimits(), await readProcessId(vm)], [[undefined], pid]);
  },

  'a control plane starts with its CPU weight, and one without it gets it while it runs': async (lab) => {
    const { vm } = await lab.create({ controlPlane: true });
    const pid = await readProcessId(vm);
    assert.equal((await vm.config()).cpuunits, 1000);
    await vm.configure({ delete: 'cpuunits' });
    assert.doesNotMatch((await lab.audit()).problem, /limits/);
    assert.deepEqual([(await vm.config()).cpuunits, await readProcessId(vm)], [1000, pid]);
  },

  'of agents with separate IDs, only one gets the last room that the memory reserve leaves': async (lab) => {
    const { name, memory } =
      (await lab.provider.capacity(NEVER)).find(({ problem }) => problem === undefined) ?? {};
    const reserveGib = ((memory?.total ?? 0) - (memory?.promised ?? 0) - 384 * MIB) / GIB;
    const providers = [0, 3].map((first) =>
      lab.newProvider({
        PROXMOX_MEMORY_RESERVE: `100%,${name}=${reserveGib.toFixed(3)}GiB`,
        PROXMOX_ADDRESSES: rangeOf(lab, first, first + 2),
        PROXMOX_FIRST_VM_ID: String(lab.options.firstVmId + first),
      }),
    );
    const outcomes = providers.map((provider) =>
      lab.create({}, provider).then(
        ({ vm }) => `on ${vm.place.host}`,
        (error: unknown) =>
          error instanceof ProviderError && error.code === 'CAPACITY_DEPLETED' ? 'full' : messageOf(error),
      ),
    );
    assert.deepEqual((await Promise.all(outcomes)).sort(), ['full', `on ${name}`]);
    assert.equal((await lab.vms()).length, 1);
  },

  "another guest's address is named by the setup, and no machine gets it": async (lab) => {
    const { range, firstVmId, pool } = lab.options;
    const [taken, free] = range.addresses;
    const [host = ''] = await lab.hosts();
    const vmid = firstVmId + range.addresses.length - 1;
    const ipconfig0 = `ip=${taken}/${range.prefixLength}`;
    await lab.api.change('POST', `/nodes/${host}/qemu`, {
      vmid,
      pool,
      name: 'quorate-test-other',
      ipconfig0,
    });
    try {
      assert.match(
        (await findWarnings(lab.api, lab.options)).join('\n'),
        new RegExp(`${taken}, which VM ${vmid} has`),
      );
      assert.deepEqual((await lab.create()).reported.addresses, [free]);
    } finally {
      await lab.api.change('DELETE', pathOf({ host, vmid }));
    }
  },

  "a service address stays with its cluster when the machines' range grows over it": async (lab) => {
    const { addresses, prefixLength } = lab.options.range;
    const [, held = '', free] = addresses;
    const PROXMOX_SERVICE_CIDRS = networkOf(`${held}/${prefixLength}`);
    const assigned = [{ address: held, clusterId: 'first' }];
    const before = lab.newProvider({
      PROXMOX_ADDRESSES: rangeOf(lab, 0, 0),
      PROXMOX_SERVICE_ADDRESSES: rangeOf(lab, 1, 1),
      PROXMOX_SERVICE_CIDRS,
    });
    await lab.create({}, before);
    await before.serviceAddresses?.assign(assigned, NEVER);
    const after = lab.newProvider({
      PROXMOX_ADDRESSES: rangeOf(lab, 0, 3),
      PROXMOX_SERVICE_ADDRESSES: rangeOf(lab, 4, 4),
      PROXMOX_SERVICE_CIDRS,
    });
    assert.deepEqual((await lab.create({ clusterId: 'second' }, after)).reported.addresses, [free]);
    await after.serviceAddresses?.assign(assigned, NEVER);
    assert.deepEqual(await after.serviceAddresses?.list(NEVER), assigned);
  },

  "a disk that someone else attached outlives its machine as a named leftover, without the machine's disks":
    async (lab) => {
      const shape = { ...lab.request().shape, dataDiskBytes: GIB };
      for (const terms of [{}, { keepDiskSeconds: 0 }]) {
        const { request, vm } = await lab.create({ shape });
        await vm.stop();
        await vm.configure({ scsi1: `${lab.options.storage}:1` });
        const added = volumesOf(await vm.config()).filter(({ key }) => key === 'scsi1');
        await lab.remove({ ...request, ...terms });
        await lab.provider.removeExpiredDisks(NEVER);
        assert.equal(await lab.power('state', request), 'absent');
        assert.deepEqual(
          (await lab.vms()).flatMap(({ config }) => volumesOf(config)),
          added,
        );
        assert.match((await lab.audit()).problem, new RegExp(`left the volumes ${added[0]?.id};`));
        await lab.cleanUp();
      }
    },

  'a disk that someone else swapped into scsi0 outlives its machine as a named leftover': async (lab) => {
    const { request, vm } = await lab.create();
    await vm.stop();
    await vm.configure({ scsi0: `${lab.options.storage}:1,discard=on,iothread=1` });
    const added = volumesOf(await vm.config()).find(({ key }) => key === 'scsi0');
    await lab.remove(request);
    assert.equal(await lab.power('state', request), 'absent');
    const left = (await lab.vms()).flatMap(({ config }) => volumesOf(config));
    assert.deepEqual(
      left.filter(({ key }) => key === 'scsi0'),
      [added],
    );
    assert.match((await lab.audit()).problem, new RegExp(`left the volumes .*${added?.id}`));
  },

  'disks that were moved to another storage are deleted with their machine': async (lab) => {
    const { request, vm } = await lab.create({ shape: { ...lab.request().shape, dataDiskBytes: GIB } });
    const storage = await findSecondStorage(lab, vm.place.host);
    if (storage === undefined) {
      return NEEDS_STORAGE;
    }
    await vm.stop();
    for (const disk of ['scsi0', 'virtio0']) {
      await lab.api.change('POST', `${pathOf(vm.place)}/move_disk`, { disk, storage, delete: 1 });
    }
    assert.equal(volumesOf(await vm.config()).filter((volume) => volume.storage === storage).length, 2);
    await lab.remove(request);
    assert.deepEqual(await lab.vms(), []);
    return undefined;
  },
};
