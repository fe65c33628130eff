/** The worker role: reconciles clusters, relays the outbox and enqueues due work. */
import { Inject, Module, type OnModuleInit } from '@nestjs/common';
import { BullmqReconcileQueue } from '../infrastructure/bullmq/bullmq-reconcile-queue';
import { PeriodicJobs, type JobName } from '../infrastructure/bullmq/periodic-jobs';
import { GrpcDiscovery } from '../infrastructure/discovery/grpc-discovery';
import { StoredDiscovery } from '../infrastructure/discovery/stored-discovery';
import { HttpImageFactory } from '../infrastructure/image-factory/http-image-factory';
import { HttpSchematics } from '../infrastructure/image-factory/http-schematics';
import { KubernetesNodes } from '../infrastructure/kubernetes/kubernetes-nodes';
import { RestKubernetesObjects } from '../infrastructure/kubernetes/rest-kubernetes-objects';
import { RsaKeyPool } from '../infrastructure/pki/rsa-key-pool';
import { PrismaClusterStateRepository } from '../infrastructure/prisma/clusters/prisma-cluster-state.repository';
import { PrismaAffiliateRepository } from '../infrastructure/prisma/discovery/prisma-affiliate.repository';
import { OutboxRelay } from '../infrastructure/prisma/events/outbox-relay';
import { pruneOutbox } from '../infrastructure/prisma/events/outbox-relay-statements';
import { ClockRepair } from '../infrastructure/prisma/clock/clock-repair';
import { HistoryPruner } from '../infrastructure/prisma/events/prune-history';
import { OtherReleases } from '../database/other-releases';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { ExclusiveRuns } from '../infrastructure/prisma/reconcile/exclusive-runs';
import { PgStepJournal } from '../infrastructure/prisma/reconcile/pg-step-journal';
import { PrismaFencedWrites } from '../infrastructure/prisma/reconcile/reconcile-fenced-writes';
import { PgQueuePlaces } from '../infrastructure/prisma/reconcile/queue-places';
import { ReconcileLeader } from '../infrastructure/prisma/reconcile/reconcile-leader';
import { PgLeaseRepository } from '../infrastructure/prisma/reconcile/reconcile-leases';
import { ReconcilePool } from '../infrastructure/prisma/reconcile/reconcile-pool';
import { dueKeys } from '../infrastructure/prisma/reconcile/reconcile-sweep';
import { WorkerStandby } from '../infrastructure/prisma/reconcile/worker-standby';
import { PrismaReleaseFeed } from '../infrastructure/prisma/releases/prisma-release-feed';
import { recordUsage } from '../infrastructure/prisma/usage/record-usage';
import { StoredPlatformConfigs } from '../infrastructure/prisma/secrets/stored-platform-configs';
import { ClientIdentities } from '../infrastructure/talos/connection/client-identities';
import { GrpcMachineWatches } from '../infrastructure/talos/grpc-machine-watches';
import { GrpcTalosMachines } from '../infrastructure/talos/grpc-talos-machines';
import { TalosEtcdMaintenance } from '../infrastructure/talos/talos-etcd-maintenance';
import { exposeFleet } from '../modules/fleet/fleet-gauges';
import { FleetRepository } from '../modules/fleet/fleet.repository';
import { RefreshReleases } from '../modules/releases/refresh-releases';
import { exposeBreakers } from '../modules/remediation/breaker-gauges';
import { BreakerMonitor } from '../modules/remediation/breaker-monitor';
import { BreakerRepository } from '../modules/remediation/breaker.repository';
import { Config, sessionUrls } from '../platform/config/config';
import { HealthRegistry } from '../platform/health/health-registry';
import { newId } from '../platform/ids';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { Metrics } from '../platform/metrics/metrics';
import { provide } from '../platform/provide';
import { DatabaseCheck } from '../reconcile/backup/database-check';
import { JournalWriter } from '../reconcile/backup/journal-writer';
import { ClusterReconciler } from '../reconcile/cluster/cluster-reconciler';
import { ClusterSecrets } from '../reconcile/ports/cluster-secrets';
import { BulkLimit, EVENT_LOOP } from '../reconcile/runtime/bulk-limit';
import { IdleWatch } from '../reconcile/runtime/idle-watch';
import { reasonOf } from '../reconcile/runtime/reason-of';
import { LOOP_DEFAULTS, PollLimit, ReconcileLoop } from '../reconcile/runtime/reconcile-loop';
import { ReconcileLog } from '../reconcile/runtime/reconcile-metrics';
import { WORK_CLASSES } from '../reconcile/runtime/reconcile-queue';
import { ReconcileWorker } from '../reconcile/runtime/reconcile-worker';
import { AuditWorkerModule } from './audit-worker.module';
import { BACKUP_TOOLS, BackupWorkerModule } from './backup-worker.module';
import { DatabaseCheckModule } from './database-check.module';
import { connectQueue, JobsModule } from './jobs.module';
import { MonitoringWorkerModule } from './monitoring-worker.module';
import { NetworkGaugesModule } from './network-gauges.module';
import { NotificationWorkerModule } from './notification-worker.module';
import { reconcileSettings } from './reconcile-settings';
import { IssuedAutoscalerCertificates } from '../infrastructure/pki/issued-autoscaler-certificates';
import { SecretRepository } from '../reconcile/ports/secret.repository';
import { imageFactoryOptions } from './image-factory-options';

