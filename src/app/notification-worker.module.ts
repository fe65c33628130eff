/** The worker's jobs for notifications: alerts about providers, tokens and keys, delivery to webhooks, and the limits of their logs. */
import { Module } from '@nestjs/common';
import { PeriodicJobs } from '../infrastructure/bullmq/periodic-jobs';
import { GuardedWebhookNetworks } from '../infrastructure/notifications/guarded-webhook-networks';
import { HttpWebhookSender } from '../infrastructure/notifications/http-webhook-sender';
import { StoredWebhookSecrets } from '../infrastructure/notifications/stored-webhook-secrets';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { NotificationRepository } from '../modules/notifications/notification.repository';
import { queueNotifications } from '../modules/notifications/queue-notifications';
import { SharedKeyRepository } from '../modules/notifications/shared-key.repository';
import { ClusterSecrets } from '../reconcile/ports/cluster-secrets';
import { TokenWarningRepository } from '../modules/notifications/token-warning.repository';
import { WebhookDeliveries } from '../modules/notifications/webhook-deliveries';
import { Config } from '../platform/config/config';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { Metrics } from '../platform/metrics/metrics';
import { SecretRepository } from '../reconcile/ports/secret.repository';
import { reasonOf } from '../reconcile/runtime/reason-of';
import { ReconcileLog } from '../reconcile/runtime/reconcile-metrics';
import { CapacityRepository } from '../modules/capacity/capacity.repository';
import { ProviderAlertRepository } from '../modules/capacity/provider-alert.repository';
import { ProviderMonitor } from '../modules/capacity/provider-monitor';
import { SizeRepository } from '../modules/sizes/size.repository';
import { outboundProxy } from '../platform/network/proxy/http-proxy';
import { JobsModule } from './jobs.module';

@Module({ imports: [JobsModule] })
export class NotificationWorkerModule {
  constructor(
    { values }: Config,
    prisma: SystemPrisma,
    secrets: SecretRepository,
    clusterSecrets: ClusterSecrets,
    jobs: PeriodicJobs,
    lifecycle: Lifecycle,
    metrics: Metrics,
    log: ReconcileLog,
  ) {
    const repository = new NotificationRepository(prisma);
    const outcomes = metrics.counter(
      'webhook_deliveries_total',
      'Webhook deliveries by outcome: delivered, retrying, failed or dropped.',
      ['outcome'],
    );
    const onError = (error: unknown): void =>
      log.warn({ error: reasonOf(error) }, 'cannot deliver notifications');
    const onDropped = (count: number): void => outcomes.inc({ outcome: 'dropped' }, count);
    const deliveries = new WebhookDeliveries({
      repository,
      secrets: new StoredWebhookSecrets(secrets),
      sender: new HttpWebhookSender(
        new GuardedWebhookNetworks(values.TENANT_BUCKET_NETWORKS, outboundProxy(values)),
      ),
      onAttempt: (outcome) => outcomes.inc({ outcome }),
      onDropped,
      onError,
    });
    jobs.register('notifications', async () => {
      await queueNotifications(repository).catch(onError);
      await deliveries.startDue();
    });
    jobs.register('notificationCleanup', async () => onDropped(await repository.prune()));
    const tokens = new TokenWarningRepository(prisma);
    jobs.register('tokenWarnings', () => tokens.warn(new Date()));
    const sharedKeys = new SharedKeyRepository(prisma, clusterSecrets, (error) =>
      log.warn({ error: reasonOf(error) }, "cannot compare the signing keys of a tenant's clusters"),
    );
    jobs.register('sharedKeys', () => sharedKeys.warn());
    const monitor = new ProviderMonitor(
      new CapacityRepository(prisma),
      new SizeRepository(prisma),
      new ProviderAlertRepository(prisma),
    );
    jobs.register('providerAlerts', () => monitor.poll(new Date()));
    lifecycle.register({ name: 'webhook deliveries', stage: 'workers', stop: () => deliveries.stop() });
  }
}
