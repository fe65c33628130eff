/** Binds the ports of the API's modules to their adapters. */
import { Global, Module, type Provider } from '@nestjs/common';
import { CqrsModule } from '@nestjs/cqrs';
import { TenantBuckets } from '../infrastructure/prisma/backups/tenant-buckets';
import { BullmqQueueReader } from '../infrastructure/bullmq/bullmq-queue-reader';
import { HttpBootImages } from '../infrastructure/image-factory/http-boot-images';
import { HttpExtensionCatalogue } from '../infrastructure/image-factory/http-extension-catalogue';
import { BundleKubeconfigIssuer } from '../infrastructure/kubernetes/bundle-kubeconfig-issuer';
import { RestCheckApis } from '../infrastructure/kubernetes/checks/rest-check-api';
import { ControlPlaneCredentials } from '../infrastructure/monitoring/control-plane-credentials';
import { MachineScraper } from '../infrastructure/monitoring/machine-scraper';
import { GuardedWebhookNetworks } from '../infrastructure/notifications/guarded-webhook-networks';
import { StoredWebhookSecrets } from '../infrastructure/notifications/stored-webhook-secrets';
import { StoredAccessCa } from '../infrastructure/pki/stored-access-ca';
import { PrismaAuditTrail } from '../infrastructure/prisma/audit/prisma-audit-trail';
import { PrismaClusterInspector } from '../infrastructure/prisma/clusters/prisma-cluster-inspector';
import { PgChangeSignal } from '../infrastructure/prisma/events/pg-change-signal';
import { PrismaChangeFeed } from '../infrastructure/prisma/events/prisma-change-feed';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { BundleAuditTokens } from '../infrastructure/secrets/bundle-audit-tokens';
import { PrismaSecretKeyUse } from '../infrastructure/prisma/secrets/prisma-secret-key-use';
import { StoredPlatformConfigs } from '../infrastructure/prisma/secrets/stored-platform-configs';
import { TalosComponentLogs } from '../infrastructure/talos/talos-component-logs';
import { ThreadedTemplateRunner } from '../infrastructure/templates/threaded-template-runner';
import { AuditTrail } from '../modules/audit/audit-trail';
import { BackupBuckets } from '../modules/backups/backup-buckets';
import { BackupContents } from '../modules/backups/backup-contents';
import { CheckApis } from '../modules/checks/check-api';
import { ClusterInspector } from '../modules/clusters/ports/cluster-inspector';
import { RestClusterVolumes } from '../infrastructure/kubernetes/volumes/rest-cluster-volumes';
import { RestTokenSecrets } from '../infrastructure/kubernetes/rest-token-secrets';
import { TokenSecrets } from '../modules/clusters/ports/token-secrets';
import { ClusterVolumes } from '../modules/clusters/ports/cluster-volumes';
import { KubeconfigIssuer } from '../modules/clusters/ports/kubeconfig-issuer';
import { IdentityProviders } from '../modules/access/identity-providers';
import { WorkloadIssuers } from '../modules/access/workload-issuers';
import { PlatformBackups, QueueReader, SecretKeyUse } from '../modules/installation/installation-state';
import { BootImages } from '../modules/join-tokens/boot-images';
import { AuditTokens } from '../modules/logs/audit-tokens';
import { ComponentLogs } from '../modules/logs/component-logs';
import { ControlPlaneScraper } from '../modules/monitoring/control-planes';
import { WebhookNetworks } from '../modules/notifications/webhook-networks';
import { WebhookSecrets } from '../modules/notifications/webhook-secrets';
import { ExtensionCatalogue } from '../modules/templates/ports/extension-catalogue';
import { TemplateRunner } from '../modules/templates/ports/template-runner';
import { ChangeFeed, ChangeSignal } from '../modules/watch/change-feed';
import { Config, sessionUrls } from '../platform/config/config';
import { DerivedKeys } from '../platform/http/derived-keys';
import { PageTokens } from '../platform/http/paging';
import { provide } from '../platform/provide';
import { ClusterSecrets } from '../reconcile/ports/cluster-secrets';
import { SecretRepository } from '../reconcile/ports/secret.repository';
import {
  ArchivedPlatformBackups,
  makeBackupContents,
  makePlatformArchive,
  makeTenantBuckets,
} from './backup-parts';
import { identityProvidersOf, workloadIssuersOf } from './identity-providers';
import { imageFactoryOptions } from './image-factory-options';
import { UNCHECKED_CREDENTIALS } from './compared-credentials';
import { reconcileSettings } from './reconcile-settings';
import { secretKeys } from './secret-keys';

