/** Spreads metrics collection over the workers. A lost job is a gap in the charts, so none is retried. */
import { Queue, Worker, type IQueueBackend, type Job } from 'bullmq';
import { z } from 'zod';
import type { CollectionJob } from '../../modules/monitoring/metrics-collector';
import type { QueueConnection } from './queue-connection';

const Payload = z.object({ slot: z.number(), clusterIds: z.array(z.string()) });
const ONCE = { attempts: 1, removeOnComplete: true, removeOnFail: true };
/** Concurrency is high because jobs mostly wait for their slowest machine. The collector paces the scrapes. */
const CONCURRENCY = 32;
export const COLLECTION_QUEUE = 'monitoring';

export class BullmqCollectionQueue {
  private readonly queue: Queue<CollectionJob, void, string, CollectionJob, void, string, IQueueBackend>;
  private worker: Worker<CollectionJob, void, string, IQueueBackend> | undefined;

  constructor(
    private readonly connection: QueueConnection,
    private readonly onError: (error: unknown) => void,
  ) {
    this.queue = new Queue(COLLECTION_QUEUE, { connection: connection.producer }, connection.backend);
    this.queue.on('error', onError);
  }

  async add(jobs: readonly CollectionJob[]): Promise<void> {
    await this.queue.addBulk(jobs.map((data) => ({ name: 'collect', data, opts: ONCE })));
  }

  async start(collect: (job: CollectionJob) => Promise<void>): Promise<void> {
    this.worker = new Worker(
      COLLECTION_QUEUE,
      (job: Job<CollectionJob, void>) => collect(Payload.parse(job.data)).catch(this.onError),
      { connection: this.connection.worker, concurrency: CONCURRENCY, drainDelay: 30 },
      this.connection.backend,
    );
    this.worker.on('error', this.onError);
    await this.worker.waitUntilReady();
  }

  async stop(): Promise<void> {
    await this.worker?.close();
    await this.queue.close();
    await this.connection.close();
  }
}
