/**
 * Publishes committed changes: assigns sequence numbers, queues reconciles and wakes watches. Only this relay assigns
 * numbers, serially and to committed rows, so a watcher that has read up to n has missed nothing below n
 * (docs/adr/0004). Numbers assigned by writers would become visible out of order.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from 'pg';
import { backoffMs } from '../../../domain/shared/backoff';
import { reasonOf } from '../../../reconcile/runtime/reason-of';
import type { ReconcileLog, ReconcileMetrics } from '../../../reconcile/runtime/reconcile-metrics';
import type { ReconcileQueue } from '../../../reconcile/runtime/reconcile-queue';
import { publishBatch, BATCH } from './outbox-relay-statements';
import type { LeaderDuty } from '../reconcile/reconcile-leader';
import { insertMissingKeys } from '../reconcile/reconcile-sweep';

export interface RelayParts {
  readonly queue: Pick<ReconcileQueue, 'enqueue'>;
  readonly metrics: ReconcileMetrics;
  readonly log: ReconcileLog;
}

export interface RelayTimes {
  /** The initial and the maximum interval at which the outbox is polled when no notification arrives. */
  readonly pollFirst: number;
  readonly pollLast: number;
}

export const RELAY_TIMES: RelayTimes = {
  pollFirst: 1_000,
  pollLast: 5_000,
};

/** Under load, changes within this time are published as one batch. A change after a quiet period is published at once. */
const BATCH_GAP_MS = 25;

export class OutboxRelay implements LeaderDuty {
  constructor(
    private readonly parts: RelayParts,
    private readonly times: RelayTimes = RELAY_TIMES,
  ) {}

  lead(session: Client): () => void {
    const term = new Term(session, this.parts, this.times);
    void term.run();
    return () => term.end();
  }
}

/** The outbox relay's work during one term as leader, in one database session. */
class Term {
  private over = false;
  private wakeUp: () => void = () => undefined;
  private notified = false;

  constructor(
    private readonly session: Client,
    private readonly parts: RelayParts,
    private readonly times: RelayTimes,
  ) {}

  async run(): Promise<void> {
    this.session.on('notification', this.poke);
    let pollMs = this.times.pollFirst;
    let begun = false;
    while (!this.over) {
      try {
        if (!begun) {
          await this.session.query('LISTEN quorate_outbox');
          await insertMissingKeys(this.session);
          begun = true;
        }
        const published = await this.publish();
        pollMs = published > 0 ? this.times.pollFirst : backoffMs(1, pollMs, this.times.pollLast);
        if (published < BATCH) {
          await Promise.all([this.pause(pollMs), sleep(published > 0 ? BATCH_GAP_MS : 0)]);
        }
      } catch (error) {
        if (!this.isOver()) {
          this.parts.log.warn({ error: reasonOf(error) }, 'outbox relay failed');
          this.notified = false;
          await this.pause(this.times.pollFirst);
        }
      }
    }
  }

  /** Whether leadership has ended. It is a method, because TypeScript would assume that a flag survives an `await`. */
  private isOver(): boolean {
    return this.over;
  }

  end(): void {
    this.over = true;
    this.session.off('notification', this.poke);
    this.wakeUp();
  }

  private readonly poke = (): void => {
    this.notified = true;
    this.wakeUp();
  };

  private async publish(): Promise<number> {
    this.notified = false;
    const batch = await publishBatch(this.session);
    if (batch.count > 0) {
      this.parts.metrics.outboxLag(batch.lagSeconds);
      this.enqueue(batch.keys);
    }
    return batch.count;
  }

  /** Queues reconciles without waiting, so that a queue outage cannot delay watches. The sweep retries any that are lost. */
  private enqueue(keys: readonly string[]): void {
    if (keys.length === 0) {
      return;
    }
    this.parts.metrics.hinted('relay', keys.length);
    this.parts.queue.enqueue(keys).catch((error: unknown) => {
      this.parts.log.warn({ keys: keys.length, error: reasonOf(error) }, 'cannot enqueue reconcile hints');
    });
  }

  /** Waits until the outbox is polled again, unless a notification has arrived since the last poll. */
  private async pause(forMs: number): Promise<void> {
    if (!this.notified && !this.over) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, forMs);
        this.wakeUp = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
  }
}
