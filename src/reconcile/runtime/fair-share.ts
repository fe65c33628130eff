/**
 * Shares a worker's slots fairly: while other tenants may be waiting, one tenant gets at most half of them.
 *
 * A key over its tenant's share is parked and its queue job ends, so that the worker reaches the jobs behind it. Parked
 * keys run when the tenant is below its share, or when the queue is briefly idle. They are held in memory only: after a
 * crash they are still due in the database, and the next sweep enqueues them again.
 */
import type { BurstLimit } from './burst-limit';

const PARKED_LIMIT = 10_000;
/** The queue counts as idle after this long without a job. A waiting job normally arrives in a few milliseconds. */
const QUIET_MS = 50;

interface Entry {
  readonly key: string;
  readonly tenantId: string;
}

export class FairShare {
  private readonly active = new Map<string, number>();
  private total = 0;
  /** Parked keys by tenant. Tenants are in round-robin order, keys in arrival order. */
  private readonly parked = new Map<string, Set<string>>();
  private parkedCount = 0;
  private readonly waiters: { readonly entry: Entry; readonly go: () => void }[] = [];
  private othersMayWait = true;
  private lastOfferAt = 0;
  private quietTimer: NodeJS.Timeout | undefined;
  private stopped = false;
  private readonly running = new Set<Promise<void>>();

  constructor(
    private readonly slots: number,
    private readonly runKey: (key: string) => Promise<void>,
    private readonly quietMs: number = QUIET_MS,
    private readonly bursts?: BurstLimit,
  ) {}

  get share(): number {
    return Math.ceil(this.slots / 2);
  }

  /** Resolves when the key has been run, or at once when it was parked. */
  async offer(key: string, tenantId: string): Promise<void> {
    this.othersMayWait = true;
    this.lastOfferAt = performance.now();
    const entry = { key, tenantId };
    // A new key queues behind its tenant's parked ones, or a steady stream would starve them.
    const parks = (this.parked.has(tenantId) || this.mustYield(tenantId)) && this.parkedCount < PARKED_LIMIT;
    if (parks) {
      this.park(entry);
    }
    this.fill();
    if (parks) {
      return;
    }
    if (this.total >= this.slots) {
      await new Promise<void>((go) => this.waiters.push({ entry, go }));
    } else {
      this.enter(tenantId);
    }
    await this.runEntered(entry);
  }

  /** Drops parked keys and waits for running reconciles. */
  async stop(): Promise<void> {
    this.stopped = true;
    clearTimeout(this.quietTimer);
    this.parked.clear();
    this.parkedCount = 0;
    await Promise.allSettled(this.running);
  }

  private mustYield(tenantId: string): boolean {
    return (
      (this.othersMayWait && this.activeOf(tenantId) >= this.share) || this.bursts?.admits(tenantId) === false
    );
  }

  private activeOf(tenantId: string): number {
    return this.active.get(tenantId) ?? 0;
  }

  private enter(tenantId: string): void {
    this.total += 1;
    this.active.set(tenantId, this.activeOf(tenantId) + 1);
  }

  private leave(tenantId: string): void {
    this.total -= 1;
    const left = this.activeOf(tenantId) - 1;
    if (left === 0) {
      this.active.delete(tenantId);
    } else {
      this.active.set(tenantId, left);
    }
  }

  private async runEntered({ key, tenantId }: Entry): Promise<void> {
    try {
      const run = (): Promise<void> => this.runKey(key);
      await (this.bursts?.track(tenantId, run) ?? run());
    } finally {
      this.leave(tenantId);
      this.fill();
    }
  }

  private fill(): void {
    while (this.total < this.slots) {
      const waiter = this.waiters.shift();
      if (waiter !== undefined) {
        this.enter(waiter.entry.tenantId);
        waiter.go();
        continue;
      }
      const entry = this.unpark();
      if (entry === undefined) {
        // The burst limit lifts with time, even if no reconcile ends.
        if (this.parkedCount > 0) {
          this.armQuietTimer();
        }
        return;
      }
      this.enter(entry.tenantId);
      const run = this.runEntered(entry).catch(() => undefined);
      this.running.add(run);
      void run.then(() => this.running.delete(run));
    }
  }

  private park({ key, tenantId }: Entry): void {
    if (this.stopped) {
      return;
    }
    const keys = this.parked.get(tenantId) ?? new Set<string>();
    this.parkedCount += keys.has(key) ? 0 : 1;
    keys.add(key);
    this.parked.set(tenantId, keys);
    this.armQuietTimer();
  }

  private armQuietTimer(): void {
    this.quietTimer ??= setTimeout(() => this.checkQuiet(), this.quietMs);
  }

  private checkQuiet(): void {
    const left = this.lastOfferAt + this.quietMs - performance.now();
    if (left > 0) {
      this.quietTimer = setTimeout(() => this.checkQuiet(), Math.ceil(left));
      return;
    }
    this.quietTimer = undefined;
    this.othersMayWait = false;
    this.fill();
  }

  /** Takes the next parked key of the first eligible tenant, and moves that tenant to the back. */
  private unpark(): Entry | undefined {
    for (const [tenantId, keys] of this.parked) {
      const [key] = keys;
      if (key === undefined || this.mustYield(tenantId)) {
        continue;
      }
      keys.delete(key);
      this.parkedCount -= 1;
      this.parked.delete(tenantId);
      if (keys.size > 0) {
        this.parked.set(tenantId, keys);
      }
      return { key, tenantId };
    }
    return undefined;
  }
}
