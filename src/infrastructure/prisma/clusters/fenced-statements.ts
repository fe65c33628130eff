/** The most frequent reconcile writes. Each is one SQL statement that also checks the lease, without a transaction. */
import { Prisma } from '../../../generated/prisma/client';
import { newId } from '../../../platform/ids';
import type { SeenFacts, StatusWrite } from '../../../reconcile/cluster/cluster-state.repository';
import { FencedOut, type Lease } from '../../../reconcile/runtime/lease';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { columnOf } from '../../../database/statements/json-columns';
import { eventWrites } from '../../../database/statements/write-cluster-state';
import { INSERT_OUTBOX } from '../../../database/statements/write-outbox';
import type { EventDraft } from '../../../domain/shared/event-draft';

type Database = Pick<SystemPrisma, '$queryRaw'>;

/** Locks the reconcile lease's row (see reconcile-fenced-writes.ts). Writes join this query, so they run after the lock. */
const held = ({ key, owner, fence }: Lease): Prisma.Sql => Prisma.sql`held AS MATERIALIZED (
  SELECT key FROM reconcile_keys WHERE key = ${key} AND owner = ${owner} AND fence = ${fence} FOR KEY SHARE
)`;

async function writeHeld(database: Database, lease: Lease, statement: Prisma.Sql): Promise<void> {
  const [row] = await database.$queryRaw<{ held: boolean }[]>(statement);
  if (row?.held !== true) {
    throw new FencedOut(lease);
  }
}

/** New column values by Prisma field name. Undefined leaves a column as it is, and null clears it. */
type Fields<Model> = { readonly [Field in keyof Model]?: unknown };
export type ClusterFields = Fields<Prisma.ClusterUpdateManyMutationInput>;
export type MachineFields = Fields<Prisma.MachineUpdateManyMutationInput>;
type RowChange = { readonly id: string } & (
  | { readonly cluster: ClusterFields }
  | { readonly machine: MachineFields }
);

/** Updates the leased cluster or one of its machines, and records the event. Skips a machine that has left the cluster. */
export function writeRowChange(
  database: Database,
  lease: Lease,
  change: RowChange,
  event?: EventDraft,
): Promise<void> {
  const [table, fields, where] =
    'cluster' in change
      ? [Prisma.sql`clusters`, change.cluster, Prisma.sql`id = ${change.id}::uuid`]
      : [
          Prisma.sql`machines`,
          change.machine,
          Prisma.sql`cluster_id = ${lease.id}::uuid AND id = ${change.id}::uuid`,
        ];
  const values = Object.fromEntries(
    Object.entries(fields).flatMap(([field, value]) =>
      value === undefined ? [] : [[columnOf(field), value]],
    ),
  );
  const columns = Prisma.raw(Object.keys(values).join(', '));
  return writeHeld(
    database,
    lease,
    Prisma.sql`
    WITH ${held(lease)},
    written AS (
      UPDATE ${table} SET (${columns}) = (
        SELECT ${columns} FROM jsonb_populate_record(NULL::${table}, ${JSON.stringify(values)}::jsonb)
      ) FROM held WHERE ${where}
    )
    ${event === undefined ? Prisma.empty : Prisma.sql`, ${eventWrites(lease, event, Prisma.sql`FROM held`)}`}
    SELECT EXISTS (SELECT FROM held) AS held`,
  );
}

/** Stores probe results. Machines are locked in ID order, as in inventory reports, to avoid deadlocks. */
export function writeMachineFacts(
  database: Database,
  lease: Lease,
  seen: readonly SeenFacts[],
): Promise<void> {
  return writeHeld(
    database,
    lease,
    Prisma.sql`
    WITH ${held(lease)},
    seen AS (
      SELECT seen.* FROM held, jsonb_to_recordset(${JSON.stringify(seen)}::jsonb)
        AS seen ("machineId" uuid, facts jsonb, history jsonb, at timestamptz)
    ),
    locked AS (
      SELECT m.tenant_id, m.id FROM machines m
      WHERE m.cluster_id = ${lease.id}::uuid AND m.id IN (SELECT "machineId" FROM seen)
      ORDER BY m.id FOR NO KEY UPDATE
    ),
    written AS (
      UPDATE machines m SET facts = seen.facts, history = seen.history, facts_at = seen.at
      FROM locked JOIN seen ON seen."machineId" = locked.id
      WHERE m.tenant_id = locked.tenant_id AND m.id = locked.id
    )
    SELECT EXISTS (SELECT FROM held) AS held`,
  );
}

