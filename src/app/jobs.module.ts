/** The worker's periodic jobs. Other modules register theirs in `onModuleInit`. */
import { Module } from '@nestjs/common';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { JobIntervals, PeriodicJobs } from '../infrastructure/bullmq/periodic-jobs';
import { connectQueues, type QueueConnection } from '../infrastructure/bullmq/queue-connection';
import { ExclusiveRuns } from '../infrastructure/prisma/reconcile/exclusive-runs';
import { JobRuns } from '../infrastructure/prisma/reconcile/job-runs';
import { Config, sessionUrls } from '../platform/config/config';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { createJsonLogger } from '../platform/logging/json-logger';
import { provide } from '../platform/provide';
import { ReconcileLog } from '../reconcile/runtime/reconcile-metrics';

/** Each queue has its own connections, so that no other can starve the reconcile queue. */
export const connectQueue = ({ values }: Config, poolSize = 3): Promise<QueueConnection> =>
  connectQueues({ queueUrl: values.QUEUE_URL, systemUrl: sessionUrls(values).system, poolSize });

const providers = [
  JobIntervals,
  provide(ReconcileLog, [Config], ({ values }) => createJsonLogger({ level: values.LOG_LEVEL })),
  provide(ExclusiveRuns, [Config], ({ values }) => new ExclusiveRuns(sessionUrls(values).system)),
  provide(JobRuns, [SystemPrisma], (prisma) => new JobRuns(prisma)),
  provide(
    PeriodicJobs,
    [Config, JobIntervals, ReconcileLog, JobRuns],
    async (config, intervals, log, runs) =>
      new PeriodicJobs(await connectQueue(config), intervals, log, runs),
  ),
];

@Module({ providers, exports: providers })
export class JobsModule {
  constructor(lifecycle: Lifecycle, jobs: PeriodicJobs) {
    lifecycle.register({
      name: 'jobs',
      stage: 'workers',
      start: () => jobs.start(),
      stop: () => jobs.stop(),
    });
  }
}