const providers: Provider[] = [
  { provide: AuditTrail, useClass: PrismaAuditTrail },
  { provide: ChangeFeed, useClass: PrismaChangeFeed },
  provide(PgChangeSignal, [Config], ({ values }) => new PgChangeSignal(sessionUrls(values).app)),
  { provide: ChangeSignal, useExisting: PgChangeSignal },
  provide(
    ClusterInspector,
    [SystemPrisma, Config, StoredPlatformConfigs],
    (prisma, { values }, configs) => new PrismaClusterInspector(prisma, reconcileSettings(values), configs),
  ),
  provide(
    ClusterVolumes,
    [SystemPrisma, ClusterSecrets],
    (prisma, secrets) => new RestClusterVolumes(prisma, secrets),
  ),
  provide(
    TokenSecrets,
    [SystemPrisma, ClusterSecrets],
    (prisma, secrets) => new RestTokenSecrets(prisma, secrets),
  ),
  provide(DerivedKeys, [Config], ({ values }) => new DerivedKeys(values.SECRETS_KEY)),
  provide(PageTokens, [DerivedKeys], (keys) => new PageTokens(keys)),
  provide(IdentityProviders, [Config], ({ values }) => identityProvidersOf(values)),
  provide(WorkloadIssuers, [Config], ({ values }) => workloadIssuersOf(values)),
  provide(TenantBuckets, [Config, SystemPrisma, SecretRepository], ({ values }, prisma, secrets) =>
    makeTenantBuckets(values, prisma, secrets),
  ),
  { provide: BackupBuckets, useExisting: TenantBuckets },
  provide(BackupContents, [Config, TenantBuckets, SecretRepository], ({ values }, buckets, secrets) =>
    makeBackupContents(values, buckets, secrets),
  ),
  provide(
    SecretKeyUse,
    [SystemPrisma, Config],
    (prisma, { values }) => new PrismaSecretKeyUse(prisma, secretKeys(values).current.id),
  ),
  provide(
    PlatformBackups,
    [Config],
    ({ values }) => new ArchivedPlatformBackups(makePlatformArchive(values)),
  ),
  provide(
    QueueReader,
    [Config],
    ({ values }) =>
      new BullmqQueueReader({
        queueUrl: values.QUEUE_URL,
        systemUrl: sessionUrls(values).system,
        poolSize: 1,
      }),
  ),
  provide(
    KubeconfigIssuer,
    [ClusterSecrets, SecretRepository, Config],
    (secrets, store, { values }) =>
      new BundleKubeconfigIssuer({
        secrets,
        accessCa: new StoredAccessCa(store, () => new Date()),
        gatewayAddress: values.KUBE_GATEWAY_ADDRESS,
        now: () => new Date(),
      }),
  ),
  provide(ControlPlaneCredentials, [ClusterSecrets], (secrets) => new ControlPlaneCredentials(secrets)),
  provide(ControlPlaneScraper, [ControlPlaneCredentials], (credentials) => new MachineScraper(credentials)),
  provide(CheckApis, [ControlPlaneCredentials], (credentials) => new RestCheckApis(credentials)),
  provide(ComponentLogs, [ControlPlaneCredentials], (credentials) => new TalosComponentLogs(credentials)),
  provide(AuditTokens, [ClusterSecrets], (secrets) => new BundleAuditTokens(secrets)),
  provide(BootImages, [Config], ({ values }) => new HttpBootImages(imageFactoryOptions(values))),
  provide(
    ExtensionCatalogue,
    [Config],
    ({ values }) => new HttpExtensionCatalogue(imageFactoryOptions(values)),
  ),
  UNCHECKED_CREDENTIALS,
  provide(TemplateRunner, [], () => new ThreadedTemplateRunner()),
  provide(
    WebhookNetworks,
    [Config],
    ({ values }) => new GuardedWebhookNetworks(values.TENANT_BUCKET_NETWORKS),
  ),
  provide(WebhookSecrets, [SecretRepository], (secrets) => new StoredWebhookSecrets(secrets)),
];

@Global()
@Module({ imports: [CqrsModule.forRoot()], providers, exports: providers })
export class ApiAdaptersModule {}
