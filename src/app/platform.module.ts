/** Shared by all roles: configuration, database logins, secrets, metrics, lifecycle. Binds ports to adapters. */
import {
  Global,
  Inject,
  Logger,
  Module,
  type DynamicModule,
  type OnModuleInit,
  type Provider,
} from '@nestjs/common';
import { RsaKeyPool } from '../infrastructure/pki/rsa-key-pool';
import { StoredProviderCa } from '../infrastructure/pki/stored-provider-ca';
import { StoredTalosProxyCa } from '../infrastructure/pki/stored-talos-proxy-ca';
import { PrismaAuditLog } from '../database/prisma/prisma-audit-log';
import { PrismaOutbox } from '../database/prisma/prisma-outbox';
import { AppPrisma, SystemPrisma } from '../database/prisma/prisma-clients';
import { PrismaTenantUnitOfWork } from '../database/prisma/prisma-tenant-unit-of-work';
import { PrismaSecretRepository } from '../infrastructure/prisma/secrets/prisma-secret.repository';
import { StoredClusterSecrets } from '../infrastructure/secrets/stored-cluster-secrets';
import { StoredLinkKeys } from '../infrastructure/secrets/stored-link-keys';
import { StoredPlatformConfigs } from '../infrastructure/prisma/secrets/stored-platform-configs';
import { ClientIdentities } from '../infrastructure/talos/connection/client-identities';
import { SharedRates } from '../modules/access/shared-rates';
import { LinkKeyRepository } from '../modules/link/link-keys';
import { ProviderCa } from '../modules/providers/agents/provider-ca';
import { TalosProxyCa } from '../modules/talos-access/talos-proxy-ca';
import { AuditLog } from '../database/audit-log';
import { InstallationRepository } from '../modules/tenancy/installation.repository';
import { OtherReleases } from '../database/other-releases';
import { Outbox } from '../database/outbox';
import { TenantUnitOfWork } from '../database/tenant-unit-of-work';
import { Config } from '../platform/config/config';
import { HealthRegistry } from '../platform/health/health-registry';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { Metrics } from '../platform/metrics/metrics';
import { useLinkDialer } from '../platform/network/machine-dialer';
import { ClusterSecrets } from '../reconcile/ports/cluster-secrets';
import { SecretRepository } from '../reconcile/ports/secret.repository';
import { connectSharedRates } from './connect-shared-rates';
import { budgetName } from '../infrastructure/prisma/connection-budget';
import { checkExampleCredentials } from './example-credentials';
import { secretKeys } from './secret-keys';
import { provide } from '../platform/provide';

const now = (): Date => new Date();

const hasPooler = (values: Config['values']): boolean =>
  (values.DATABASE_DIRECT_URL ?? values.DATABASE_SYSTEM_DIRECT_URL) !== undefined;

const providers: Provider[] = [
  Lifecycle,
  HealthRegistry,
  OtherReleases,
  provide(
    AppPrisma,
    [Config],
    ({ values }) =>
      new AppPrisma({
        url: values.DATABASE_URL,
        poolSize: values.DATABASE_POOL,
        prepares: !hasPooler(values),
      }),
  ),
  provide(
    SystemPrisma,
    [Config],
    (config) =>
      new SystemPrisma({
        url: config.values.DATABASE_SYSTEM_URL,
        applicationName: budgetName(config),
        poolSize: config.values.DATABASE_POOL,
        prepares: !hasPooler(config.values),
      }),
  ),
  provide(TenantUnitOfWork, [AppPrisma], (prisma) => new PrismaTenantUnitOfWork(prisma)),
  provide(ClientIdentities, [], () => new ClientIdentities(now)),
  { provide: SharedRates, inject: [Config, Lifecycle], useFactory: connectSharedRates },
  { provide: Outbox, useClass: PrismaOutbox },
  { provide: AuditLog, useClass: PrismaAuditLog },
  provide(SecretRepository, [SystemPrisma, Config], (prisma, { values }) => {
    const { current, second } = secretKeys(values);
    return new PrismaSecretRepository(prisma, current, second);
  }),
  provide(
    StoredPlatformConfigs,
    [SystemPrisma, SecretRepository, Config],
    (prisma, secrets, { values }) =>
      new StoredPlatformConfigs(prisma, secrets, values.MANAGED_CONFIG_PATCH, now()),
  ),
  provide(RsaKeyPool, [Config], ({ values }) => new RsaKeyPool({ size: values.KEY_POOL_SIZE })),
  provide(ProviderCa, [SecretRepository], (store) => new StoredProviderCa(store, now)),
  provide(TalosProxyCa, [SecretRepository], (store) => new StoredTalosProxyCa(store, now)),
  provide(LinkKeyRepository, [SecretRepository], (store) => new StoredLinkKeys(store)),
  provide(
    ClusterSecrets,
    [SecretRepository, RsaKeyPool],
    (store, serviceAccountKeys) => new StoredClusterSecrets({ store, serviceAccountKeys, now }),
  ),
];

@Global()
@Module({})
export class PlatformModule implements OnModuleInit {
  constructor(
    @Inject(Lifecycle) private readonly lifecycle: Lifecycle,
    @Inject(HealthRegistry) private readonly health: HealthRegistry,
    @Inject(AppPrisma) private readonly app: AppPrisma,
    @Inject(SystemPrisma) private readonly system: SystemPrisma,
    @Inject(RsaKeyPool) private readonly keys: RsaKeyPool,
    @Inject(Config) private readonly config: Config,
    @Inject(Metrics) private readonly metrics: Metrics,
  ) {}

  static withConfig(config: Config, metrics: Metrics): DynamicModule {
    const values: Provider[] = [
      { provide: Config, useValue: config },
      { provide: Metrics, useValue: metrics },
    ];
    const all = [...values, ...providers];
    return { module: PlatformModule, providers: all, exports: all };
  }

  async onModuleInit(): Promise<void> {
    useLinkDialer(this.config.values);
    this.health.register('database', () => this.system.ping());
    this.lifecycle.register({
      name: 'database',
      stage: 'database',
      stop: async () => {
        this.keys.close();
        await Promise.all([this.app.$disconnect(), this.system.$disconnect()]);
      },
    });
    await checkExampleCredentials(
      this.config.values,
      new InstallationRepository(this.system),
      this.metrics,
      (message) => new Logger('Credentials').warn(message),
    );
  }
}
