/** Binds the ports of the REST contexts to their adapters. */
import { Global, Inject, Module, type Abstract, type OnModuleInit, type Provider } from '@nestjs/common';
import type { TenantBuckets } from '../infrastructure/backup/tenant-buckets';
import { HttpExtensionCatalogue } from '../infrastructure/image-factory/http-extension-catalogue';
import { BundleKubeconfigIssuer } from '../infrastructure/kubernetes/bundle-kubeconfig-issuer';
import { OidcIdentityProviders } from '../infrastructure/oidc/oidc-identity-providers';
import { PgChangeSignal } from '../infrastructure/prisma/pg-change-signal';
import { PrismaAuditTrail } from '../infrastructure/prisma/prisma-audit-trail';
import { PrismaBackupBucketRepository } from '../infrastructure/prisma/prisma-backup-bucket.repository';
import { PrismaBackupRepository } from '../infrastructure/prisma/prisma-backup.repository';
import { PrismaBrowserSessionRepository } from '../infrastructure/prisma/prisma-browser-session.repository';
import { PrismaChangeFeed } from '../infrastructure/prisma/prisma-change-feed';
import { SystemPrisma } from '../infrastructure/prisma/prisma-clients';
import { PrismaClusterRevisionRepository } from '../infrastructure/prisma/prisma-cluster-revision.repository';
import { PrismaClusterRepository } from '../infrastructure/prisma/prisma-cluster.repository';
import { PrismaEventRepository } from '../infrastructure/prisma/prisma-event.repository';
import { PrismaTimelineRepository } from '../infrastructure/prisma/prisma-timeline.repository';
import { PrismaFleetDirectory } from '../infrastructure/prisma/prisma-fleet-directory';
import { PrismaFleetUpgradeBook } from '../infrastructure/prisma/prisma-fleet-upgrade-book';
import { PrismaFleetUpgradeRepository } from '../infrastructure/prisma/prisma-fleet-upgrade.repository';
import { PrismaBreakerRepository } from '../infrastructure/prisma/prisma-breaker.repository';
import { PrismaFreezeBook } from '../infrastructure/prisma/prisma-freeze-book';
import { PrismaIdempotencyStore } from '../infrastructure/prisma/prisma-idempotency-store';
import { PrismaInstallationStore } from '../infrastructure/prisma/prisma-installation-store';
import { PrismaMachineClassRepository } from '../infrastructure/prisma/prisma-machine-class.repository';
import { PrismaMachineRepository } from '../infrastructure/prisma/prisma-machine.repository';
import { PrismaManagedCatalogue } from '../infrastructure/prisma/prisma-managed-catalogue';
import { PrismaOperationRepository } from '../infrastructure/prisma/prisma-operation.repository';
import { PrismaQuotaBook } from '../infrastructure/prisma/prisma-quota-book';
import { PrismaReleaseBook } from '../infrastructure/prisma/prisma-release-book';
import { PrismaReleaseRepository } from '../infrastructure/prisma/prisma-release.repository';
import { PrismaRoleBindingRepository } from '../infrastructure/prisma/prisma-role-binding.repository';
import { PrismaSignInDirectory } from '../infrastructure/prisma/prisma-sign-in-directory';
import { PrismaStuckDirectory } from '../infrastructure/prisma/prisma-stuck-directory';
import { PrismaSupportSessionRepository } from '../infrastructure/prisma/prisma-support-session.repository';
import { PrismaTenantDirectory } from '../infrastructure/prisma/prisma-tenant-directory';
import { PrismaTenantProviderRepository } from '../infrastructure/prisma/prisma-tenant-provider.repository';
import { PrismaTokenDirectory } from '../infrastructure/prisma/prisma-token-directory';
import { PrismaTokenRepository } from '../infrastructure/prisma/prisma-token.repository';
import { PrismaVersionPolicyRepository } from '../infrastructure/prisma/prisma-version-policy.repository';
import { PrismaSecretKeyUse } from '../infrastructure/secrets/prisma-secret-key-use';
import { SessionCookie } from '../modules/access/session-cookie';
import { TokenDirectory } from '../modules/access/token-directory';
import { AuditTrail } from '../modules/audit/audit-trail';
import { BackupBucketRepository } from '../modules/backups/backup-bucket.repository';
import { BackupBuckets } from '../modules/backups/backup-buckets';
import { BackupContents } from '../modules/backups/backup-contents';
import { BackupRepository } from '../modules/backups/backup.repository';
import { BrowserSessionRepository } from '../modules/browser-sessions/browser-session.repository';
import { ClusterRevisionRepository } from '../modules/clusters/cluster-revision.repository';
import { ClusterRepository } from '../modules/clusters/cluster.repository';
import { DomainTemplateCompiler } from '../modules/clusters/domain-template-compiler';
import { ExtensionCatalogue } from '../modules/clusters/ports/extension-catalogue';
import { KubeconfigIssuer } from '../modules/clusters/ports/kubeconfig-issuer';
import { ManagedCatalogue } from '../modules/clusters/ports/managed-catalogue';
import { TemplateCompiler } from '../modules/clusters/ports/template-compiler';
import { EventRepository } from '../modules/events/event.repository';
import { TimelineRepository } from '../modules/events/timeline.repository';
import { FleetDirectory } from '../modules/fleet/fleet-directory';
import { FleetUpgradeBook } from '../modules/fleet-upgrades/fleet-upgrade-book';
import { FleetUpgradeRepository } from '../modules/fleet-upgrades/fleet-upgrade.repository';
import { BreakerRepository } from '../modules/remediation/breaker.repository';
import { FreezeBook } from '../modules/freeze/freeze-book';
import { IdempotencyStore } from '../modules/idempotency/idempotency-store';
import { PublicUrl } from '../modules/identity/admit-redirect';
import { IdentityProviders } from '../modules/identity/identity-providers';
import { RoleBindingRepository } from '../modules/identity/role-binding.repository';
import { SignInDirectory } from '../modules/identity/sign-in-directory';
import { PlatformBackups, SecretKeyUse } from '../modules/installation/installation-state';
import { MachineClassRepository, MachineRepository } from '../modules/machines/machine.repository';
import { OperationRepository } from '../modules/operations/operation.repository';
import { TenantProviderRepository } from '../modules/providers/tenant-provider.repository';
import { QuotaBook } from '../modules/quota/quota-book';
import { ReleaseBook } from '../modules/releases/release-book';
import { ReleaseRepository } from '../modules/releases/release.repository';
import { VersionPolicyRepository } from '../modules/releases/version-policy.repository';
import { VersionRules } from '../modules/releases/version-rules';
import { StuckDirectory } from '../modules/stuck/stuck-directory';
import { SupportSessionRepository } from '../modules/support/support-session.repository';
import { InstallationStore } from '../modules/tenancy/commands/bootstrap-installation/installation-store';
import { TenantDirectory } from '../modules/tenancy/tenant-directory';
import { TokenRepository } from '../modules/tenancy/token.repository';
import { ChangeFeed, ChangeSignal } from '../modules/watch/change-feed';
import { Config } from '../platform/config/config';
import { DerivedKeys } from '../platform/http/derived-keys';
import { PageTokens } from '../platform/http/paging';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { ClusterSecrets } from '../reconcile/ports/cluster-secrets';
import { SecretStore } from '../reconcile/ports/secret-store';
import {
  ArchivedPlatformBackups,
  makeBackupContents,
  makePlatformArchive,
  makeTenantBuckets,
} from './backup-parts';
import { secretKeys } from './secret-keys';

