/** Measures the host's room by the rules of `requireRoom`. */
import { ipv4ToNumber } from '../../../domain/shared/ipv4';
import type { DomainCapacity, ResourceCapacity } from '../../sdk/infra-provider';
import { memoryForGuests, type MemoryReserve } from '../memory-reserve';
import type { Addresses, LibvirtHost } from './libvirt-host';
import type { MachineFiles } from './machine-files';

/** @param taken the network's leases and reservations. */
export async function measureCapacity(
  host: LibvirtHost,
  files: MachineFiles,
  taken: Addresses,
  reserve: MemoryReserve,
  signal: AbortSignal,
): Promise<DomainCapacity> {
  const id = await host.hostId(signal);
  const { cpus, memoryBytes, promisedMemoryBytes: promised } = await host.memory(signal);
  const { device, totalBytes } = await files.fileSystem();
  const freeBytes = await files.freeBytes();
  const addresses = countAddresses(await host.dhcpRanges(signal), taken);
  return {
    memory: { id, total: memoryBytes, promised, available: memoryForGuests(memoryBytes, reserve) - promised },
    cpus: { id, total: cpus, promised: await host.promisedCpus(signal), machineLimit: cpus },
    storage: {
      id: `${id}/${device}`,
      total: totalBytes,
      promised: totalBytes - freeBytes,
      available: freeBytes,
    },
    ...(addresses.total > 0 && { addresses: { id: `${id}/${host.network.slice(0, 50)}`, ...addresses } }),
  };
}

function countAddresses(ranges: readonly (readonly [string, string])[], taken: Addresses): ResourceCapacity {
  const bounds = ranges.map(([first, last]) => ({ first: ipv4ToNumber(first), last: ipv4ToNumber(last) }));
  const total = bounds.reduce((sum, { first, last }) => sum + last - first + 1, 0);
  const promised = [...new Set(taken.values())]
    .map(ipv4ToNumber)
    .filter((address) => bounds.some(({ first, last }) => address >= first && address <= last)).length;
  return { total, promised, available: total - promised };
}
