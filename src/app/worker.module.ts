/** The worker role: reconciles clusters, relays the outbox and enqueues due work. */
import { Inject, Module, type OnModuleInit, type Provider } from '@nestjs/common';
import { connectQueues, type QueueConnection } from '../infrastructure/bullmq/queue-connection';
import { PUBLIC_IMAGE_FACTORY } from '../domain/machine-config/render/installer-image';
import { BullmqReconcileQueue } from '../infrastructure/bullmq/bullmq-reconcile-queue';
import { GrpcDiscovery } from '../infrastructure/discovery/grpc-discovery';
import { StoredDiscovery } from '../infrastructure/discovery/stored-discovery';
import { PrismaAffiliateRepository } from '../infrastructure/prisma/discovery/prisma-affiliate.repository';
import { HttpImageFactory } from '../infrastructure/image-factory/http-image-factory';
import { HttpSchematics } from '../infrastructure/image-factory/http-schematics';
import { RestKubernetesObjects } from '../infrastructure/kubernetes/rest-kubernetes-objects';
import { PrismaClusterStateRepository } from '../infrastructure/prisma/clusters/prisma-cluster-state.repository';
import { OutboxRelay } from '../infrastructure/prisma/events/outbox-relay';
import { SystemPrisma } from '../infrastructure/prisma/prisma-clients';
import { PrismaFleetRepository } from '../infrastructure/prisma/fleet/prisma-fleet.repository';
import { PrismaReleaseFeed } from '../infrastructure/prisma/releases/prisma-release-feed';
import { PrismaFencedWrites } from '../infrastructure/prisma/reconcile/reconcile-fenced-writes';
import { ReconcileLeader } from '../infrastructure/prisma/reconcile/reconcile-leader';
import { PgLeaseRepository } from '../infrastructure/prisma/reconcile/reconcile-leases';
import { WorkerStandby } from '../infrastructure/prisma/reconcile/worker-standby';
import { ReconcilePool } from '../infrastructure/prisma/reconcile/reconcile-pool';
import { PgStepJournal } from '../infrastructure/prisma/reconcile/pg-step-journal';
import { KubernetesNodes } from '../infrastructure/kubernetes/kubernetes-nodes';
import { RsaKeyPool } from '../infrastructure/pki/rsa-key-pool';
import { ClientIdentities } from '../infrastructure/talos/client-identities';
import { GrpcMachineWatches } from '../infrastructure/talos/grpc-machine-watches';
import { GrpcTalosMachines } from '../infrastructure/talos/grpc-talos-machines';
import { exposeFleet } from '../modules/fleet/fleet-gauges';
import { RefreshReleases } from '../modules/releases/refresh-releases';
import { Config, sessionUrls } from '../platform/config/config';
import { HealthRegistry } from '../platform/health/health-registry';
import { newId } from '../platform/ids';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { createJsonLogger, type JsonLogger } from '../platform/logging/json-logger';
import { Metrics } from '../platform/metrics/metrics';
import type { BackupTools } from '../reconcile/backup/take-backup';
import { backupPart, makeBackups, makePlatformArchive, platformBackupPart } from './backup-parts';
import { ClusterReconciler } from '../reconcile/cluster/cluster-reconciler';
import { ClusterSecrets } from '../reconcile/ports/cluster-secrets';
import { SecretRepository } from '../reconcile/ports/secret.repository';
import { LOOP_DEFAULTS, ReconcileLoop } from '../reconcile/runtime/reconcile-loop';
import { IdleWatch } from '../reconcile/runtime/idle-watch';
import { ReconcileWorker } from '../reconcile/runtime/reconcile-worker';
import { PrismaBreakerRepository } from '../infrastructure/prisma/remediation/prisma-breaker.repository';
import { exposeBreakers } from '../modules/remediation/breaker-gauges';
import { BreakerMonitor } from '../modules/remediation/breaker-monitor';
import { reasonOf } from '../reconcile/runtime/reason-of';
import { linkKernelArgs } from '../domain/link/join-configuration';
import { TalosEtcdMaintenance } from '../infrastructure/talos/talos-etcd-maintenance';
import { MonitoringWorkerModule } from './monitoring-worker.module';
import { BurstLimit, EVENT_LOOP } from '../reconcile/runtime/burst-limit';

