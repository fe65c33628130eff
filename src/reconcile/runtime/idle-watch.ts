/**
 * Probes settled and queued objects between reconciles, with one cheap call per machine and batched updates. An object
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
  /** Never throws: an unreachable object counts as unhealthy. Undefined if this process lagged too much to tell. */
  isHealthy(): Promise<boolean | undefined>;
}

/** A part that is unhealthy counts, whatever is known of the others. */
export function areAllHealthy(parts: readonly (boolean | undefined)[]): boolean | undefined {
  if (parts.includes(false)) {
    return false;
  }
  return parts.includes(undefined) ? undefined : true;
}

export interface IdleKeys {
  /**
   * Sets the keys' next check to `dueInMs` from now, except those reconciled or hinted since the given lease.
   * Only a probe that passed delays a check, so a delay also records that probe's time.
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
/** A round reports this often, so that objects that time out delay no other's result. */
const REPORT_MS = 1_000;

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

  /** Probes every object whose probe is due. Without a result, its key is neither postponed nor hinted. */
  async probeDue(): Promise<void> {
    const { clock } = this.parts;
    const now = clock();
    const left = [...this.entries.values()].filter((entry) => entry.probeAt <= now).values();
    const healthy: Entry[] = [];
    const due: Entry[] = [];
    let reportedAt = now;
    const report = (): Promise<void> => {
      reportedAt = clock();
      return this.report(healthy.splice(0), due.splice(0));
    };
    const work = async (): Promise<void> => {
      for (const entry of left) {
        entry.probeAt = now + PROBE_INTERVAL_MS;
        const isHealthy = entry.reconcileAt > now && (await entry.watch.isHealthy());
        if (isHealthy !== undefined) {
          (isHealthy ? healthy : due).push(entry);
        }
        if (clock() - reportedAt >= REPORT_MS) {
          await report();
        }
      }
    };
    await Promise.all(Array.from({ length: PROBE_CONCURRENCY }, work));
    await report();
  }

  private async report(healthy: readonly Entry[], due: readonly Entry[]): Promise<void> {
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