const now = (): Date => new Date();

/** These jobs must follow the rules of one release, so they are left to the release that reconciles. */
const NOT_ON_STANDBY: readonly JobName[] = [
  'fleetUpgrades',
  'patchUpgrades',
  'configUpgrades',
  'upgradeResets',
  'standbys',
  'prune',
  'platformBackups',
  'usage',
];

const providers = [
  PollLimit,
  HistoryPruner,
  provide(ReconcilePool, [Config, DatabaseCheck], ({ values }, check) =>
    new ReconcilePool({ url: sessionUrls(values).system, poolSize: values.DATABASE_POOL }).on(
      'connect',
      (client) => client.on('error', () => check.suspect()),
    ),
  ),
  provide(BullmqReconcileQueue, [Config, ReconcilePool, ReconcileLog], async (config, pool, log) => {
    const { DATABASE_POOL, WORKER_CONCURRENCY: concurrency } = config.values;
    // Each queue's listener keeps one connection.
    const connection = await connectQueue(config, DATABASE_POOL + WORK_CLASSES.length);
    return new BullmqReconcileQueue(connection, { concurrency, places: new PgQueuePlaces(pool), log });
  }),
  provide(BulkLimit, [Config], ({ values }) => new BulkLimit(values.WORKER_CONCURRENCY, EVENT_LOOP)),
  provide(PgLeaseRepository, [ReconcilePool], (pool) => new PgLeaseRepository(pool)),
  provide(PgStepJournal, [ReconcilePool, DatabaseCheck], (pool, check) => new PgStepJournal(pool, check)),
  provide(
    WorkerStandby,
    [OtherReleases, ReconcileLeader, ReconcileLog],
    (others, leader, log) => new WorkerStandby(others, leader, log),
  ),
  provide(GrpcTalosMachines, [ClientIdentities], (identities) => new GrpcTalosMachines({ identities })),
  provide(
    ClusterReconciler,
    [
      Config,
      SystemPrisma,
      ClusterSecrets,
      ClientIdentities,
      GrpcTalosMachines,
      BACKUP_TOOLS,
      JournalWriter,
      StoredPlatformConfigs,
      SecretRepository,
      BulkLimit,
      ReconcileLog,
    ],
    (
      { values },
      prisma,
      secrets,
      identities,
      talos,
      backups,
      journal,
      platformConfigs,
      stored,
      bulk,
      log,
    ) => {
      const { DISCOVERY_URL } = values;
      const tools = {
        store: new PrismaClusterStateRepository(prisma, new PrismaFencedWrites(prisma)),
        secrets,
        autoscalerCertificates: new IssuedAutoscalerCertificates(stored, now),
        platformConfigs,
        talos,
        etcd: new TalosEtcdMaintenance(identities),
        nodes: new KubernetesNodes(identities),
        discovery: new GrpcDiscovery({ url: DISCOVERY_URL }),
        embeddedDiscovery: new StoredDiscovery(new PrismaAffiliateRepository(prisma, now)),
        kubernetes: new RestKubernetesObjects(identities),
        schematics: new HttpSchematics(imageFactoryOptions(values)),
        settings: reconcileSettings(values),
        now,
        log,
        ...(backups && { backups, journal }),
      };
      return new ClusterReconciler(tools, new GrpcMachineWatches(identities), bulk);
    },
  ),
  provide(
    IdleWatch,
    [PgLeaseRepository, BullmqReconcileQueue, ReconcileLog],
    (keys, queue, log) => new IdleWatch({ keys, queue, log, clock: () => performance.now() }),
  ),
  provide(
    ReconcileWorker,
    [
      Config,
      ClusterReconciler,
      PgLeaseRepository,
      PgStepJournal,
      BullmqReconcileQueue,
      IdleWatch,
      Metrics,
      ReconcileLog,
      PollLimit,
      BulkLimit,
    ],
    ({ values }, reconciler, leases, journal, queue, idle, metrics, log, { longestPollMs }, bulk) => {
      const loop = new ReconcileLoop(
        { reconciler, leases, journal, queue, metrics, log, now, jitter: Math.random, idle },
        { owner: values.WORKER_NAME ?? newId(), ...LOOP_DEFAULTS, longestPollMs },
      );
      return new ReconcileWorker({ queue, leases, loop, bulk, log, clock: EVENT_LOOP.now });
    },
  ),
  provide(
    OutboxRelay,
    [BullmqReconcileQueue, Metrics, ReconcileLog],
    (queue, metrics, log) => new OutboxRelay({ queue, metrics, log }),
  ),
  provide(
    ReconcileLeader,
    [Config, OutboxRelay, ReconcileLog],
    ({ values }, relay, log) => new ReconcileLeader({ url: sessionUrls(values).system, log }, relay),
  ),
  provide(
    ClockRepair,
    [ReconcilePool, BullmqReconcileQueue, ReconcileLog],
    (pool, queue, log) => new ClockRepair(pool, queue, log),
  ),
  FleetRepository,
  BreakerRepository,
  provide(
    BreakerMonitor,
    [BreakerRepository, ReconcileLog],
    (breakers, log) =>
      new BreakerMonitor(breakers, (error) =>
        log.warn({ error: reasonOf(error) }, 'cannot refresh the remediation circuit breakers'),
      ),
  ),
  {
    provide: RefreshReleases,
    inject: [Config, SystemPrisma],
    useFactory: ({ values }: Config, prisma: SystemPrisma) => {
      const parts = { feed: new PrismaReleaseFeed(prisma), now, jitter: Math.random };
      const options = imageFactoryOptions(values);
      return (
        options && new RefreshReleases({ ...parts, url: options.url, factory: new HttpImageFactory(options) })
      );
    },
  },
];