const QUEUES = Symbol('queue connection');
const now = (): Date => new Date();
const portOf = (address: string): number => Number(address.slice(address.lastIndexOf(':') + 1));

const providers: Provider[] = [
  {
    provide: QUEUES,
    inject: [Config],
    useFactory: ({ values }: Config) =>
      connectQueues({
        queueUrl: values.QUEUE_URL,
        systemUrl: sessionUrls(values).system,
        poolSize: values.DATABASE_POOL,
      }),
  },
  {
    provide: ReconcilePool,
    inject: [Config],
    useFactory: ({ values }: Config) =>
      new ReconcilePool({ url: sessionUrls(values).system, poolSize: values.DATABASE_POOL }),
  },
  {
    provide: GrpcTalosMachines,
    inject: [ClientIdentities],
    useFactory: (identities: ClientIdentities) => new GrpcTalosMachines({ identities }),
  },
];

@Module({ imports: [MonitoringWorkerModule], providers })
export class WorkerModule implements OnModuleInit {
  private readonly log: JsonLogger;

  constructor(
    @Inject(Config) private readonly config: Config,
    @Inject(Lifecycle) private readonly lifecycle: Lifecycle,
    @Inject(HealthRegistry) private readonly health: HealthRegistry,
    @Inject(Metrics) private readonly metrics: Metrics,
    @Inject(SystemPrisma) private readonly prisma: SystemPrisma,
    @Inject(ClusterSecrets) private readonly secrets: ClusterSecrets,
    @Inject(SecretRepository) private readonly secretStore: SecretRepository,
    @Inject(QUEUES) private readonly queues: QueueConnection,
    @Inject(ReconcilePool) private readonly pool: ReconcilePool,
    @Inject(ClientIdentities) private readonly identities: ClientIdentities,
    @Inject(GrpcTalosMachines) private readonly talos: GrpcTalosMachines,
    @Inject(RsaKeyPool) private readonly keys: RsaKeyPool,
  ) {
    this.log = createJsonLogger({ level: config.values.LOG_LEVEL });
  }

  onModuleInit(): void {
    const { WORKER_CONCURRENCY: concurrency, WORKER_NAME: name } = this.config.values;
    const url = sessionUrls(this.config.values).system;
    const { log, metrics } = this;
    const queue = new BullmqReconcileQueue(this.queues, { concurrency: concurrency * 2, log });
    const leases = new PgLeaseRepository(this.pool);
    const backups = makeBackups({
      config: this.config,
      prisma: this.prisma,
      secrets: this.secrets,
      secretStore: this.secretStore,
    });
    if (backups === undefined) {
      log.warn({}, 'etcd backups are disabled: set BACKUP_DIR or BACKUP_BUCKET');
    } else {
      this.lifecycle.register(backupPart(backups, this.config.values.BACKUP_DRILLS, log, metrics));
    }
    const archive = makePlatformArchive(this.config.values);
    if (archive !== undefined) {
      this.lifecycle.register(platformBackupPart(this.config, archive, log, metrics));
    }
    const idle = new IdleWatch({ keys: leases, queue, log, clock: () => performance.now() });
    const loop = new ReconcileLoop(
      {
        reconciler: this.reconciler(backups),
        leases,
        journal: new PgStepJournal(this.pool),
        queue,
        metrics,
        log,
        now,
        jitter: Math.random,
        idle,
      },
      { owner: name ?? newId(), ...LOOP_DEFAULTS },
    );
    const standby = new WorkerStandby(this.pool, log);
    const worker = new ReconcileWorker(
      { queue, leases, loop, log, bursts: new BurstLimit(EVENT_LOOP) },
      concurrency,
    );
    const leader = new ReconcileLeader({ url, log }, new OutboxRelay({ queue, metrics, log }));
    metrics.readGauge(
      'service_account_keys_ready',
      'Pregenerated service-account keys available.',
      () => this.keys.available,
    );
    exposeFleet(metrics, new PrismaFleetRepository(this.prisma));
    this.health.register('queue', () => queue.ping());
    this.lifecycle.register({
      name: 'relay',
      stage: 'relay',
      start: () => leader.start(),
      stop: () => leader.stop(),
    });
    this.lifecycle.register({
      name: 'reconciler',
      stage: 'workers',
      start: async () => {
        this.keys.start();
        await standby.start(() => worker.start(name));
        idle.start();
      },
      stop: async () => {
        await standby.stop();
        await idle.stop();
        await worker.stop();
        this.talos.close();
      },
    });
    this.registerReleases();
    this.registerBreakers();
    this.lifecycle.register({
      name: 'reconcile connections',
      stage: 'database',
      stop: () => this.pool.end(),
    });
  }

