/**
 * Volumes that outlived their VM. An empty VM with the same ID records them, where the operator and every agent can see
 * it. They are never deleted automatically, because one may be the last copy of a cluster's etcd.
 */
import { randomUUID } from 'node:crypto';
import type { VmPlace } from './owned-vm';
import { isIdTaken, type ProxmoxApi } from './proxmox-api';
import type { SiteOptions } from './proxmox-options';
import { smbiosOf, UNTIL_REMOVED } from './vm-config';
import type { Machine } from './vm-finder';

export const isLeftoverRecord = ({ identity }: Machine): boolean => identity.keptUntil === UNTIL_REMOVED;

export async function recordLeftovers(
  api: ProxmoxApi,
  { vmid, host }: VmPlace,
  volumes: readonly string[],
  { site, pool }: SiteOptions,
): Promise<void> {
  const identity = { uuid: randomUUID(), site, clusterId: 'none', isControlPlane: false };
  try {
    await api.change('POST', `/nodes/${host}/qemu`, {
      vmid,
      pool,
      name: 'quorate-leftover',
      smbios1: smbiosOf({ ...identity, keptUntil: UNTIL_REMOVED }),
      description: `A deleted machine left the volumes ${volumes.join(' ')} (which may hold a tenant's data). To delete them, run on this host: ${commandFor(vmid)}`,
    });
  } catch (error) {
    // If another machine has taken the ID, its creation finds the volumes.
    if (!isIdTaken(error)) {
      throw error;
    }
  }
}

export function describeLeftovers({ vmid, host, config }: Machine): string {
  const volumes = /volumes (.+?) \(/.exec(config.description ?? '')?.[1] ?? `of VM ${vmid}`;
  return `a deleted machine left the volumes ${volumes}; to delete them, run \`${commandFor(vmid)}\` on ${host}`;
}

const commandFor = (vmid: number): string => `qm destroy ${vmid} --destroy-unreferenced-disks 1`;
