/** Reads what the rules in src/domain/usage decide by, for one cluster or for all. Standbys have no usage. */
import { STANDBY_TENANT_ID } from '../../../domain/standbys/standby';
import type { ControlPlaneUsage } from '../../../domain/usage/control-plane-usage';
import type { WorkerUsage } from '../../../domain/usage/worker-usage';
import { Prisma } from '../../../generated/prisma/client';

export interface ClusterUsage extends ControlPlaneUsage {
  readonly owner: { readonly tenantId: string; readonly clusterId: string; readonly clusterName: string };
  readonly workers: readonly (WorkerUsage & { readonly machineId: string })[];
}

/** The clusters that exist, and those that are gone but still have an open period. */
const CLUSTERS = Prisma.sql`
  SELECT tenant_id, id, name FROM clusters
  UNION SELECT tenant_id, cluster_id, cluster_name FROM usage_periods WHERE ended_at IS NULL
  UNION SELECT tenant_id, cluster_id, cluster_name FROM worker_usage_periods WHERE ended_at IS NULL`;

const latestPeriod = (billedAs: string, from: string): Prisma.Sql =>
  Prisma.raw(`(
    SELECT json_build_object('billedAs', ${billedAs}, 'startedAt', started_at, 'endedAt', ended_at) FROM ${from}
    ORDER BY ended_at IS NULL DESC, started_at DESC LIMIT 1)`);

const MACHINES = Prisma.sql`ARRAY(
  SELECT json_build_object('shape', r.spec -> 'shape', 'wantedShape', rs.shape, 'requestedAt', r.created_at)
  FROM machine_requests r JOIN machine_request_sets rs ON rs.id = r.request_set_id
  WHERE r.cluster_id = k.id AND rs.machine_set_id = s.id AND r.phase = 'Provisioned' AND r.abandoned_at IS NULL)`;

/** Only the audit log has the end of a pause. The search goes back no further than to the deletion's request. */
const RESUMED_AT = Prisma.sql`(
  SELECT at FROM audit_events
  WHERE tenant_id = k.tenant_id AND deletion.requested_at IS NOT NULL AND at <= coalesce(deletion.finished_at, now())
    AND (at < deletion.requested_at
         OR (object = 'cluster/' || k.name AND action IN ('cluster.resume', 'cluster.terminate') AND outcome = 'allowed'))
  ORDER BY seq DESC LIMIT 1)`;

const WORKERS = Prisma.sql`ARRAY(
  SELECT json_build_object(
    'machineId', w.id, 'offeredClass', r.offered_class, 'state', m.state,
    'latest', ${latestPeriod('class_name', 'worker_usage_periods WHERE machine_id = w.id')},
    'changedAt', jsonb_path_query_first(m.conditions, '$[*] ? (@.type == "Exists").lastTransitionTime'))
  FROM (SELECT id FROM machine_requests WHERE cluster_id = k.id AND offered_class IS NOT NULL
        UNION SELECT machine_id FROM worker_usage_periods WHERE cluster_id = k.id AND ended_at IS NULL) w
    LEFT JOIN machine_requests r ON r.id = w.id
    LEFT JOIN cluster_machines m ON m.tenant_id = k.tenant_id AND m.id = w.id
  WHERE m.role = 'worker'
     OR EXISTS (SELECT FROM worker_usage_periods WHERE machine_id = w.id AND ended_at IS NULL))`;

export function readUsage(
  database: Pick<Prisma.TransactionClient, '$queryRaw'>,
  clusterId?: string,
): Promise<{ readonly usage: ClusterUsage; readonly now: Date }[]> {
  return database.$queryRaw`
    SELECT clock_timestamp() AS now, json_build_object(
      'owner', json_build_object('tenantId', k.tenant_id, 'clusterId', k.id, 'clusterName', k.name),
      'latest', ${latestPeriod('tier', 'usage_periods WHERE cluster_id = k.id')},
      'isGone', c.id IS NULL, 'bootstrappedAt', c.bootstrapped_at, 'pause', c.pause,
      'deleteRequestedAt', deletion.requested_at, 'resumedAt', ${RESUMED_AT},
      'size', jsonb_path_query_first(c.spec, '$.controlPlane.source ? (@.kind == "managed").size'),
      'replicas', s.replicas,
      'sizedAt', CASE WHEN c.observed_generation = c.generation THEN jsonb_path_query_first(
        c.conditions, '$[*] ? (@.type == "ControlPlaneSized" && @.status == "True").lastTransitionTime') END,
      'formerSizes', coalesce(s.former_sizes, '[]'), 'machines', ${MACHINES}, 'workers', ${WORKERS}) AS usage
    FROM (${CLUSTERS}) k
      LEFT JOIN clusters c ON c.id = k.id
      LEFT JOIN machine_sets s ON s.cluster_id = k.id AND s.source_kind = 'managed',
      LATERAL (SELECT coalesce(c.delete_requested_at, min(created_at)) AS requested_at, max(finished_at) AS finished_at
               FROM operations WHERE c.id IS NULL AND tenant_id = k.tenant_id AND cluster_id = k.id AND kind = 'delete') deletion
    WHERE k.tenant_id <> ${STANDBY_TENANT_ID}::uuid
      ${clusterId === undefined ? Prisma.empty : Prisma.sql`AND k.id = ${clusterId}::uuid LIMIT 1`}`;
}

/**
 * Only the outbox has the time at which a worker was removed. The search has no index, so as a part of `readUsage` its
 * estimated cost would make PostgreSQL compile that query for each call.
 */
export async function readRemovalTime(
  tx: Prisma.TransactionClient,
  machineId: string,
): Promise<string | null> {
  const where = { objectId: machineId, kind: 'ClusterMachine', change: 'deleted' };
  const removal = await tx.outbox.findFirst({ where, orderBy: { id: 'desc' } });
  return removal?.createdAt.toISOString() ?? null;
}
