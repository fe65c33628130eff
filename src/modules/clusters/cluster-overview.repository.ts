/** The API's most frequent cluster reads. They use SQL, because Prisma cannot select part of a JSON column. */
import { STALE } from '../../domain/planner/model/verdict';
import { Prisma } from '../../generated/prisma/client';
import type { ClusterFilter, ClusterOverview } from './cluster-rows';
import type { TenantReader } from '../../database/tenant-unit-of-work';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import { partOfName } from '../../database/prisma/part-of-name';
import { readRows } from '../../database/prisma/prisma-tenant-unit-of-work';
import { runsVersions } from '../../database/statements/runs-versions';
import { currentVerdict, VERDICT_STATUS } from '../../database/statements/verdict-status';
import { matchesLabels } from '../../database/statements/matches-labels';

const { sql } = Prisma;

/** Use jsonb_to_record, which decompresses a large cluster spec once. Each `spec ->` would decompress it again. */
const OVERVIEW = sql`
    SELECT id, name, managed, hidden_nodes AS "hiddenNodes", generation, observed_generation AS "observedGeneration",
           version, state, conditions, stuck, endpoint_host AS "endpointHost", delete_requested_at AS "deleteRequestedAt", pause,
           upgrade_hold AS "upgradeHold", kubernetes_span AS "kubernetesSpan", bootstrapped_at AS "bootstrappedAt", backup, restore,
           ca_rotation AS "caRotation", deletion_protection AS "deletionProtection", maintenance,
           reached_talos AS "reachedTalos", expires_at AS "expiresAt", expiry,
           ${currentVerdict()} AS verdict, running_versions AS "runningVersions",
           converted_at AS "convertedAt", created_at AS "createdAt", updated_at AS "updatedAt",
           (SELECT json_build_object('talosVersion', "talosVersion", 'kubernetesVersion', "kubernetesVersion",
                     'follows', coalesce(follows, '[]'), 'labels', labels,
                     'controlPlane', json_build_object('source', "controlPlane" -> 'source'),
                     'features', json_build_object('backupIntervalSeconds', features -> 'backupIntervalSeconds'),
                     'explicitBackupInterval', "explicitBackupInterval",
                     'workers', CASE WHEN jsonb_typeof(workers) <> 'array' THEN NULL
                                     ELSE ARRAY(SELECT json_build_object('name', w -> 'name', 'source', w -> 'source')
                                                FROM jsonb_array_elements(workers) w) END)
            FROM jsonb_to_record(spec) AS s("talosVersion" text, "kubernetesVersion" text, labels jsonb, "controlPlane" jsonb,
                                            features jsonb, workers jsonb, follows jsonb, "explicitBackupInterval" boolean)
           ) AS spec`;

/** Fetches each row as one JSON text, because Prisma would walk and copy every value of a JSON column. */
const AS_JSON = sql`SELECT (SELECT row_to_json(overview)::text FROM (${OVERVIEW}) overview) AS json FROM clusters`;

async function select(reader: TenantReader, clauses: Prisma.Sql): Promise<ClusterOverview[]> {
  const rows = await readRows<{ json: string }>(reader, sql`${AS_JSON} ${clauses}`);
  return rows.map(({ json }) => {
    const row = JSON.parse(json) as ClusterOverview;
    return {
      ...row,
      createdAt: new Date(row.createdAt),
      updatedAt: new Date(row.updatedAt),
      bootstrappedAt: row.bootstrappedAt && new Date(row.bootstrappedAt),
      expiresAt: row.expiresAt && new Date(row.expiresAt),
      deleteRequestedAt: row.deleteRequestedAt && new Date(row.deleteRequestedAt),
    };
  });
}

export async function findOverview(
  reader: TenantReader,
  by: { name: string } | { id: string },
): Promise<ClusterOverview | undefined> {
  const [row] = await select(
    reader,
    'id' in by ? sql`WHERE id = ${by.id}::uuid` : sql`WHERE name = ${by.name}`,
  );
  return row;
}

export async function findOverviews(
  reader: TenantReader,
  names: readonly string[],
): Promise<ReadonlyMap<string, ClusterOverview>> {
  const rows = await select(reader, sql`WHERE name = ANY(${names}::text[])`);
  return new Map(rows.map((row) => [row.name, row]));
}

export async function listOverviews(
  reader: TenantReader,
  { size, after }: PageRequest,
  input: ClusterFilter,
): Promise<Page<ClusterOverview>> {
  const { order = 'name', search, states, verdicts } = input;
  // Cluster IDs are time-ordered, so sorting by ID also sorts by creation time.
  const key = order.endsWith('name') ? 'name' : 'id';
  const column = Prisma.raw(key);
  const [follows, direction] = order.startsWith('-') ? [sql`<`, sql`DESC`] : [sql`>`, sql`ASC`];
  const filters = [
    runsVersions(
      {
        running: sql`running_versions`,
        talos: sql`spec -> 'talosVersion'`,
        kubernetes: sql`spec -> 'kubernetesVersion'`,
      },
      input,
    ),
    matchesLabels(sql`spec -> 'labels'`, input.labelSelector),
    after !== undefined && sql`${column} ${follows} ${after[0] ?? ''}`,
    search !== undefined && sql`name ILIKE ${`%${partOfName(search).contains}%`}`,
    states !== undefined &&
      sql`CASE WHEN delete_requested_at IS NULL THEN state ELSE 'Deleting' END = ANY(${states}::text[])`,
    verdicts !== undefined &&
      sql`(SELECT ${VERDICT_STATUS} FROM (SELECT ${currentVerdict()} AS verdict) shown) = ANY(${verdicts}::text[])`,
  ].filter((filter) => filter !== false);
  const rows = await select(
    reader,
    sql`WHERE ${Prisma.join(filters, ' AND ')} ORDER BY ${column} ${direction} LIMIT ${size + 1}`,
  );
  return cutPage(rows, size, (row) => [row[key]]);
}

/** The IDs of the clusters whose stored verdict no recent probe confirms. */
export async function findStaleVerdicts(reader: TenantReader): Promise<string[]> {
  const rows = await readRows<{ id: string }>(
    reader,
    sql`SELECT id::text FROM clusters WHERE (${currentVerdict()}) ->> 'reason' = ${STALE.reason}`,
  );
  return rows.map(({ id }) => id);
}
