/** Scenarios that break a host or send frames on it. */
import assert from 'node:assert/strict';
import type { Settings } from '../../src/agent/add-proxmox/add-proxmox';
import { networkOf } from '../../src/agent/providers/proxmox/address-range';
import { readHosts } from '../../src/agent/providers/proxmox/cluster-view';
import type { ProxmoxProvider } from '../../src/agent/providers/proxmox/proxmox-provider';
import { GIB, macOf } from '../../src/agent/providers/proxmox/vm-config';
import type { FrameSite } from './frames/frame-site';
import { FRAMES } from './frames/frame-table';
import { HIDDEN_STORAGE, type HostFaults } from './host-faults';
import { NEVER, type Lab } from './lab';
import type { Scenario } from './scenarios';

const DAY_SECONDS = 86_400;

/** A machine is created through the healthy host while the first URL leads to one that has left the cluster. */
const withSickHost =
  (how: 'stopped' | 'cut'): Scenario<[HostFaults]> =>
  async (lab, faults) => {
    const [healthy, sick] = await lab.urls();
    if (healthy === undefined || sick === undefined) {
      return 'it needs the URLs of two hosts';
    }
    const throughSick = lab.newProvider({ PROXMOX_URL: sick[1] });
    await throughSick.list(NEVER);
    await faults.breakCorosync(sick[0], how, healthy[0]);
    await lab.until('the healthy host has quorum alone', async () => {
      const hosts = await readHosts(lab.apiAt(healthy[1])).catch(() => []);
      return hosts.some(({ name, isOnline }) => name === sick[0] && !isOnline);
    });
    const { request, reported } = await lab.create({}, lab.newProvider({ PROXMOX_URL: healthy[1] }));
    // Each call may reach another of the API's workers, and each worker has its own cache.
    for (let n = 0; n < 5; n += 1) {
      await assert.rejects(lab.power('state', request, throughSick), /no quorum/);
    }
    await assert.rejects(lab.remove(request, throughSick), /no quorum/);
    const throughBoth = lab.newProvider({ PROXMOX_URL: `${sick[1]},${healthy[1]}` });
    assert.equal(await lab.power('state', request, throughBoth), 'running');
    assert.deepEqual(await throughBoth.list(NEVER), [reported]);
    await lab.remove(request, throughBoth);
    assert.equal(await lab.power('state', request, throughBoth), 'absent');
    return undefined;
  };

/** Creates two clusters on one host, and stops their VMs so that the frames' sender can take their place. */
export async function createFrameSite(
  lab: Lab,
  settings: Settings = {},
): Promise<{ site: FrameSite; provider: ProxmoxProvider }> {
  const { range, gateway, bridge, vlan } = lab.options;
  const [first = '', , , fourth = '', lanAddress = '', serviceAddress = '', releasedAddress = ''] =
    range.addresses;
  const provider = lab.newProvider({
    ...settings,
    PROXMOX_ADDRESSES: `${first}-${fourth}/${range.prefixLength}`,
    PROXMOX_SERVICE_ADDRESSES: `${serviceAddress}-${releasedAddress}`,
    PROXMOX_SERVICE_CIDRS: networkOf(`${first}/${range.prefixLength}`),
  });
  const { name: host = '', ip: hostAddress = '' } =
    (await readHosts(lab.api)).find(({ isOnline }) => isOnline) ?? {};
  const create = async (
    clusterId: string,
    controlPlane: boolean,
  ): Promise<FrameSite['machines']['worker']> => {
    const { request, reported, vm } = await lab.create(
      { ...(await lab.on(host)), clusterId, controlPlane },
      provider,
    );
    await vm.stop();
    return { vmid: vm.place.vmid, mac: macOf(request.id), address: reported.addresses[0] ?? '' };
  };
  const machines = {
    controlPlane: await create('first', true),
    worker: await create('first', false),
    otherControlPlane: await create('second', true),
    otherWorker: await create('second', false),
  };
  const site = {
    host,
    hostAddress,
    gateway,
    bridge,
    vlan,
    lanAddress,
    serviceAddress,
    releasedAddress,
    machines,
  };
  return { site, provider };
}