/** In the caller's tenant transaction. */
const inTenant: Provider[] = [
  { provide: ClusterRepository, useClass: PrismaClusterRepository },
  { provide: ClusterRevisionRepository, useClass: PrismaClusterRevisionRepository },
  { provide: OperationRepository, useClass: PrismaOperationRepository },
  { provide: BackupRepository, useClass: PrismaBackupRepository },
  { provide: BackupBucketRepository, useClass: PrismaBackupBucketRepository },
  { provide: QuotaBook, useClass: PrismaQuotaBook },
  { provide: AuditTrail, useClass: PrismaAuditTrail },
  { provide: EventRepository, useClass: PrismaEventRepository },
  { provide: TimelineRepository, useClass: PrismaTimelineRepository },
  { provide: MachineRepository, useClass: PrismaMachineRepository },
  { provide: MachineClassRepository, useClass: PrismaMachineClassRepository },
  { provide: TenantProviderRepository, useClass: PrismaTenantProviderRepository },
  { provide: TokenRepository, useClass: PrismaTokenRepository },
  { provide: BrowserSessionRepository, useClass: PrismaBrowserSessionRepository },
  { provide: RoleBindingRepository, useClass: PrismaRoleBindingRepository },
  { provide: SupportSessionRepository, useClass: PrismaSupportSessionRepository },
  { provide: FleetUpgradeRepository, useClass: PrismaFleetUpgradeRepository },
  { provide: ReleaseRepository, useClass: PrismaReleaseRepository },
  { provide: VersionPolicyRepository, useClass: PrismaVersionPolicyRepository },
  { provide: IdempotencyStore, useClass: PrismaIdempotencyStore },
];

const system = <T>(provide: Abstract<T>, make: (prisma: SystemPrisma) => T): Provider => ({
  provide,
  inject: [SystemPrisma],
  useFactory: make,
});

