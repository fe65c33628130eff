/** Updates `clusters.backup`, the planner's summary of backups. Each writer changes only its own keys. */
import { Prisma } from '../../../generated/prisma/client';

type Tx = Prisma.TransactionClient;

/** Matches rows of `etcd_backups` that can be restored. */
export const GOOD_BACKUP = Prisma.sql`retired_at IS NULL AND verified_at IS NOT NULL AND broken IS NULL`;

export async function mergeBackupStatus(tx: Tx, clusterId: string, standing: object): Promise<void> {
  await tx.$executeRaw`
    UPDATE clusters SET backup = coalesce(backup, '{}') || ${JSON.stringify(standing)}::jsonb
    WHERE id = ${clusterId}::uuid`;
}

/** Recomputes a cluster's newest restorable backup after one is marked broken or readable again. */
export async function recountNewest(tx: Tx, clusterId: string): Promise<void> {
  await tx.$executeRaw`
    UPDATE clusters SET backup = (coalesce(backup, '{}') - 'newest') || coalesce((
      SELECT jsonb_build_object('newest', jsonb_build_object('id', id, 'takenAt', taken_at)) FROM etcd_backups
      WHERE cluster_id = ${clusterId}::uuid AND ${GOOD_BACKUP} ORDER BY taken_at DESC LIMIT 1), '{}')
    WHERE id = ${clusterId}::uuid`;
}