/** Writes the cluster's status, tenant-visible machines, operations, events and outbox rows. */
export function writeClusterStatus(database: Database, lease: Lease, status: StatusWrite): Promise<void> {
  const events = status.events.map((event) => ({ id: newId(), ...event }));
  return writeHeld(
    database,
    lease,
    Prisma.sql`
    WITH ${held(lease)},
    given AS MATERIALIZED (SELECT ${JSON.stringify({ ...status, events })}::jsonb AS it FROM held),
    cluster AS (
      UPDATE clusters c
      SET state = it ->> 'state', observed_generation = (it -> 'observedGeneration')::int,
          observed_platform_config_id = it ->> 'observedPlatformConfigId',
          conditions = it -> 'conditions', explain = it -> 'explain', stuck = it -> 'stuck',
          verdict = it -> 'verdict', change_report = it -> 'changeReport', running_versions = it -> 'runningVersions',
          settled_changes = (it -> 'settledChanges')::int, reached_talos = it ->> 'reachedTalos',
          awaits_ready = CASE WHEN (it -> 'isFirstReady')::boolean THEN NULL ELSE awaits_ready END,
          proven_talos = it ->> 'provenTalos', updated_at = now(), version = version + 1
      FROM given WHERE c.id = ${lease.id}::uuid
      RETURNING c.tenant_id, c.id, it
    ),
    put AS (
      INSERT INTO cluster_machines AS old
        (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready, talos_version, kubernetes_version,
         message, conditions)
      SELECT m.id, c.tenant_id, c.id, m."setName", m.name, m.role, m.managed, m.state, m.ready, m."talosVersion",
             m."kubernetesVersion", m.message, m.conditions
      FROM cluster c, jsonb_to_recordset(it -> 'machines' -> 'put') AS m
        (id uuid, "setName" text, name text, role text, managed boolean, state text, ready boolean,
         "talosVersion" text, "kubernetesVersion" text, message text, conditions jsonb)
      ON CONFLICT (tenant_id, id) DO UPDATE
      SET set_name = excluded.set_name, name = excluded.name, role = excluded.role, managed = excluded.managed,
          state = excluded.state, ready = excluded.ready, talos_version = excluded.talos_version,
          kubernetes_version = excluded.kubernetes_version,
          message = excluded.message, conditions = excluded.conditions, updated_at = now(), version = old.version + 1
      RETURNING id, version
    ),
    removed AS (
      DELETE FROM cluster_machines m USING cluster c
      WHERE m.tenant_id = c.tenant_id
        AND m.id IN (SELECT jsonb_array_elements_text(it -> 'machines' -> 'remove')::uuid)
      RETURNING m.id
    ),
    operation AS (
      UPDATE operations o
      SET state = given.state, message = given.message, steps = given.steps, error = coalesce(given.error, o.error),
          updated_at = now(), version = o.version + 1,
          finished_at = CASE WHEN given.state IN ('Succeeded', 'Failed', 'Superseded') THEN now() ELSE o.finished_at END
      FROM cluster c, jsonb_to_recordset(it -> 'operations') AS given
        (id uuid, state text, message text, steps jsonb, error jsonb)
      -- One that ended since the pass looked (a newer template, a refusal) does not begin again.
      WHERE o.id = given.id AND o.state IN ('Pending', 'Running')
      RETURNING o.id
    ),
    event AS (
      INSERT INTO events AS old (id, tenant_id, cluster_id, type, reason, message)
      SELECT e.id, c.tenant_id, c.id, e.type, e.reason, e.message
      FROM cluster c, jsonb_to_recordset(it -> 'events') AS e (id uuid, type text, reason text, message text)
      ON CONFLICT (tenant_id, cluster_id, type, reason, message) DO UPDATE SET count = old.count + 1, last_at = now()
      RETURNING id, count
    ),
    told AS (
      ${INSERT_OUTBOX}
      SELECT c.tenant_id, news.*, NULL FROM cluster c, (
        SELECT 'Cluster', id, 'updated' FROM cluster
        UNION ALL SELECT 'ClusterMachine', id, CASE version WHEN 1 THEN 'created' ELSE 'updated' END FROM put
        UNION ALL SELECT 'ClusterMachine', id, 'deleted' FROM removed
        UNION ALL SELECT 'Operation', id, 'updated' FROM operation
        UNION ALL SELECT 'Event', id, CASE count WHEN 1 THEN 'created' ELSE 'updated' END FROM event
      ) AS news
    )
    SELECT EXISTS (SELECT FROM held) AS held`,
  );
}
