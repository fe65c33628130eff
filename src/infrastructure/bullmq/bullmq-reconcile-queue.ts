import { Queue, Worker, type IQueueBackend, type Job, type JobsOptions } from 'bullmq';
import { z } from 'zod';
import { ReconcileQueue } from '../../reconcile/runtime/reconcile-queue';
import { within } from '../../platform/within';
import type { ReconcileLog } from '../../reconcile/runtime/reconcile-metrics';
import type { QueueConnection } from './queue-connection';

export const RECONCILE_QUEUE = 'reconcile';

const Payload = z.object({ key: z.string().max(200) });
type Payload = z.output<typeof Payload>;
type HintQueue = Queue<Payload, void, string, Payload, void, string, IQueueBackend>;
type HintWorker = Worker<Payload, void, string, IQueueBackend>;

/** One attempt, with no job history: failures and backoff are stored in the key's database row. */
const ONCE: JobsOptions = { attempts: 1, removeOnComplete: true, removeOnFail: true };

/** With keepLastIfActive, a hint during a reconcile causes exactly one more, right after it. */
const reconcileJob = (key: string) => ({
  name: 'hint',
  data: { key },
  opts: { ...ONCE, deduplication: { id: key, keepLastIfActive: true } },
});

/** A wake-up is a separate job that the next one replaces. Do not use moveToDelayed, which drops hints. */
const wakeJob = (key: string, delay: number) => ({
  name: 'wake',
  data: { key },
  opts: { ...ONCE, delay, deduplication: { id: `wake:${key}`, replace: true } },
});

/** Calls to a queue that is down may never end. */
const DRAIN_MS = 5_000;

export interface BullmqReconcileQueueOptions {
  readonly concurrency: number;
  readonly log: ReconcileLog;
  /** The job lock duration. A dead worker's jobs run again after it. */
  readonly lockMs?: number;
  /** A separate name isolates test suites that share a Redis. */
  readonly name?: string;
}

export class BullmqReconcileQueue extends ReconcileQueue {
  private readonly queue: HintQueue;
  private readonly name: string;
  private worker: HintWorker | undefined;
  private readonly calls = new Set<Promise<unknown>>();
  private isStopped = false;

  constructor(
    private readonly connection: QueueConnection,
    private readonly options: BullmqReconcileQueueOptions,
  ) {
    super();
    this.name = options.name ?? RECONCILE_QUEUE;
    this.queue = new Queue(this.name, { connection: connection.producer }, connection.backend);
    this.queue.on('error', (error) => this.unwell(error));
  }

  async enqueue(keys: readonly string[]): Promise<void> {
    const [key] = keys;
    if (keys.length === 1 && key !== undefined) {
      const { name, data, opts } = reconcileJob(key);
      await this.send((queue) => queue.add(name, data, opts));
    } else if (keys.length > 1) {
      await this.send((queue) => queue.addBulk(keys.map(reconcileJob)));
    }
  }

  async forceHint(keys: readonly string[]): Promise<void> {
    await this.send((queue) => Promise.all(keys.map((key) => queue.removeDeduplicationKey(key))));
    await this.enqueue(keys);
  }

  async wake(key: string, at: Date): Promise<void> {
    const { name, data, opts } = wakeJob(key, Math.max(0, at.getTime() - Date.now()));
    await this.send((queue) => queue.add(name, data, opts));
  }

  async start(consume: (key: string) => Promise<void>): Promise<void> {
    const lockDuration = this.options.lockMs ?? 30_000;
    const worker: HintWorker = new Worker(
      this.name,
      (job: Job<Payload, void>) => this.process(job, consume),
      {
        connection: this.connection.worker,
        concurrency: this.options.concurrency,
        lockDuration,
        stalledInterval: lockDuration,
        // The fallback poll interval of an idle worker, in seconds.
        drainDelay: 30,
      },
      this.connection.backend,
    );
    worker.on('error', (error) => this.unwell(error));
    this.worker = worker;
    await worker.waitUntilReady();
  }

  /** The readiness check: rejects if the queue does not respond. */
  async ping(): Promise<void> {
    await this.send((queue) => queue.getWaitingCount());
  }

  async stop(): Promise<void> {
    await this.worker?.close();
    this.isStopped = true;
    await within(DRAIN_MS, Promise.allSettled(this.calls)).catch(() => undefined);
    await this.queue.close();
    await this.connection.close();
  }

  /** On PostgreSQL, a call that overlaps the closing of the queue never settles. So `stop` waits, and later calls fail. */
  private async send(call: (queue: HintQueue) => Promise<unknown>): Promise<void> {
    if (this.isStopped) {
      throw new Error('the reconcile queue has stopped');
    }
    const sent = call(this.queue);
    this.calls.add(sent);
    await sent.finally(() => this.calls.delete(sent));
  }

  private async process(job: Job<Payload, void>, consume: (key: string) => Promise<void>): Promise<void> {
    const { key } = Payload.parse(job.data);
    if (job.name === 'wake') {
      // Remove this job's deduplication ID, or it would drop the wake-up that this reconcile schedules.
      await job.removeDeduplicationKey();
    }
    await consume(key);
  }

  private unwell(error: Error): void {
    this.options.log.warn({ queue: this.name, error: error.message }, 'queue connection error');
  }
}
