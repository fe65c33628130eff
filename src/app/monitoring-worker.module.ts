import { Inject, Module, type OnModuleInit } from '@nestjs/common';
import { BullmqCollectionQueue, COLLECTION_QUEUE } from '../infrastructure/bullmq/bullmq-collection-queue';
import { PeriodicJobs } from '../infrastructure/bullmq/periodic-jobs';
import { ControlPlaneCredentials } from '../infrastructure/monitoring/control-plane-credentials';
import { MachineScraper } from '../infrastructure/monitoring/machine-scraper';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { JobRuns } from '../infrastructure/prisma/reconcile/job-runs';
import { ClientIdentities } from '../infrastructure/talos/connection/client-identities';
import { CollectionRepository } from '../modules/monitoring/collection.repository';
import { ControlPlaneRepository } from '../modules/monitoring/control-plane.repository';
import { MetricsCollector } from '../modules/monitoring/metrics-collector';
import { FleetMetricsRepository, MetricsRepository } from '../modules/monitoring/metrics.repository';
import { SizeNotices } from '../modules/monitoring/size-notices';
import { EventRepository } from '../modules/events/event.repository';
import { SizeRepository } from '../modules/sizes/size.repository';
import { Config } from '../platform/config/config';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { createJsonLogger } from '../platform/logging/json-logger';
import { Metrics } from '../platform/metrics/metrics';
import { ClusterSecrets } from '../reconcile/ports/cluster-secrets';
import { reasonOf } from '../reconcile/runtime/reason-of';
import { connectQueue, JobsModule } from './jobs.module';

@Module({
  imports: [JobsModule],
  providers: [SizeNotices, FleetMetricsRepository, MetricsRepository, SizeRepository, EventRepository],
})
export class MonitoringWorkerModule implements OnModuleInit {
  constructor(
    @Inject(Config) private readonly config: Config,
    @Inject(Lifecycle) private readonly lifecycle: Lifecycle,
    @Inject(Metrics) private readonly metrics: Metrics,
    @Inject(SystemPrisma) private readonly prisma: SystemPrisma,
    @Inject(ClusterSecrets) private readonly secrets: ClusterSecrets,
    @Inject(ClientIdentities) private readonly identities: ClientIdentities,
    @Inject(JobRuns) private readonly runs: JobRuns,
    @Inject(PeriodicJobs) jobs: PeriodicJobs,
    @Inject(SizeNotices) notices: SizeNotices,
  ) {
    jobs.register('sizeAdvice', (signal) => notices.announce(Date.now(), signal));
  }

  async onModuleInit(): Promise<void> {
    const { values } = this.config;
    const log = createJsonLogger({ level: values.LOG_LEVEL });
    const onError = (error: unknown): void => {
      this.runs.failed(COLLECTION_QUEUE, error);
      log.warn({ error: reasonOf(error) }, 'cannot collect control-plane metrics');
    };
    const results = this.metrics.counter('monitoring_scrapes_total', 'Control-plane scrapes by result.', [
      'result',
    ]);
    const queue = new BullmqCollectionQueue(await connectQueue(this.config), onError);
    const scraper = new MachineScraper(new ControlPlaneCredentials(this.secrets, this.identities));
    const collector = new MetricsCollector({
      repository: new CollectionRepository(this.prisma),
      planes: new ControlPlaneRepository(this.prisma),
      scraper,
      enqueue: (jobs) => queue.add(jobs),
      intervalMs: values.MONITORING_INTERVAL_SECONDS * 1000,
      now: Date.now,
      onResult: (result) => results.inc({ result }),
      onError,
    });
    this.lifecycle.register({
      name: 'metrics collector',
      stage: 'workers',
      start: async () => {
        await queue.start(async (job) => {
          await collector.collect(job);
          this.runs.succeeded(COLLECTION_QUEUE);
        });
        collector.start();
      },
      stop: async () => {
        await collector.stop();
        await queue.stop();
      },
    });
  }
}