/** Across tenants; each port says why. */
const acrossTenants: Provider[] = [
  system(TenantDirectory, (prisma) => new PrismaTenantDirectory(prisma)),
  system(BreakerRepository, (prisma) => new PrismaBreakerRepository(prisma)),
  system(FreezeBook, (prisma) => new PrismaFreezeBook(prisma)),
  system(FleetDirectory, (prisma) => new PrismaFleetDirectory(prisma)),
  system(FleetUpgradeBook, (prisma) => new PrismaFleetUpgradeBook(prisma)),
  system(StuckDirectory, (prisma) => new PrismaStuckDirectory(prisma)),
  system(SignInDirectory, (prisma) => new PrismaSignInDirectory(prisma)),
  system(TokenDirectory, (prisma) => new PrismaTokenDirectory(prisma)),
  system(ManagedCatalogue, (prisma) => new PrismaManagedCatalogue(prisma)),
  system(ReleaseBook, (prisma) => new PrismaReleaseBook(prisma)),
  system(InstallationStore, (prisma) => new PrismaInstallationStore(prisma)),
];

const watch: Provider[] = [
  { provide: ChangeFeed, useClass: PrismaChangeFeed },
  {
    provide: PgChangeSignal,
    inject: [Config],
    useFactory: ({ values }: Config) => new PgChangeSignal(values.DATABASE_URL),
  },
  { provide: ChangeSignal, useExisting: PgChangeSignal },
];

const door: Provider[] = [
  {
    provide: DerivedKeys,
    inject: [Config],
    useFactory: ({ values }: Config) => new DerivedKeys(values.SECRETS_KEY),
  },
  { provide: PageTokens, inject: [DerivedKeys], useFactory: (keys: DerivedKeys) => new PageTokens(keys) },
  {
    provide: PublicUrl,
    inject: [Config],
    useFactory: ({ values }: Config) => new PublicUrl(values.PUBLIC_URL),
  },
  {
    provide: SessionCookie,
    inject: [Config],
    useFactory: ({ values }: Config) => new SessionCookie(values.PUBLIC_URL),
  },
  {
    provide: IdentityProviders,
    inject: [Config],
    useFactory: ({ values }: Config) =>
      new OidcIdentityProviders(
        values.OIDC_ISSUERS,
        new URL('/api/v1/auth/callback', values.PUBLIC_URL).href,
      ),
  },
  {
    provide: BackupContents,
    inject: [Config, BackupBuckets, SecretStore],
    useFactory: ({ values }: Config, buckets: TenantBuckets, secrets: SecretStore) =>
      makeBackupContents(values, buckets, secrets),
  },
  {
    provide: BackupBuckets,
    inject: [Config, SystemPrisma, SecretStore],
    useFactory: ({ values }: Config, prisma: SystemPrisma, secrets: SecretStore) =>
      makeTenantBuckets(values, prisma, secrets),
  },
  {
    provide: SecretKeyUse,
    inject: [SystemPrisma, Config],
    useFactory: (prisma: SystemPrisma, { values }: Config) =>
      new PrismaSecretKeyUse(prisma, secretKeys(values).current.id),
  },
  {
    provide: PlatformBackups,
    inject: [Config],
    useFactory: ({ values }: Config) => new ArchivedPlatformBackups(makePlatformArchive(values)),
  },
  VersionRules,
  { provide: TemplateCompiler, useClass: DomainTemplateCompiler },
  {
    provide: ExtensionCatalogue,
    inject: [Config],
    useFactory: ({ values: { IMAGE_FACTORY_URL: url } }: Config) =>
      new HttpExtensionCatalogue(url === undefined ? undefined : { url }),
  },
  {
    provide: KubeconfigIssuer,
    inject: [ClusterSecrets, Config],
    useFactory: (secrets: ClusterSecrets, { values }: Config) =>
      new BundleKubeconfigIssuer({
        secrets,
        gatewayAddress: values.KUBE_GATEWAY_ADDRESS,
        now: () => new Date(),
      }),
  },
];

const all = [...inTenant, ...acrossTenants, ...watch, ...door];

@Global()
@Module({ providers: all, exports: all })
export class ApiPortsModule implements OnModuleInit {
  constructor(
    @Inject(Lifecycle) private readonly lifecycle: Lifecycle,
    @Inject(PgChangeSignal) private readonly signal: PgChangeSignal,
  ) {}

  onModuleInit(): void {
    const { signal } = this;
    this.lifecycle.register({
      name: 'watch signal',
      stage: 'gateways',
      start: () => signal.start(),
      stop: () => signal.stop(),
    });
  }
}
