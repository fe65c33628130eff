/** The worker's jobs for Kubernetes audit events: delivery to tenants' buckets, and the limits of the buffer. */
import { Module } from '@nestjs/common';
import { PeriodicJobs } from '../infrastructure/bullmq/periodic-jobs';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { AuditBatchRepository } from '../modules/logs/audit-batch.repository';
import { AuditDelivery } from '../modules/logs/audit-delivery';
import { Config } from '../platform/config/config';
import { Metrics } from '../platform/metrics/metrics';
import { SecretRepository } from '../reconcile/ports/secret.repository';
import { reasonOf } from '../reconcile/runtime/reason-of';
import { ReconcileLog } from '../reconcile/runtime/reconcile-metrics';
import { makeTenantBuckets } from './backup-parts';
import { JobsModule } from './jobs.module';

@Module({ imports: [JobsModule] })
export class AuditWorkerModule {
  constructor(
    { values }: Config,
    prisma: SystemPrisma,
    secrets: SecretRepository,
    jobs: PeriodicJobs,
    metrics: Metrics,
    log: ReconcileLog,
  ) {
    const batches = new AuditBatchRepository(prisma);
    const delivery = new AuditDelivery(batches, makeTenantBuckets(values, prisma, secrets), (error) =>
      log.warn({ error: reasonOf(error) }, 'cannot deliver Kubernetes audit events'),
    );
    const dropped = metrics.counter(
      'kubernetes_audit_dropped_total',
      "Kubernetes audit events that were dropped before they reached a tenant's bucket.",
      [],
    );
    jobs.register('auditDelivery', () => delivery.poll());
    jobs.register('auditCleanup', async () => dropped.inc(await batches.prune()));
  }
}