@Module({
  imports: [
    JobsModule,
    DatabaseCheckModule,
    BackupWorkerModule,
    MonitoringWorkerModule,
    NetworkGaugesModule,
    AuditWorkerModule,
    NotificationWorkerModule,
  ],
  providers,
})
export class WorkerModule implements OnModuleInit {
  constructor(
    private readonly config: Config,
    private readonly lifecycle: Lifecycle,
    private readonly health: HealthRegistry,
    private readonly metrics: Metrics,
    private readonly keys: RsaKeyPool,
    private readonly prisma: SystemPrisma,
    private readonly pool: ReconcilePool,
    private readonly queue: BullmqReconcileQueue,
    private readonly talos: GrpcTalosMachines,
    private readonly leader: ReconcileLeader,
    private readonly standby: WorkerStandby,
    private readonly others: OtherReleases,
    private readonly worker: ReconcileWorker,
    private readonly bulk: BulkLimit,
    private readonly idle: IdleWatch,
    private readonly breakers: BreakerMonitor,
    private readonly jobs: PeriodicJobs,
    private readonly exclusive: ExclusiveRuns,
    private readonly clockRepair: ClockRepair,
    private readonly history: HistoryPruner,
    private readonly fleet: FleetRepository,
    private readonly breakerStore: BreakerRepository,
    @Inject(RefreshReleases) private readonly releases: RefreshReleases | undefined,
  ) {}

  onModuleInit(): void {
    this.registerParts();
    this.registerJobs();
    const { metrics, keys } = this;
    metrics.readGauge(
      'service_account_keys_ready',
      'Pregenerated service-account keys available.',
      () => keys.available,
    );
    metrics.readGauge(
      'bulk_slots',
      'Creations, upgrades and deletions that this worker reconciles at once.',
      () => this.bulk.slots,
    );
    exposeFleet(metrics, this.fleet);
    exposeBreakers(metrics, this.breakerStore);
    this.health.register('queue', () => this.queue.ping());
  }

  private registerJobs(): void {
    const { jobs, releases } = this;
    const isOnStandby = async (): Promise<boolean> =>
      this.standby.isWaiting || this.others.haveActiveWorker();
    jobs.guard(async (name) => !NOT_ON_STANDBY.includes(name) || !(await isOnStandby()));
    jobs.register('sweep', async () => {
      const keys = await dueKeys(this.pool);
      this.metrics.hinted('sweep', keys.length);
      await this.queue.enqueue(keys);
    });
    jobs.register('usage', () => recordUsage(this.prisma));
    jobs.register('clockRepair', () => this.clockRepair.run());
    jobs.register('prune', () =>
      this.exclusive.run('prune', async (session) => {
        await pruneOutbox(session);
        await this.history.prune(session);
      }),
    );
    if (releases !== undefined) {
      jobs.register('releases', (signal) => releases.runIfDue(signal));
    }
  }

  private async startReconciling(): Promise<void> {
    await this.worker.start(this.config.values.WORKER_NAME);
    this.idle.start();
    // Do not wait for the next tick: this may be the first worker after an outage.
    await this.jobs.run('sweep');
    // The release that reconciled until now may have recorded no usage.
    void this.jobs.run('usage');
  }

  private registerParts(): void {
    const { lifecycle, leader, breakers } = this;
    lifecycle.register({
      name: 'relay',
      stage: 'relay',
      start: () => leader.start(),
      stop: () => leader.stop(),
    });
    lifecycle.register({
      name: 'reconciler',
      stage: 'workers',
      start: async () => {
        this.keys.start();
        await this.standby.start({
          start: () => this.startReconciling(),
          pause: () => this.idle.stop().then(() => this.worker.pause()),
        });
      },
      stop: async () => {
        await this.standby.stop();
        await this.idle.stop();
        await this.worker.stop();
        this.talos.close();
      },
    });
    lifecycle.register({
      name: 'circuit breakers',
      stage: 'workers',
      start: async () => breakers.start(),
      stop: () => breakers.stop(),
    });
    lifecycle.register({ name: 'reconcile connections', stage: 'database', stop: () => this.pool.end() });
  }
}
