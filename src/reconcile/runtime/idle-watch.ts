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
  isWell(): Promise<boolean>;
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
  readonly passAt: number;
  lookAt: number;
}

const LOOK_EVERY_MS = 60_000;
/** Two looks and a half: keys of a watcher that lives never fall due. */
export const WATCHED_MS = 150_000;
const TICK_MS = 5_000;
const AT_ONCE = 16;

export class IdleWatch {
  private readonly entries = new Map<string, Entry>();
  private timer: NodeJS.Timeout | undefined;
  private looking: Promise<void> = Promise.resolve();

  constructor(private readonly parts: Parts) {}

  get size(): number {
    return this.entries.size;
  }

  start(): void {
    this.timer = setTimeout(() => {
      this.looking = this.look().finally(() => this.timer && this.start());
    }, TICK_MS);
  }

  async stop(): Promise<void> {
    clearTimeout(this.timer);
    this.timer = undefined;
    await this.looking;
    this.entries.clear();
  }

  /** From the pass of that lease on, for so long; in place of what was watched of the key before. */
  keep(lease: Lease, watch: ObjectWatch, forMs: number): void {
    const now = this.parts.clock();
    this.entries.set(lease.key, { lease, watch, lookAt: now + LOOK_EVERY_MS, passAt: now + forMs });
  }

  /** One round: all whose turn it is. */
  async look(): Promise<void> {
    const now = this.parts.clock();
    const turn = [...this.entries.values()].filter((entry) => entry.lookAt <= now);
    const well: Entry[] = [];
    const due: Entry[] = [];
    const left = [...turn];
    const work = async (): Promise<void> => {
      for (let entry = left.shift(); entry !== undefined; entry = left.shift()) {
        entry.lookAt = now + LOOK_EVERY_MS;
        (entry.passAt > now && (await entry.watch.isWell()) ? well : due).push(entry);
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, work));
    try {
      const ours = new Set(await this.postpone(well, WATCHED_MS));
      well.filter(({ lease }) => !ours.has(lease.key)).forEach((entry) => this.forget(entry));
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
