/**
 * Probes settled objects between reconciles, with one cheap call per machine and batched database updates. An object
 * that fails its probe is reconciled immediately.
 *
 * The watch list is in memory only. Each successful probe postpones `due_at`, so if this process dies the keys become
 * due and the replica that reconciles them takes over the watch.
 */
import type { Lease } from './lease';
import type { ReconcileLog } from './reconcile-metrics';
import type { ReconcileQueue } from './reconcile-queue';
import { reasonOf } from './reason-of';

export interface ObjectWatch {
  /** Never throws: an unreachable object counts as unhealthy. */
  isHealthy(): Promise<boolean>;
}

export interface IdleKeys {
  /**
   * Sets keys to be due in `dueInMs`, except those reconciled or hinted since the given lease.
   * @returns the keys that were updated.
   */
  postpone(leases: readonly Lease[], dueInMs: number): Promise<string[]>;
}

interface Parts {
  readonly keys: IdleKeys;
  readonly queue: Pick<ReconcileQueue, 'enqueue'>;
  readonly log: ReconcileLog;
  /** Monotonic time in milliseconds. */
  readonly clock: () => number;
}

interface Entry {
  readonly lease: Lease;
  readonly watch: ObjectWatch;
  readonly reconcileAt: number;
  probeAt: number;
}

const PROBE_INTERVAL_MS = 60_000;
/** 2.5 probe intervals, so that a key never becomes due while its watcher is running. */
export const WATCHED_MS = 150_000;
const TICK_MS = 5_000;
const PROBE_CONCURRENCY = 16;

export class IdleWatch {
  private readonly entries = new Map<string, Entry>();
  private timer: NodeJS.Timeout | undefined;
  private probing: Promise<void> = Promise.resolve();

  constructor(private readonly parts: Parts) {}

  get size(): number {
    return this.entries.size;
  }

  start(): void {
    this.timer = setTimeout(() => {
      this.probing = this.probeDue().finally(() => this.timer && this.start());
    }, TICK_MS);
  }

  async stop(): Promise<void> {
    clearTimeout(this.timer);
    this.timer = undefined;
    await this.probing;
    this.entries.clear();
  }

  /** Watches the lease's object for `forMs`, replacing any earlier watch of the same key. */
  keep(lease: Lease, watch: ObjectWatch, forMs: number): void {
    const now = this.parts.clock();
    this.entries.set(lease.key, { lease, watch, probeAt: now + PROBE_INTERVAL_MS, reconcileAt: now + forMs });
  }

  /** Probes every object whose probe is due. */
  async probeDue(): Promise<void> {
    const now = this.parts.clock();
    const toProbe = [...this.entries.values()].filter((entry) => entry.probeAt <= now);
    const healthy: Entry[] = [];
    const due: Entry[] = [];
    const left = [...toProbe];
    const work = async (): Promise<void> => {
      for (let entry = left.shift(); entry !== undefined; entry = left.shift()) {
        entry.probeAt = now + PROBE_INTERVAL_MS;
        (entry.reconcileAt > now && (await entry.watch.isHealthy()) ? healthy : due).push(entry);
      }
    };
    await Promise.all(Array.from({ length: PROBE_CONCURRENCY }, work));
    try {
      const postponed = new Set(await this.postpone(healthy, WATCHED_MS));
      healthy.filter(({ lease }) => !postponed.has(lease.key)).forEach((entry) => this.forget(entry));
      const hinted = await this.postpone(due, 0);
      due.forEach((entry) => this.forget(entry));
      await this.parts.queue.enqueue(hinted);
    } catch (error) {
      // Safe to ignore: keys that are not postponed become due and are reconciled.
      this.parts.log.warn({ error: reasonOf(error) }, 'cannot postpone idle reconciles');
    }
  }

  private async postpone(entries: readonly Entry[], dueInMs: number): Promise<string[]> {
    return entries.length === 0
      ? []
      : this.parts.keys.postpone(
          entries.map(({ lease }) => lease),
          dueInMs,
        );
  }

  /** Removes the entry, unless a reconcile has replaced it meanwhile. */
  private forget(entry: Entry): void {
    if (this.entries.get(entry.lease.key) === entry) {
      this.entries.delete(entry.lease.key);
    }
  }
}
