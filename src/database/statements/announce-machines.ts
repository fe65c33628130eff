import type { Prisma } from '../../generated/prisma/client';
import { INSERT_OUTBOX } from './write-outbox';

/**
 * Announces a change of the machines `m` that the SQL condition `which` selects. Notifies watchers, and reconciles each
 * machine's cluster or, for a free machine, the clusters that list it or select its labels.
 */
export async function announceMachines(
  client: Pick<Prisma.TransactionClient, '$executeRaw'>,
  which: Prisma.Sql,
): Promise<void> {
  await client.$executeRaw`
    ${INSERT_OUTBOX}
    SELECT DISTINCT m.tenant_id, 'Machine', m.id, 'updated', 'cluster:' || coalesce(m.cluster_id, s.cluster_id)
    FROM machines m
    LEFT JOIN machine_sets s ON m.cluster_id IS NULL AND s.tenant_id = m.tenant_id AND (
      s.source -> 'machineIds' ? m.id::text OR s.source ->> 'className' IN (
        SELECT name FROM machine_classes k WHERE k.tenant_id = m.tenant_id AND m.labels @> k.selector))
    WHERE ${which}`;
}
