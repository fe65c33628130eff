/** Scenarios about sharing hosts and storage with tenants and other guests. They need only the API token. */
import assert from 'node:assert/strict';
import { findWarnings } from '../../src/agent/add-proxmox/find-warnings';
import { networkOf } from '../../src/agent/providers/proxmox/address-range';
import { pathOf } from '../../src/agent/providers/proxmox/owned-vm';
import { findStorage, readRelease, readStorages } from '../../src/agent/providers/proxmox/read-host';
import { getsAgentChannel, GIB, propertyOf } from '../../src/agent/providers/proxmox/vm-config';
import { volumesOf } from '../../src/agent/providers/proxmox/volumes';
import { NEVER, type Lab } from './lab';
import type { Scenario } from './scenarios';

const NEEDS_STORAGE = 'it needs a second active storage for disks, on which the token has Datastore.AllocateSpace';

async function findSecondStorage(lab: Lab, host: string): Promise<string | undefined> {
  const { storage: first, isoStorage } = lab.options;
  const all = await readStorages(lab.api, host);
  return all
    .map(({ storage }) => storage)
    .find((name) => name !== first && name !== isoStorage && findStorage(all, name, 'images') !== undefined);
}

/** A part of the stage's range, as a value of PROXMOX_ADDRESSES. */
function rangeOf({ options: { range } }: Lab, first: number, last: number): string {
  return `${range.addresses[first]}-${range.addresses[last]}/${range.prefixLength}`;
}

export const TENANCY_SCENARIOS: Readonly<Record<string, Scenario>> = {
  "a running VM has the guest agent's channel and its bridge's MTU": async (lab) => {
    const { vm } = await lab.create();
    assert.equal(propertyOf((await vm.config()).net0, 'mtu'), '1');
    const { status, agent } = await vm.get<{ status: string; agent?: number }>('/status/current');
    const hasChannel = getsAgentChannel(await readRelease(lab.api, vm.place.host));
    assert.deepEqual([status, agent === 1], ['running', hasChannel]);
  },

  "another guest's address is named by the setup, and no machine gets it": async (lab) => {
    const { range, firstVmId, pool } = lab.options;
    const [taken, free] = range.addresses;
    const [host = ''] = await lab.hosts();
    const vmid = firstVmId + range.addresses.length - 1;
    const ipconfig0 = `ip=${taken}/${range.prefixLength}`;
    await lab.api.change('POST', `/nodes/${host}/qemu`, { vmid, pool, name: 'quorate-test-other', ipconfig0 });
    try {
      assert.match((await findWarnings(lab.api, lab.options)).join('\n'), new RegExp(`${taken}, which VM ${vmid} has`));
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
        assert.deepEqual((await lab.vms()).flatMap(({ config }) => volumesOf(config)), added);
        assert.match((await lab.audit()).problem, new RegExp(`left the volumes ${added[0]?.id};`));
        await lab.cleanUp();
      }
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
