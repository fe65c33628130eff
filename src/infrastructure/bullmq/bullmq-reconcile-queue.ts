import { Queue, Worker, type IQueueBackend, type Job, type JobsOptions } from 'bullmq';
import { z } from 'zod';
import {
  ReconcileQueue,
  WORK_CLASSES,
  type QueuePlaces,
  type WorkClass,
} from '../../reconcile/runtime/reconcile-queue';
import { within } from '../../platform/within';
import type { ReconcileLog } from '../../reconcile/runtime/reconcile-metrics';
import type { QueueConnection } from './queue-connection';

const RECONCILE_QUEUE = 'reconcile';

export const queueNameOf = (workClass: WorkClass, name = RECONCILE_QUEUE): string =>
  workClass === 'urgent' ? name : `${name}-bulk`;

const Payload = z.object({ key: z.string().max(200) });
type Payload = z.output<typeof Payload>;
type HintQueue = Queue<Payload, void, string, Payload, void, string, IQueueBackend>;
type HintWorker = Worker<Payload, void, string, IQueueBackend>;

/** One attempt, with no job history: failures and backoff are stored in the key's database row. */
const ONCE: JobsOptions = { attempts: 1, removeOnComplete: true, removeOnFail: true };

interface Placed {
  readonly key: string;
  readonly workClass: WorkClass;
  readonly priority: number;
}

/** Each doubling of the turn is one priority, so a key that moves up gets few additional jobs. 0 goes first. */
const priorityOf = (turn: number): number => (turn === 0 ? 0 : 1 + Math.ceil(Math.log2(turn)));

/** A waiting job keeps its priority, so a job with another one must not be deduplicated with it. */
const hintIdOf = ({ key, priority }: Placed): string => `${key}:${priority}`;

/** With keepLastIfActive, a hint during a reconcile causes exactly one more, right after it. */
const hintJob = (placed: Placed) => ({
  name: 'hint',
  data: { key: placed.key },
  opts: {
    ...ONCE,
    priority: placed.priority,
    deduplication: { id: hintIdOf(placed), keepLastIfActive: true },
  },
});

/** A wake-up is a separate job that the next one replaces. Do not use moveToDelayed, which drops hints. */
const wakeJob = (placed: Placed, delay: number) => ({
  name: 'wake',
  data: { key: placed.key },
  opts: {
    ...ONCE,
    delay,
    priority: placed.priority,
    deduplication: { id: `wake:${hintIdOf(placed)}`, replace: true },
  },
});

/** Calls to a queue that is down may never end. */
const DRAIN_MS = 5_000;

export interface BullmqReconcileQueueOptions {
  /** The slots of each class. */
  readonly concurrency: number;
  readonly places: QueuePlaces;
  readonly log: ReconcileLog;
  /** The job lock duration. A dead worker's jobs run again after it. */
  readonly lockMs?: number;
  /** A separate name isolates test suites that share a Redis. */
  readonly name?: string;
}

export class BullmqReconcileQueue extends ReconcileQueue {
  private readonly queues: Readonly<Record<WorkClass, HintQueue>>;
  private readonly workers = new Map<WorkClass, HintWorker>();
  private readonly calls = new Set<Promise<unknown>>();
  private isStopped = false;

  constructor(
    private readonly connection: QueueConnection,
    private readonly options: BullmqReconcileQueueOptions,
  ) {
    super();
    const open = (workClass: WorkClass): HintQueue => {
      const name = queueNameOf(workClass, options.name);
      const queue: HintQueue = new Queue(name, { connection: connection.producer }, connection.backend);
      return queue.on('error', (error) => this.unwell(name, error));
    };
    this.queues = { urgent: open('urgent'), bulk: open('bulk') };
  }

  enqueue(keys: readonly string[]): Promise<void> {
    return this.send(async () => this.addHints(await this.place(keys)));
  }

  forceHint(keys: readonly string[]): Promise<void> {
    return this.send(async () => {
      const placed = await this.place(keys);
      await Promise.all(
        placed.map((one) => this.queues[one.workClass].removeDeduplicationKey(hintIdOf(one))),
      );
      await this.addHints(placed);
    });
  }

  wake(key: string, at: Date): Promise<void> {
    return this.send(async () => {
      for (const placed of await this.place([key])) {
        const { name, data, opts } = wakeJob(placed, Math.max(0, at.getTime() - Date.now()));
        await this.queues[placed.workClass].add(name, data, opts);
      }
    });
  }

  async start(consume: (key: string, workClass: WorkClass) => Promise<void>): Promise<void> {
    const { lockMs: lockDuration = 30_000, concurrency } = this.options;
    for (const workClass of WORK_CLASSES) {
      const { name } = this.queues[workClass];
      const worker: HintWorker = new Worker(
        name,
        (job: Job<Payload, void>) => this.process(job, (key) => consume(key, workClass)),
        {
          connection: this.connection.worker,
          concurrency,
          lockDuration,
          stalledInterval: lockDuration,
          // The fallback poll interval of an idle worker, in seconds.
          drainDelay: 30,
        },
        this.connection.backend,
      );
      worker.on('error', (error) => this.unwell(name, error));
      this.workers.set(workClass, worker);
      await worker.waitUntilReady();
    }
  }

  limitBulk(slots: number): void {
    const worker = this.workers.get('bulk');
    if (worker !== undefined) {
      worker.concurrency = slots;
    }
  }

  /** The readiness check: rejects if the queue does not respond. */
  ping(): Promise<void> {
    return this.send(() => this.queues.urgent.getWaitingCount());
  }

  async stopConsuming(): Promise<void> {
    await Promise.all([...this.workers.values()].map((worker) => worker.close()));
  }

  async stop(): Promise<void> {
    await this.stopConsuming();
    this.isStopped = true;
    await within(DRAIN_MS, Promise.allSettled(this.calls)).catch(() => undefined);
    await Promise.all(Object.values(this.queues).map((queue) => queue.close()));
    await this.connection.close();
  }

  /** Leaves out the keys that no longer exist. */
  private async place(keys: readonly string[]): Promise<Placed[]> {
    const places = await Promise.all(keys.map((key) => this.options.places.placeOf(key)));
    return keys.flatMap((key, index) => {
      const place = places[index];
      return place === undefined ? [] : { key, workClass: place.workClass, priority: priorityOf(place.turn) };
    });
  }

  private async addHints(placed: readonly Placed[]): Promise<void> {
    for (const workClass of WORK_CLASSES) {
      const jobs = placed.filter((one) => one.workClass === workClass).map(hintJob);
      const [first] = jobs;
      if (jobs.length > 1) {
        await this.queues[workClass].addBulk(jobs);
      } else if (first !== undefined) {
        await this.queues[workClass].add(first.name, first.data, first.opts);
      }
    }
  }

  /** On PostgreSQL, a call that overlaps the closing of the queue never settles. So `stop` waits, and later calls fail. */
  private async send(call: () => Promise<unknown>): Promise<void> {
    if (this.isStopped) {
      throw new Error('the reconcile queue has stopped');
    }
    const sent = call();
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

  private unwell(queue: string, error: Error): void {
    this.options.log.warn({ queue, error: error.message }, 'queue connection error');
  }
}
