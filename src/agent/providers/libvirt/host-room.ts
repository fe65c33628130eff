/** Checks host capacity. Counts allocated resources, used or not, because overcommit kills machines later. */
import { ProviderError, totalDiskBytes, type MachineShape } from '../../sdk/infra-provider';
import { memoryForGuests, type MemoryReserve } from '../memory-reserve';

export interface HostRoom {
  readonly cpus: number;
  readonly memoryBytes: number;
  /** Memory allocated to all machines, including stopped ones. */
  readonly promisedMemoryBytes: number;
  /** Disk space not allocated to any machine. */
  readonly freeDiskBytes: number;
}

/** @throws ProviderError CAPACITY_DEPLETED if the host is full; INVALID_CONFIG if the machine can never fit. */
export function requireRoom(shape: MachineShape, host: HostRoom, reserve: MemoryReserve): void {
  const { cpus, memoryBytes } = shape;
  const diskBytes = totalDiskBytes(shape);
  const room = memoryForGuests(host.memoryBytes, reserve);
  if (cpus > host.cpus || memoryBytes > room) {
    throw new ProviderError(
      'INVALID_CONFIG',
      `the machine needs ${cpus} CPUs and ${gib(memoryBytes)}; host capacity is ${host.cpus} CPUs and ${gib(room)}`,
      { retryable: false },
    );
  }
  if (memoryBytes > room - host.promisedMemoryBytes) {
    throw new ProviderError(
      'CAPACITY_DEPLETED',
      `the machine needs ${gib(memoryBytes)}; host capacity is ${gib(room)}, with ${gib(host.promisedMemoryBytes)} already allocated`,
    );
  }
  if (diskBytes > host.freeDiskBytes) {
    throw new ProviderError(
      'CAPACITY_DEPLETED',
      `the machine needs ${gib(diskBytes)} of disk; the host has ${gib(Math.max(0, host.freeDiskBytes))} unallocated`,
    );
  }
}

const gib = (bytes: number): string => `${(bytes / 2 ** 30).toFixed(1)} GiB`;
