/** Reads the queues for an operator. It connects for each call, because the `api` role otherwise needs no queue. */
import { Queue, type IQueueBackend } from 'bullmq';
import {
  QueueReader,
  type JobCounts,
  type QueueContents,
} from '../../modules/installation/installation-state';
import { within } from '../../platform/within';
import { COLLECTION_QUEUE } from './bullmq-collection-queue';
import { queueNameOf } from './bullmq-reconcile-queue';
import { JobIntervals, jobsOf, PERIODIC_QUEUE, type JobName } from './periodic-jobs';
import { connectQueues, type QueueConnectionOptions } from './queue-connection';

type AnyQueue = Queue<object, void, string, object, void, string, IQueueBackend>;

/** Calls to a queue that is down may never end. */
const LIMIT_MS = 10_000;

export class BullmqQueueReader extends QueueReader {
  readonly names = {
    reconcile: queueNameOf('urgent'),
    bulk: queueNameOf('bulk'),
    collection: COLLECTION_QUEUE,
    periodic: PERIODIC_QUEUE,
  };

  constructor(private readonly options: QueueConnectionOptions) {
    super();
  }

  async read(): Promise<QueueContents> {
    const connection = await connectQueues(this.options);
    const open = (name: string): AnyQueue => {
      const queue: AnyQueue = new Queue(name, { connection: connection.producer }, connection.backend);
      // The calls below reject with the same error.
      return queue.on('error', () => undefined);
    };
    const periodic = open(PERIODIC_QUEUE);
    const queues = [open(this.names.reconcile), open(this.names.bulk), open(COLLECTION_QUEUE), periodic];
    try {
      const [schedulers, counts] = await within(
        LIMIT_MS,
        Promise.all([periodic.getJobSchedulers(), Promise.all(queues.map(countJobs))]),
        () =>
          new Error(
            'the queue did not answer within 10 seconds; check the server that QUEUE_URL names, or else PostgreSQL',
          ),
      );
      return {
        counts: new Map(counts),
        schedules: schedulers.flatMap(({ key, every = 0, next = 0 }) =>
          jobsOf(key).map((name) => scheduleOf(name, every, next)),
        ),
      };
    } finally {
      await Promise.allSettled(queues.map((queue) => within(LIMIT_MS, queue.close())));
      await connection.close();
    }
  }
}

/** A frequent job also runs between the ticks of its scheduler. */
function scheduleOf(name: JobName, tickMs: number, nextTickMs: number): QueueContents['schedules'][number] {
  const { schedulerCheck: shortestTickMs, [name]: ownMs = tickMs } = new JobIntervals();
  const everyMs = tickMs === shortestTickMs ? Math.min(tickMs, ownMs) : tickMs;
  const runsBeforeTick = Math.max(0, Math.floor(Math.min(nextTickMs - Date.now(), tickMs - 1) / everyMs));
  return { name, everyMs, nextAt: new Date(nextTickMs - runsBeforeTick * everyMs) };
}

async function countJobs(queue: AnyQueue): Promise<[string, JobCounts]> {
  const counts = await queue.getJobCounts('waiting', 'prioritized', 'active', 'delayed');
  const { waiting = 0, prioritized = 0, active = 0, delayed = 0 } = counts;
  return [queue.name, { waiting: waiting + prioritized, active, delayed }];
}
