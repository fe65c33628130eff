/** Whether a host has room for one more machine. What was promised counts, used or not: too much of it kills machines later. */
import { ProviderError, type MachineShape } from '../../sdk/infra-provider';

export interface HostRoom {
  readonly cpus: number;
  readonly memoryBytes: number;
  /** To all its machines, also to those that are off. */
  readonly promisedMemoryBytes: number;
  /** Promised to no machine. */
  readonly freeDiskBytes: number;
}

/** The rest is the host's own, and what QEMU needs beside the memory of its machines. */
const SHARE_FOR_MACHINES = 0.9;

/** @throws ProviderError CAPACITY_DEPLETED until machines go away; INVALID_CONFIG where the host is too small for good. */
export function requireRoom({ cpus, memoryBytes, diskBytes }: MachineShape, host: HostRoom): void {
  const room = host.memoryBytes * SHARE_FOR_MACHINES;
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
