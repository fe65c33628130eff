/** Reads every row that a reconcile needs in one statement: one round trip, and a consistent snapshot. */
import { Prisma } from '../../generated/prisma/client';
import type { SystemPrisma } from '../prisma/prisma-clients';
import { HANDSHAKE_LIMIT_MS } from '../../domain/link/link-state';

export interface ClusterRecords {
  readonly cluster: Omit<Prisma.ClusterGetPayload<object>, 'templateText' | 'writers'>;
  readonly sets: readonly Prisma.MachineSetGetPayload<object>[];
  readonly requestSets: readonly Prisma.MachineRequestSetGetPayload<object>[];
  readonly requests: readonly Prisma.MachineRequestGetPayload<object>[];
  readonly machines: readonly Prisma.MachineGetPayload<object>[];
  /** The tenant's machines that the template lists by ID, whichever cluster they are in. */
  readonly named: readonly Pick<Prisma.MachineGetPayload<object>, 'id' | 'clusterId' | 'requestId'>[];
  /** Free machines whose labels match the selector of a set's machine class, and that are not known to be disconnected. */
  readonly matching: readonly Pick<Prisma.MachineGetPayload<object>, 'id' | 'labels'>[];
  readonly operations: readonly Prisma.OperationGetPayload<object>[];
  readonly projections: readonly Prisma.ClusterMachineGetPayload<object>[];
  readonly patches: readonly Prisma.ConfigPatchGetPayload<object>[];
  readonly marks: readonly Prisma.MachineMarkGetPayload<object>[];
  /** The cluster's most recent machine replacements, oldest first. */
  readonly remediations: readonly Prisma.RemediationGetPayload<object>[];
  /** The providers that the cluster's machine sets name by alias or get machines from. */
  readonly providers: readonly Pick<
    Prisma.ProviderGetPayload<object>,
    'id' | 'alias' | 'moreAliases' | 'lastHeartbeatAt' | 'supportsPower' | 'loss'
  >[];
  /** The classes that its sets name. The tenant's own class hides an offered one of the same name. */
  readonly classes: readonly Prisma.MachineClassGetPayload<object>[];
  /** The sizes that the operator has added or edited. */
  readonly sizes: readonly Prisma.SizeTierGetPayload<object>[];
  readonly freezes: readonly Prisma.PlatformFreezeGetPayload<object>[];
  readonly breakers: readonly { readonly id: string }[];
  /** The Talos releases that an operator has withdrawn. */
  readonly withdrawals: readonly { readonly version: string }[];
  /** The backup that a worker is taking now, if any. */
  readonly runningBackups: readonly Pick<Prisma.BackupScheduleGetPayload<object>, 'startedAt'>[];
  /** The revision of the cluster's secrets; null until it has any. */
  readonly secretsRevision: number | null;
  /** How often the provider CA was replaced; null until it exists. */
  readonly providerCaRevision?: number | null;
  /** No journal record has that revision yet. */
  readonly secretsPending?: boolean;
  /** Whether a deleted cluster's discovery records were removed, according to the step journal. */
  readonly affiliatesCleaned: boolean;
}

/**
 * How many remediations are read: enough for all that are open or count toward a retry limit. It is an SQL literal, so
 * that one query plan serves every call.
 */
const REMEDIATIONS_KEPT = Prisma.sql`50`;

