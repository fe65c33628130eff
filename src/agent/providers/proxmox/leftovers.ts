/**
 * Volumes that outlived their machine. A VM with the same ID records them, where the operator and every agent can see it.
 * They are never deleted automatically, because one may be someone else's, or the last copy of a cluster's etcd.
 */
import { randomUUID } from 'node:crypto';
import { ProviderError } from '../../sdk/infra-provider';
import { OwnedVm, type VmPlace } from './owned-vm';
import { isIdBusy, isIdTaken, ProxmoxError, type Parameters, type ProxmoxApi } from './proxmox-api';
import type { SiteOptions } from './proxmox-options';
import { readStorages } from './read-host';
import { smbiosOf, UNTIL_REMOVED, type VmIdentity } from './vm-config';
import type { Machine } from './vm-finder';
import { isCloudInit, ownVolumesOf, volumesOf } from './volumes';

/** Shorter than the limit of an agent's work. */
const ZEROING_MS = 100 * 60_000;

export const isLeftoverRecord = ({ identity }: Machine): boolean => identity.keptUntil === UNTIL_REMOVED;

const newIdentity = (site: string): VmIdentity => ({
  uuid: randomUUID(),
  site,
  clusterId: 'none',
  isControlPlane: false,
  keptUntil: UNTIL_REMOVED,
});

/** @param unattached the volumes that no config names. */
function recordConfig(vmid: number, identity: VmIdentity, unattached: readonly string[]): Parameters {
  const what =
    unattached.length > 0
      ? `the volumes ${unattached.join(' ')} (which may hold a tenant's data)`
      : 'the disks of this VM, because someone else attached one';
  return {
    name: 'quorate-leftover',
    smbios1: smbiosOf(identity),
    description: `A deleted machine left ${what}. To delete them, run on this host: ${commandFor(vmid)}`,
  };
}

/** Creates an empty VM in place of one that Proxmox has destroyed. That waits while its other volumes are zeroed. */
export async function recordLeftovers(
  api: ProxmoxApi,
  { vmid, host }: VmPlace,
  volumes: readonly string[],
  { site, pool }: SiteOptions,
): Promise<void> {
  const config = { vmid, pool, ...recordConfig(vmid, newIdentity(site), volumes) };
  const isDone = await api.until(ZEROING_MS, async () => {
    try {
      await api.change('POST', `/nodes/${host}/qemu`, config);
      return true;
    } catch (error) {
      if (!isIdBusy(error) && !isIdTaken(error)) {
        throw error;
      }
      // If another machine has taken the ID, its creation finds the volumes.
      return isIdTaken(error);
    }
  });
  if (!isDone) {
    const message = `VM ${vmid} on ${host} left the volumes ${volumes.join(' ')}, and its ID is still locked; delete them with \`pvesm free\``;
    throw new ProviderError('DEPENDENCY', message);
  }
}

/**
 * Ends a stopped machine but not its VM, which would take every attached disk with it. The first change leaves a record
 * that cannot boot, and the second frees Quorate's own volumes. Any that cannot be freed stay in the record.
 */
export async function turnIntoRecord(
  api: ProxmoxApi,
  vm: OwnedVm,
  unattached: readonly string[],
): Promise<void> {
  const config = await vm.config();
  const own = ownVolumesOf(config);
  const drives = own.filter((volume) => !volume.key.startsWith('unused') && !isCloudInit(volume));
  const identity = newIdentity(vm.identity.site);
  await vm.configure({
    ...recordConfig(vm.place.vmid, identity, unattached),
    onboot: 0,
    delete:
      [...drives.map(({ key }) => key), ...['net0', 'ipconfig0'].filter((key) => key in config)].join(',') ||
      undefined,
  });
  const record = new OwnedVm(api, vm.place, identity);
  // Unlike a VM's destruction, this needs a privilege on the storage. Proxmox hides a storage without one.
  const storages = (await readStorages(api, vm.place.host)).map(({ storage }) => storage);
  const keys = volumesOf(await record.config())
    .filter(({ id, storage }) => own.some((volume) => volume.id === id) && storages.includes(storage))
    .map(({ key }) => key);
  try {
    if (keys.length > 0) {
      await record.configure({ delete: keys.join(',') });
    }
  } catch (error) {
    // For example, Proxmox does not free a disk that is part of a snapshot.
    if (!(error instanceof ProxmoxError)) {
      throw error;
    }
  }
}

export function describeLeftovers({ vmid, host, config }: Machine): string {
  const attached = volumesOf(config).map(({ id }) => id);
  const unattached = /volumes (.+?) \(/.exec(config.description ?? '')?.[1] ?? [];
  const volumes = attached.concat(unattached).join(' ') || `of VM ${vmid}`;
  const rescue = attached.length > 0 ? '; to keep one, reassign it to another VM' : '';
  return `a deleted machine left the volumes ${volumes}${rescue}; to delete them, run \`${commandFor(vmid)}\` on ${host}`;
}

const commandFor = (vmid: number): string => `qm destroy ${vmid} --destroy-unreferenced-disks 1`;