export const FAULT_SCENARIOS: Readonly<Record<string, Scenario<[HostFaults]>>> = {
  'each frame of the table arrives or is dropped as it says, and isolation is reported': async (
    lab,
    faults,
  ) => {
    const { site: last, provider } = await createFrameSite(lab);
    // The first round shows that the worker could use the address which it has released in the second.
    const first = { ...last, serviceAddress: last.releasedAddress, releasedAddress: last.serviceAddress };
    for (const site of [first, last]) {
      const assigned = [{ address: site.serviceAddress, clusterId: 'first' }];
      await provider.serviceAddresses?.assign(assigned, NEVER);
      assert.deepEqual(await provider.serviceAddresses?.list(NEVER), assigned);
      const audit = await lab.audit(provider);
      const arrived = await faults.sendFrames(site, FRAMES);
      const wrong = FRAMES.filter(({ title, arrives }) => arrived[title] !== arrives).map(
        ({ title }) => title,
      );
      assert.deepEqual({ wrong, ...audit }, { wrong: [], isIsolated: true, problem: '' });
    }
  },

  'a data disk leaves the storage with its machine, and stays there if it is kept for a day': async (
    lab,
    faults,
  ) => {
    const shape = { ...lab.request().shape, dataDiskBytes: GIB };
    for (const terms of [{}, { keepDiskSeconds: DAY_SECONDS }]) {
      const { request, vm } = await lab.create({ shape });
      const readDisks = async (): Promise<string[]> =>
        (await faults.volumes(vm.place, lab.options.storage)).filter((one) => one.includes('-disk-')).sort();
      const { scsi0 = '', virtio0 = '' } = await vm.config();
      const disks = [scsi0, virtio0].map((drive) => drive.split(',')[0]);
      assert.deepEqual(await readDisks(), disks);
      await lab.remove({ ...request, ...terms });
      await lab.provider.removeExpiredDisks(NEVER);
      assert.deepEqual(await readDisks(), 'keepDiskSeconds' in terms ? disks : []);
    }
  },

  'isolation is not reported while the guard of one host is stopped, and a replacement is still created':
    async (lab, faults) => {
      const { vm } = await lab.create();
      await faults.setGuardRunning(vm.place.host, false);
      const stopped = await lab.audit();
      assert.match(stopped.problem, new RegExp(`the guard does not run on ${vm.place.host}`));
      assert.deepEqual([stopped.isIsolated, lab.provider.partlyIsolatesClusters], [false, true]);
      await lab.create({ isRepair: true });
      await faults.setGuardRunning(vm.place.host, true);
      await lab.until('the guard is seen again', async () => !(await lab.audit()).problem.includes('guard'));
    },

  'a machine is not deleted while its storage is inactive, and leaves no volume afterwards': async (
    lab,
    faults,
  ) => {
    const { request, vm } = await lab.create();
    const { storage } = lab.options;
    await faults.setStorageActive(vm.place.host, storage, false);
    await assert.rejects(lab.remove(request), /is inactive/);
    await faults.setStorageActive(vm.place.host, storage, true);
    await lab.remove(request);
    assert.deepEqual([await lab.vms(), await faults.volumes(vm.place, storage)], [[], []]);
  },

  'a disk that Proxmox could not free is named until the advised command has removed it': async (
    lab,
    faults,
  ) => {
    const { request, vm } = await lab.create();
    await vm.stop();
    await faults.moveToHiddenStorage(vm.place);
    await faults.setStorageActive(vm.place.host, HIDDEN_STORAGE, false);
    await lab.remove(request);
    await faults.setStorageActive(vm.place.host, HIDDEN_STORAGE, true);
    const [left = 'nothing'] = await faults.volumes(vm.place, HIDDEN_STORAGE);
    assert.match((await lab.audit(lab.newProvider())).problem, new RegExp(`left the volumes ${left};`));
    await faults.destroyWithLeftovers(vm.place);
    assert.deepEqual(await faults.volumes(vm.place, HIDDEN_STORAGE), []);
    assert.doesNotMatch((await lab.audit()).problem, /left the volumes/);
  },

  "a removed host's volumes are named and left alone, and their ID is used only when no other is free":
    async (lab, faults) => {
      const { range, storage, pool } = lab.options;
      const provider = lab.newProvider({
        PROXMOX_ADDRESSES: `${range.addresses.slice(0, 2).join('-')}/${range.prefixLength}`,
      });
      const lost = (await lab.create({}, provider)).vm;
      const there = await lab.on(lost.place.host);
      await lost.stop();
      await faults.forgetVm(lost.place, pool);
      const [disk = 'nothing'] = (await faults.volumes(lost.place, storage)).filter((one) =>
        one.includes('-disk-'),
      );
      const next = await lab.create({ ...there, clusterId: 'second' }, provider);
      assert.equal(next.vm.place.vmid, lost.place.vmid + 1);
      assert.match((await lab.audit(provider)).problem, new RegExp(`left the volumes ${disk};`));
      const last = await lab.create({ ...there, clusterId: 'third' }, provider);
      assert.deepEqual(last.vm.place, { ...last.vm.place, vmid: lost.place.vmid, host: lost.place.host });
      await lab.power('cycle', last.request, provider);
      await lab.remove(last.request, provider);
      assert.deepEqual(await faults.volumes(lost.place, storage), [disk]);
    },

  'a host whose Corosync has stopped calls no machine absent, and hands over to the next URL':
    withSickHost('stopped'),

  'a host whose Corosync is cut off calls no machine absent, and hands over to the next URL':
    withSickHost('cut'),
};