export async function readClusterRecords(
  prisma: Pick<SystemPrisma, '$queryRaw'>,
  clusterId: string,
): Promise<ClusterRecords | undefined> {
  // Filter by tenant where possible, because the tables' indexes start with that column.
  const [row] = await prisma.$queryRaw<{ records: Record<string, unknown> }[]>`
    WITH cluster AS MATERIALIZED (SELECT * FROM clusters WHERE id = ${clusterId}::uuid),
    sets AS MATERIALIZED (
      SELECT s.* FROM machine_sets s JOIN cluster c ON s.tenant_id = c.tenant_id AND s.cluster_id = c.id
    ),
    requests AS MATERIALIZED (SELECT * FROM machine_requests WHERE cluster_id = ${clusterId}::uuid AND abandoned_at IS NULL),
    request_sets AS MATERIALIZED (
      SELECT * FROM machine_request_sets WHERE machine_set_id IN (SELECT id FROM sets)
    )
    SELECT json_build_object(
      'cluster', to_jsonb(c) - 'template_text' - 'writers',
      'sets', (SELECT json_agg(s ORDER BY role, name) FROM sets s),
      'requestSets', (SELECT json_agg(r) FROM request_sets r),
      'requests', (SELECT json_agg(r ORDER BY id) FROM requests r),
      'machines', (SELECT json_agg(m ORDER BY id) FROM machines m WHERE cluster_id = c.id),
      'named', (
        SELECT json_agg(json_build_object('id', m.id, 'cluster_id', m.cluster_id, 'request_id', m.request_id))
        FROM machines m
        WHERE m.tenant_id = c.tenant_id AND m.gone_at IS NULL AND m.id IN (
          SELECT named::uuid FROM sets, jsonb_array_elements_text(sets.source -> 'machineIds') AS named
        )
      ),
      'matching', (
        SELECT json_agg(json_build_object('id', id, 'labels', labels)) FROM (
          SELECT DISTINCT m.id, m.labels
          FROM machine_classes k
          JOIN machines m ON m.tenant_id = k.tenant_id AND m.labels @> k.selector
          LEFT JOIN machine_links l ON l.address = m.link_address
          WHERE k.tenant_id = c.tenant_id AND k.selector IS NOT NULL AND k.name IN (SELECT source ->> 'className' FROM sets)
            AND m.cluster_id IS NULL AND m.request_id IS NULL AND m.gone_at IS NULL
            AND (l.id IS NULL OR l.identified AND l.seen_at > now() - ${HANDSHAKE_LIMIT_MS} * interval '1 millisecond')
        ) free
      ),
      'operations', (
        SELECT json_agg(o ORDER BY id) FROM operations o
        WHERE tenant_id = c.tenant_id AND cluster_id = c.id AND state IN ('Pending', 'Running')
      ),
      'projections', (
        SELECT json_agg(m ORDER BY id) FROM cluster_machines m WHERE tenant_id = c.tenant_id AND cluster_id = c.id
      ),
      'patches', (
        SELECT json_agg(p ORDER BY weight, id) FROM config_patches p
        WHERE cluster_id = c.id AND tenant_id IN (SELECT c.tenant_id UNION SELECT tenant_id FROM request_sets UNION SELECT tenant_id FROM requests)
      ),
      'marks', (SELECT json_agg(m) FROM machine_marks m WHERE cluster_id = c.id),
      'remediations', (
        SELECT json_agg(r ORDER BY started_at) FROM (
          SELECT * FROM remediations WHERE cluster_id = c.id ORDER BY started_at DESC LIMIT ${REMEDIATIONS_KEPT}
        ) r
      ),
      'providers', (
        SELECT json_agg(json_build_object('id', id, 'alias', alias, 'more_aliases', more_aliases, 'last_heartbeat_at', last_heartbeat_at, 'supports_power', supports_power, 'loss', loss))
        FROM providers
        WHERE id IN (SELECT provider_id FROM request_sets UNION SELECT provider_id FROM requests) OR alias IN (SELECT source ->> 'provider' FROM sets)
          OR more_aliases && ARRAY(SELECT source ->> 'provider' FROM sets)
          OR id::text IN (c.move ->> 'providerId', c.move ->> 'lostProviderId')
      ),
      'classes', (
        SELECT json_agg(k) FROM (
          SELECT DISTINCT ON (name) * FROM machine_classes
          WHERE (tenant_id = c.tenant_id OR default_quota IS NOT NULL) AND name IN (SELECT source ->> 'className' FROM sets)
          ORDER BY name, default_quota NULLS FIRST
        ) k
      ),
      'sizes', (SELECT json_agg(s) FROM size_tiers s),
      'freezes', (SELECT json_agg(f) FROM platform_freezes f),
      'breakers', (SELECT json_agg(json_build_object('id', id)) FROM remediation_breakers WHERE released_at IS NULL),
      'withdrawals', (SELECT json_agg(json_build_object('version', version)) FROM talos_releases WHERE withdrawal IS NOT NULL),
      'runningBackups', (
        SELECT json_agg(json_build_object('started_at', started_at)) FROM backup_schedules
        WHERE cluster_id = c.id AND claimed_until > now() AND started_at IS NOT NULL
      ),
      'secretsRevision', (SELECT revision FROM secrets WHERE cluster_id = c.id),
      'providerCaRevision', (
        SELECT revision FROM secrets WHERE name = 'provider-ca' AND tenant_id = (SELECT id FROM tenants WHERE kind = 'platform')
      ),
      'secretsPending', EXISTS (
        SELECT FROM journal_outbox WHERE table_name = 'secrets'
          AND key = (SELECT jsonb_build_object('id', id) FROM secrets WHERE cluster_id = c.id)
      ),
      'affiliatesCleaned', EXISTS (
        SELECT FROM step_journal
        WHERE cluster_id = c.id AND type = 'CleanAffiliates' AND outcome = 'done' AND started_at >= c.delete_requested_at
      )
    ) AS records FROM cluster c`;
  if (row === undefined) {
    return undefined;
  }
  const records = Object.entries(row.records).map(([name, value]) => [name, revived(name, value)]);
  return Object.fromEntries(records) as ClusterRecords;
}

const PLAIN = ['secretsRevision', 'providerCaRevision', 'secretsPending', 'affiliatesCleaned'];

function revived(name: string, value: unknown): unknown {
  if (PLAIN.includes(name)) {
    return value;
  }
  const rows = name === 'cluster' ? [value] : ((value ?? []) as unknown[]);
  const records = rows.map((row) => recordOf(row as Record<string, unknown>));
  return name === 'cluster' ? records[0] : records;
}

/** Converts a JSON row to Prisma's form: camelCase fields, dates and bigints. JSON columns stay unchanged. */
function recordOf(row: Record<string, unknown>): Record<string, unknown> {
  const record: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(row)) {
    const { field, isTime } = columnOf(name);
    record[field] = isTime && typeof value === 'string' ? new Date(value) : value;
  }
  if ('fencingToken' in record) {
    record['fencingToken'] = BigInt(record['fencingToken'] as number);
  }
  return record;
}

interface Column {
  readonly field: string;
  readonly isTime: boolean;
}

const COLUMNS = new Map<string, Column>();

function columnOf(name: string): Column {
  let column = COLUMNS.get(name);
  if (column === undefined) {
    const field = name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
    column = { field, isTime: /(?:^|_)(?:at|since)$/.test(name) };
    COLUMNS.set(name, column);
  }
  return column;
}
