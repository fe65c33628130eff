/** Scenarios that need only the API token. */
import assert from 'node:assert/strict';
import { pathOf } from '../../src/agent/providers/proxmox/owned-vm';
import { GIB } from '../../src/agent/providers/proxmox/vm-config';
import { volumesOf, type Volume } from '../../src/agent/providers/proxmox/volumes';
import { NEVER, type Lab } from './lab';

/** Resolves to the reason if the cluster cannot run the scenario. */
export type Scenario<T extends unknown[] = []> = (lab: Lab, ...more: T) => Promise<string | undefined>;

const byKey = (a: Volume, b: Volume): number => a.key.localeCompare(b.key);

export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  'a machine is created, listed, stopped, started, power-cycled and deleted': async (lab) => {
    const { request, reported, vm } = await lab.create();
    assert.deepEqual(await lab.newProvider().list(NEVER), [reported]);
    await vm.stop();
    assert.equal(await lab.power('state', request), 'stopped');
    await lab.power('on', request);
    await lab.power('cycle', request);
    assert.equal(await lab.power('state', request), 'running');
    await lab.remove(request);
    assert.deepEqual([await lab.power('state', request), await lab.vms()], ['absent', []]);
    assert.deepEqual(
      (await lab.isos()).filter((iso) => iso.includes(request.id)),
      [],
    );
  },

  'two agents that create machines at once get two addresses': async (lab) => {
    const machines = await Promise.all([lab.create(), lab.create({}, lab.newProvider())]);
    assert.equal(new Set(machines.flatMap(({ reported }) => reported.addresses)).size, 2);
  },

  'two members of a control plane get two hosts': async (lab) => {
    if ((await lab.hosts()).length < 2) {
      return 'it needs two hosts';
    }
    const first = await lab.create({ controlPlane: true });
    const second = await lab.create({ controlPlane: true });
    assert.notEqual(first.vm.place.host, second.vm.place.host);
    return undefined;
  },

  'a closed host gets no machine, not even for a repair, and its own machine stays': async (lab) => {
    const hosts = await lab.hosts();
    if (hosts.length < 2) {
      return 'it needs two hosts';
    }
    const { request, vm } = await lab.create();
    const { host } = vm.place;
    const repair = await lab.create({
      ...(await lab.on(host)),
      isRepair: true,
      closedFailureDomains: [host],
    });
    assert.notEqual(repair.vm.place.host, host);
    const adopted = await lab.create({ ...request, closedFailureDomains: hosts });
    assert.deepEqual(adopted.vm.place, vm.place);
    await assert.rejects(lab.create({ closedFailureDomains: hosts }), {
      code: 'DEPENDENCY',
      message: /is closed/,
    });
    return undefined;
  },

  'a paused VM is named as a problem, and powering it on resumes it': async (lab) => {
    const { request, vm } = await lab.create();
    await lab.api.change('POST', `${pathOf(vm.place)}/status/suspend`);
    await lab.until('the inventory names the VM', async () =>
      (await lab.audit()).problem.includes('is paused'),
    );
    await lab.power('on', request);
    assert.equal((await vm.status()).qmpstatus, 'running');
  },

  'a kept disk stays in a VM that counts as absent, and is deleted when its time has passed': async (lab) => {
    const { request, vm } = await lab.create();
    await lab.remove({ ...request, keepDiskSeconds: 0 });
    assert.match(JSON.stringify(await vm.config()), /"unused0":"[^"]+-disk-0/);
    assert.deepEqual([await lab.power('state', request), await lab.provider.list(NEVER)], ['absent', []]);
    await lab.provider.removeExpiredDisks(NEVER);
    assert.deepEqual(await lab.vms(), []);
  },

  'a data disk is created with its serial, deleted with its machine, and kept on request': async (lab) => {
    const shape = { ...lab.request().shape, dataDiskBytes: 2 * GIB };
    const first = await lab.create({ shape });
    const config = await first.vm.config();
    assert.match(config.virtio0 ?? '', /-disk-1.*,serial=quorate-data,size=2G/);
    await lab.remove(first.request);
    assert.deepEqual(await lab.vms(), []);
    // The next VM gets the same ID, and the same volume names only if the earlier volumes are gone.
    const { request, vm } = await lab.create({ shape });
    assert.deepEqual(volumesOf(await vm.config()).sort(byKey), volumesOf(config).sort(byKey));
    await lab.remove({ ...request, keepDiskSeconds: 0 });
    const kept = await vm.config();
    assert.match(JSON.stringify(kept), /"unused1":"[^"]+-disk-1/);
    const bytes = volumesOf(kept).flatMap((volume) => (volume.id.includes('-disk-') ? volume.bytes : []));
    assert.deepEqual([kept.virtio0, bytes.sort((a, b) => a - b)], [undefined, [GIB, 2 * GIB]]);
    await lab.provider.removeExpiredDisks(NEVER);
    assert.deepEqual(await lab.vms(), []);
  },

  'a firewall that was opened by hand is restored, also with a Service network that has host bits': async (
    lab,
  ) => {
    const provider = lab.newProvider({ PROXMOX_SERVICE_CIDRS: '192.0.2.10/24' });
    const { vm } = await lab.create({}, provider);
    const read = (): Promise<unknown[]> =>
      Promise.all(['rules', 'options', 'ipset/ipfilter-net0'].map((part) => vm.get(`/firewall/${part}`)));
    const before = await read();
    await vm.changeFirewall('POST', '/rules', { type: 'in', action: 'ACCEPT', enable: 1 });
    await vm.changeFirewall('PUT', '/options', { policy_in: 'ACCEPT' });
    await vm.changeFirewall('POST', '/ipset/ipfilter-net0', { cidr: lab.options.gateway });
    await lab.audit(provider);
    assert.deepEqual(await read(), before);
    assert.match(JSON.stringify(before), /"192\.0\.2\.0\/24"/);
  },

  'a Talos version without an image fails with the words of the download': async (lab) => {
    await assert.rejects(lab.create({ talosVersion: '0.0.0' }), {
      code: 'IMAGE_UNAVAILABLE',
      message: /Not Found|Bad Request/,
    });
    assert.deepEqual(await lab.vms(), []);
  },

  'a disk beyond the overcommit ratio is refused, unless it is for a repair': async (lab) => {
    const provider = lab.newProvider({ PROXMOX_DISK_OVERCOMMIT: '0.0000001' });
    await assert.rejects(lab.create({}, provider), {
      code: 'CAPACITY_DEPLETED',
      message: /PROXMOX_DISK_OVERCOMMIT/,
    });
    assert.equal((await lab.create({ isRepair: true }, provider)).reported.linked, true);
  },
};
