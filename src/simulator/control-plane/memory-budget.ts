import { readFileSync } from 'node:fs';
import os from 'node:os';
import { MB } from '../units';

const CONTROL_PLANE_BYTES = 500 * MB;
const HEADROOM_BYTES = 250 * MB;
/** For this long after its reservation, a control plane may not show in the host's memory usage. */
const WARM_UP_MS = 60_000;

export class MemoryBudget {
  private readonly reservedAt = new Map<string, number>();

  /** The default limit is the available memory on Linux, and half the total on systems that count caches as used. */
  constructor(
    private readonly limitBytes: number | undefined,
    private readonly available: (() => number) | undefined = process.platform === 'linux'
      ? availableOnLinux
      : undefined,
  ) {}

  /** Throws when one more control-plane machine does not fit. Idempotent. */
  reserve(machine: string, now = Date.now()): void {
    if (this.reservedAt.has(machine)) {
      return;
    }
    if (this.freeBytes(now) < CONTROL_PLANE_BYTES) {
      const where = this.limitBytes === undefined ? 'on this host' : 'within SIMULATOR_MEMORY_MB';
      throw new Error(
        `not enough memory ${where} for a real control plane (${CONTROL_PLANE_BYTES / MB} MB). ` +
          'Delete a cluster or set SIMULATOR_KUBERNETES=simulated',
      );
    }
    this.reservedAt.set(machine, now);
  }

  release(machine: string): void {
    this.reservedAt.delete(machine);
  }

  private freeBytes(now: number): number {
    if (this.limitBytes !== undefined || this.available === undefined) {
      return (this.limitBytes ?? os.totalmem() / 2) - this.reservedAt.size * CONTROL_PLANE_BYTES;
    }
    const starting = [...this.reservedAt.values()].filter((at) => now - at < WARM_UP_MS).length;
    return this.available() - HEADROOM_BYTES - starting * CONTROL_PLANE_BYTES;
  }
}

/** `process.availableMemory` counts a container's page cache as used, so the cgroup's anonymous memory is read instead. */
function availableOnLinux(): number {
  const limit = process.constrainedMemory() || Infinity;
  for (const file of ['/sys/fs/cgroup/memory.stat', '/sys/fs/cgroup/memory/memory.stat']) {
    try {
      const used = Number(/^(?:anon|total_rss) (\d+)$/m.exec(readFileSync(file, 'utf8'))?.[1] ?? 0);
      return Math.min(os.freemem(), limit - used);
    } catch {
      // The host has the other cgroup version, or none.
    }
  }
  return Math.min(os.freemem(), limit);
}
