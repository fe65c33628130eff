/** Reconciles keys from the queues, and decides how long each reconcile keeps its slot. */
import type { BulkLimit } from './bulk-limit';
import type { LeaseRepository } from './lease.repository';
import { reasonOf } from './reason-of';
import type { ReconcileLog, ReconcileResult } from './reconcile-metrics';
import type { ReconcileQueue, WorkClass } from './reconcile-queue';

interface Parts {
  readonly queue: ReconcileQueue;
  readonly leases: Pick<LeaseRepository, 'revokeAll'>;
  readonly loop: { run(key: string, takeBulkSlot: () => boolean): Promise<ReconcileResult> };
  readonly bulk: BulkLimit;
  readonly log: ReconcileLog;
  /** Monotonic time in milliseconds. */
  readonly clock: () => number;
}

/** A reconcile that holds a slot. */
interface Holder {
  readonly startedAt: number;
  readonly freeSlot: () => void;
  isBulk: boolean;
}

const TICK_MS = 1_000;
/** A reconcile that takes this long waits for a machine, and goes on without a slot. It then holds up no other tenant. */
const WAITING_MS = 3_000;
/** In an overloaded process every reconcile is slow, and more of them would make that worse. */
const OVERLOADED_WAITING_MS = 20_000;

export class ReconcileWorker {
  private readonly holders = new Set<Holder>();
  private readonly running = new Set<Promise<void>>();
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly parts: Parts) {}

  /** `previousOwner` names a process known to have exited. Its leases are revoked, so that its work resumes now. */
  async start(previousOwner?: string): Promise<void> {
    const { queue, leases } = this.parts;
    const left = previousOwner === undefined ? [] : await leases.revokeAll(previousOwner);
    await queue.start((key, workClass) => this.consume(key, workClass));
    this.timer = setInterval(() => this.tick(), TICK_MS).unref();
    await queue.forceHint(left);
  }

  /** Takes no more keys until the next `start`, and waits for the running reconciles. */
  async pause(): Promise<void> {
    clearInterval(this.timer);
    await this.parts.queue.stopConsuming();
    await Promise.all(this.running);
  }

  /** Waits for running reconciles before closing the queue, because they still send hints. */
  async stop(): Promise<void> {
    await this.pause();
    await this.parts.queue.stop();
  }

  /** Adjusts the number of bulk slots, and frees the slots of reconciles that only wait. */
  tick(): void {
    const { bulk, queue, clock } = this.parts;
    bulk.sample();
    queue.limitBulk(bulk.slots);
    for (const { isBulk, startedAt, freeSlot } of this.holders) {
      // When a site fails, urgent reconciles wait for its machines, and must not hold up the repairs of others.
      const isSlow = isBulk ? bulk.isOverloaded : bulk.isBusy;
      if (clock() - startedAt >= (isSlow ? OVERLOADED_WAITING_MS : WAITING_MS)) {
        freeSlot();
      }
    }
  }

  private consume(key: string, workClass: WorkClass): Promise<void> {
    return new Promise((endJob) => {
      const freeSlot = (): void => {
        this.holders.delete(holder);
        endJob();
      };
      const holder: Holder = { startedAt: this.parts.clock(), isBulk: workClass === 'bulk', freeSlot };
      this.holders.add(holder);
      const run = this.run(key, holder).finally(() => {
        this.running.delete(run);
        freeSlot();
      });
      this.running.add(run);
    });
  }

  private async run(key: string, holder: Holder): Promise<void> {
    try {
      await this.parts.loop.run(key, () => (holder.isBulk ||= this.hasSpareBulkSlots()));
    } catch (error) {
      // The key stays due or its lease expires, so the sweep retries it.
      this.parts.log.error({ key, error: reasonOf(error) }, 'reconcile aborted');
    }
  }

  /** While half of them are free no bulk job waits, so an urgent reconcile may go on with bulk steps. */
  private hasSpareBulkSlots(): boolean {
    return [...this.holders].filter(({ isBulk }) => isBulk).length < this.parts.bulk.slots / 2;
  }
}
