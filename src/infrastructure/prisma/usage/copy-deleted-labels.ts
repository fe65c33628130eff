import type { SystemPrisma } from '../../../database/prisma/prisma-clients';

/** Releases up to 0.8.0 keep a deleted cluster's labels only with its backups, which expire. It is safe to repeat. */
export async function copyDeletedLabels(prisma: SystemPrisma): Promise<void> {
  await prisma.$executeRaw`
    INSERT INTO deleted_cluster_labels (cluster_id, tenant_id, labels)
    SELECT cluster_id, tenant_id, deleted_cluster #> '{spec,labels}' FROM backup_schedules s
    WHERE jsonb_typeof(deleted_cluster #> '{spec,labels}') = 'object'
      AND NOT EXISTS (SELECT FROM deleted_cluster_labels kept WHERE kept.cluster_id = s.cluster_id)
    ON CONFLICT DO NOTHING`;
}
