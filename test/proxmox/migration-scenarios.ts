/** Scenarios in which an operator migrates VMs. The token cannot, so they need a shell on the hosts. */
import assert from 'node:assert/strict';
import { OwnedVm } from '../../src/agent/providers/proxmox/owned-vm';
import { GIB } from '../../src/agent/providers/proxmox/vm-config';
import { createFrameSite } from './fault-scenarios';
import { FRAMES } from './frames/frame-table';
import type { HostFaults } from './host-faults';
import { NEVER, type Lab } from './lab';
import type { Scenario } from './scenarios';

/** What an arriving machine needs to remain a member of its cluster. */
const VITAL_FRAMES = [
  'etcd to its cluster',
  'VXLAN from its cluster',
  'KubeSpan from another cluster',
  'KubeSpan from the Internet',
  'ARP from the LAN',
  "QEMU's announcement after a migration",
];

const betweenHosts =
  (
    scenario: (lab: Lab, faults: HostFaults, source: string, target: string) => Promise<void>,
  ): Scenario<[HostFaults]> =>
  async (lab, faults) => {
    const [source, target] = await lab.hosts();
    if (source === undefined || target === undefined) {
      return 'it needs two hosts';
    }
    await scenario(lab, faults, source, target);
    return undefined;
  };

export const MIGRATION_SCENARIOS: Readonly<Record<string, Scenario<[HostFaults]>>> = {
  'a machine that migrated while it ran keeps its address, is power-cycled, and is deleted with its disks':
    betweenHosts(async (lab, faults, source, target) => {
      const shape = { ...lab.request().shape, dataDiskBytes: GIB };
      const { request, reported, vm } = await lab.create({ ...(await lab.on(source)), shape });
      const moved = new OwnedVm(lab.api, { ...vm.place, host: target }, vm.identity);
      await faults.migrate(vm.place, target);
      assert.equal(await lab.power('state', request), 'running');
      assert.deepEqual(await lab.provider.list(NEVER), [{ ...reported, failureDomain: target }]);
      assert.deepEqual(await lab.audit(), { isIsolated: true, problem: '' });
      await lab.power('cycle', request);
      assert.equal(await moved.powerState(), 'running');
      const readVolumes = (): Promise<string[]> => faults.volumes(moved.place, lab.options.storage);
      assert.equal((await readVolumes()).length, 3);
      await lab.remove(request);
      const onSource = await faults.volumes(vm.place, lab.options.storage);
      assert.deepEqual([await lab.vms(), await readVolumes(), onSource], [[], [], []]);
    }),

  'a kept disk that migrated is deleted when its time has passed': betweenHosts(
    async (lab, faults, source, target) => {
      const { request, vm } = await lab.create(await lab.on(source));
      await lab.remove({ ...request, keepDiskSeconds: 0 });
      await faults.migrate(vm.place, target);
      const readVolumes = (): Promise<string[]> =>
        faults.volumes({ ...vm.place, host: target }, lab.options.storage);
      assert.match((await readVolumes()).join(), /-disk-0/);
      await lab.provider.removeExpiredDisks(NEVER);
      assert.deepEqual([await lab.vms(), await readVolumes()], [[], []]);
    },
  ),

  'a machine that has not been installed cannot migrate away from its local ISO images, and keeps running':
    betweenHosts(async (lab, faults, source, target) => {
      const { request, reported, vm } = await lab.join(await lab.on(source));
      await assert.rejects(faults.migrate(vm.place, target), /local cdrom image/);
      assert.deepEqual(
        [await lab.power('state', request), await lab.provider.list(NEVER)],
        ['running', [reported]],
      );
    }),

  'while machines migrate to a host, no forbidden frame arrives there, and afterwards all others do':
    betweenHosts(async (lab, faults, source, target) => {
      const { site, provider } = await createFrameSite(lab);
      await provider.serviceAddresses?.assign([{ address: site.serviceAddress, clusterId: 'first' }], NEVER);
      const during = await faults.sendFrames({ ...site, host: target, migratesFrom: source }, FRAMES);
      const leaked = FRAMES.filter(({ title, arrives }) => !arrives && during[title]).map(
        ({ title }) => title,
      );
      const lost = VITAL_FRAMES.filter((title) => during[title] !== true);
      assert.deepEqual({ leaked, lost }, { leaked: [], lost: [] });
      for (const { vmid } of Object.values(site.machines)) {
        await faults.migrate({ vmid, host: source }, target);
      }
      const after = await faults.sendFrames({ ...site, host: target }, FRAMES);
      const wrong = FRAMES.filter(({ title, arrives }) => after[title] !== arrives).map(({ title }) => title);
      assert.deepEqual(wrong, []);
    }),
};
