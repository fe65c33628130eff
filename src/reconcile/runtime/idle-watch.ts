/**
 * Looks at settled objects between their passes, which are far apart: one cheap call for each machine, and one
 * statement for all of them. Whatever is not as it was gets a pass at once.
 *
 * The list is memory only, and `due_at` is its dead man's switch: it is put off as long as somebody looks. When this
 * process dies the keys fall due, and whoever takes the pass looks from then on.
 */
import type { Lease } from './lease';
import type { ReconcileLog } from './reconcile-metrics';
import type { ReconcileQueue } from './reconcile-queue';
import { reasonOf } from './reason-of';

export interface ObjectWatch {
  /** Never throws: who does not answer is not well. */
  isHealthy(): Promise<boolean>;
}

export interface IdleKeys {
  /**
   * Makes keys due in so many milliseconds, if their last pass was that of the lease and nobody has hinted them since.
   * @returns those.
   */
  postpone(leases: readonly Lease[], dueInMs: number): Promise<string[]>;
}

interface Parts {
  readonly keys: IdleKeys;
  readonly queue: Pick<ReconcileQueue, 'hint'>;
  readonly log: ReconcileLog;
  /** In milliseconds; only differences count. */
  readonly clock: () => number;
}

interface Entry {
  readonly lease: Lease;
  readonly watch: ObjectWatch;
  readonly reconcileAt: number;
  probeAt: number;
}

const PROBE_INTERVAL_MS = 60_000;
/** Two looks and a half: keys of a watcher that lives never fall due. */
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

  /** From the pass of that lease on, for so long; in place of what was watched of the key before. */
  keep(lease: Lease, watch: ObjectWatch, forMs: number): void {
    const now = this.parts.clock();
    this.entries.set(lease.key, { lease, watch, probeAt: now + PROBE_INTERVAL_MS, reconcileAt: now + forMs });
  }

  /** One round: all whose turn it is. */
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
      await this.parts.queue.hint(hinted);
    } catch (error) {
      // Keys that nobody puts off fall due by themselves.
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

  /** A pass may have put another in its place meanwhile. */
  private forget(entry: Entry): void {
    if (this.entries.get(entry.lease.key) === entry) {
      this.entries.delete(entry.lease.key);
    }
  }
}