  private registerBreakers(): void {
    const breakers = new PrismaBreakerRepository(this.prisma);
    const monitor = new BreakerMonitor(breakers, (error) =>
      this.log.warn({ error: reasonOf(error) }, 'cannot refresh the remediation circuit breakers'),
    );
    exposeBreakers(this.metrics, breakers);
    this.lifecycle.register({
      name: 'circuit breakers',
      stage: 'workers',
      start: async () => monitor.start(),
      stop: () => monitor.stop(),
    });
  }

  private registerReleases(): void {
    const { IMAGE_FACTORY_URL: url } = this.config.values;
    if (url === undefined) {
      return;
    }
    const feed = new PrismaReleaseFeed(this.prisma);
    const refresh = new RefreshReleases({
      url,
      factory: new HttpImageFactory({ url }),
      feed,
      now,
      jitter: Math.random,
    });
    this.lifecycle.register({
      name: 'release refresh',
      stage: 'workers',
      start: async () => refresh.start(),
      stop: () => refresh.stop(),
    });
  }

  private reconciler(backups: BackupTools | undefined): ClusterReconciler {
    const { KUBE_GATEWAY_ADDRESS, DISCOVERY_URL, LINK_URL, IMAGE_FACTORY_URL: url } = this.config.values;
    const imageFactory = url === undefined ? PUBLIC_IMAGE_FACTORY : new URL(url).host;
    const tools = {
      store: new PrismaClusterStateRepository(this.prisma, new PrismaFencedWrites(this.prisma)),
      secrets: this.secrets,
      talos: this.talos,
      etcd: new TalosEtcdMaintenance(this.identities),
      nodes: new KubernetesNodes(this.identities),
      discovery: new GrpcDiscovery({ url: DISCOVERY_URL }),
      embeddedDiscovery: new StoredDiscovery(new PrismaAffiliateRepository(this.prisma, now)),
      kubernetes: new RestKubernetesObjects(this.identities),
      schematics: new HttpSchematics(url === undefined ? undefined : { url }),
      settings: {
        gatewayPort: portOf(KUBE_GATEWAY_ADDRESS),
        clusterPorts: this.config.values.KUBE_GATEWAY_CLUSTER_PORTS,
        discoveryUrl: DISCOVERY_URL,
        embeddedDiscoveryUrl: this.config.values.EMBEDDED_DISCOVERY_URL,
        linkUrl: LINK_URL,
        platformNetworks: this.config.values.PLATFORM_NETWORKS,
        operatorPatch: this.config.values.MANAGED_CONFIG_PATCH,
        startupLimitMs: this.config.values.MACHINE_STARTUP_MINUTES * 60_000,
        ...(LINK_URL !== undefined && url !== undefined && { linkArgs: linkKernelArgs(LINK_URL) }),
        ...(imageFactory !== PUBLIC_IMAGE_FACTORY && { imageFactory }),
      },
      now,
      ...(backups && { backups }),
    };
    return new ClusterReconciler(tools, new GrpcMachineWatches(this.identities));
  }
}
