/** Measures each host's room by the rules of `chooseHost`. */
import { ProviderError, type DomainCapacity, type ResourceCapacity } from '../../sdk/infra-provider';
import type { Census } from './census';
import { measureMemory, readDiskStorage, readHostSizes, type HostSize } from './choose-host';
import { freeSlots } from './free-slots';
import { promisedOn } from './promised-disks';
import { inBatches, type ProxmoxApi } from './proxmox-api';
import type { PlacementOptions } from './proxmox-options';
import type { Storage } from './read-host';

/** @param assigned the service addresses that Quorate has assigned. */
export async function measureCapacity(
  api: ProxmoxApi,
  census: Census,
  assigned: readonly string[],
  options: PlacementOptions,
): Promise<DomainCapacity[]> {
  const cluster = await readClusterId(api);
  const sizes = await readHostSizes(api);
  const { addresses: range } = options.range;
  const free = (await freeSlots(api, census, assigned, options)).length;
  // Agents share a range if it has the same first address and first VM ID.
  const id = `${cluster}/${options.firstVmId}/${range[0] ?? ''}`;
  const addresses = { id, total: range.length, promised: range.length - free, available: free };
  return inBatches(census.hosts, async ({ name, isOnline }): Promise<DomainCapacity> => {
    const host = `${cluster}/${name}`;
    const size = sizes.find(({ node, status }) => node === name && status === 'online');
    if (!isOnline || size === undefined) {
      // The ID still says which providers have machines there.
      return { name, problem: 'is offline', memory: { id: host, total: 0, promised: 0 } };
    }
    const compute = measureCompute(host, size, census, options);
    const disks = await readDiskStorage(api, name, options);
    if (typeof disks === 'string') {
      return { name, problem: disks, ...compute };
    }
    const storage = {
      id: `${disks.shared === 1 ? cluster : host}:${disks.storage}`,
      ...measureStorage(disks, promisedOn(disks, name, census), options.diskOvercommit),
    };
    return { name, ...compute, storage, addresses };
  });
}

/** Host names such as `pve` repeat between sites, but each Proxmox cluster or single host has a CA of its own. */
async function readClusterId(api: ProxmoxApi): Promise<string> {
  const certificates = await api.get<{ filename: string; fingerprint: string }[]>(
    '/nodes/localhost/certificates/info',
  );
  const ca = certificates.find(({ filename }) => filename.endsWith('pve-root-ca.pem'));
  if (ca === undefined) {
    throw new ProviderError('DEPENDENCY', 'Proxmox does not list its CA, pve-root-ca.pem');
  }
  return `proxmox/${ca.fingerprint.replaceAll(':', '').slice(0, 32)}`;
}

/** Processors are shared without a limit, but no VM may have more than its host. */
function measureCompute(
  id: string,
  size: HostSize,
  census: Census,
  options: PlacementOptions,
): Pick<DomainCapacity, 'memory' | 'cpus'> {
  const { node, maxcpu = 0, maxmem = 0 } = size;
  const { promised, free } = measureMemory(size, census, options);
  const running = census.guests.filter(
    (guest) => guest.node === node && guest.status !== 'stopped' && guest.status !== 'unknown',
  );
  const cpus = running.reduce((sum, guest) => sum + (guest.maxcpu ?? 0), 0);
  return {
    memory: { id, total: maxmem, promised, available: free },
    cpus: { id, total: maxcpu, promised: cpus, machineLimit: maxcpu },
  };
}

/** LVM allocates a whole disk at once, so there each machine uses up free space. */
function measureStorage(
  { type, total = 0, avail = 0 }: Storage,
  promised: number,
  ratio: number,
): ResourceCapacity {
  const unpromised = total * ratio - promised;
  return type === 'lvm'
    ? { total, promised, available: Math.min(avail, unpromised) }
    : { total, promised, available: unpromised, machineLimit: avail, exemptsRepairs: true };
}
