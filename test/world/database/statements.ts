/**
 * In-memory implementations of the adapters' raw SQL, matched by prefix. An unknown statement fails with an error that names
 * it.
 */
import { chooseAction, type ClaimableView } from '../../../src/domain/providers/choose-action';
import { nextPhase } from '../../../src/domain/providers/request-phases';
import type { Prisma } from '../../../src/generated/prisma/client';
import type { Row } from './match-row';
import type { Table } from './table';
import { countMachines } from './count-machines';
import type { ExpiryRecord } from '../../../src/domain/clusters/lifetime';

export interface Session {
  table(name: string): Table;
  tenantId: string | undefined;
}

type Sql = Prisma.Sql;
type Statement = (session: Session, ...values: never[]) => unknown;

const NOTHING = (): number => 0;

const fromNow = (ms: number): Date => new Date(Date.now() + ms);
/** `now() + ? * interval '1 millisecond'` comes as a fragment of its own. */
const msOf = (fragment: Sql): number => fragment.values[0] as number;
const actionOf = (row: Row): ReturnType<typeof chooseAction> =>
  chooseAction(row as unknown as ClaimableView, new Date());

const isRejoin = (row: Row): boolean =>
  row['rejoinAskedAt'] !== null && row['deprovisionRequestedAt'] === null;

const fitsAgent = (session: Session, row: Row, fragment: Sql): boolean =>
  fitsPower(session, row, fragment) && (fragment.values[1] === true || !isRejoin(row));

const fitsPower = (session: Session, row: Row, fragment: Sql): boolean =>
  fragment.values[0] === true ||
  (row['abandonedAt'] === null &&
    (row['onlyIfStopped'] === false ||
      session.table('provider').find({ where: { id: row['providerId'], supportsPower: true } }).length ===
        0));

function restartNotices(session: Session, _statement: Sql, only: string | null): number {
  const clusters = session.table('cluster');
  const found = clusters
    .find({ where: only === null ? {} : { id: only } })
    .filter(({ expiry }) => expiry !== null);
  for (const { id, expiry } of found) {
    const { noticeLeftMs: _, ...kept } = expiry as ExpiryRecord;
    clusters.change({ id }, { expiry: kept });
  }
  return found.length;
}

const STATEMENTS: readonly (readonly [string, Statement])[] = [
  ["SELECT set_config('app.tenant_id'", (session, tenantId: string) => (session.tenantId = tenantId)],
  // Transactions are serial here, so locks do nothing.
  ['SELECT pg_advisory_xact_lock', NOTHING],
  ['SELECT id FROM clusters WHERE name = ? FOR UPDATE', NOTHING],
  ['WITH running AS', countMachines],
  ['? AND id = coalesce(?::uuid, id)', restartNotices],
  // Only a command's response has this verdict.
  ['SELECT ? AS verdict FROM clusters', () => []],
  // No step depends on usage periods.
  ['SELECT clock_timestamp() AS now, json_build_object(', () => []],
  ['INSERT INTO deleted_cluster_labels', NOTHING],
  ['INSERT INTO config_patches', insertPatches],
  // Only exports read a deleted cluster's spec.
  ['UPDATE backup_schedules s SET deleted_cluster', NOTHING],
  [
    'SELECT tenant_id AS "tenantId" FROM clusters WHERE id',
    (session, id: string) => session.table('cluster').find({ where: { id } }),
  ],
  // Tenants have their own classes here, and no quota.
  ['SELECT t.suspension IS NOT NULL', () => [{ isSuspended: false, machines: 1_000 }]],
  ['SELECT ?, coalesce((q.classes', () => []],
  [
    'UPDATE clusters SET backup = jsonb_strip_nulls',
    (session, standing: string, id: string) => {
      const clusters = session.table('cluster');
      const merged = {
        ...(clusters.find({ where: { id } })[0]?.['backup'] as object),
        ...(JSON.parse(standing) as object),
      };
      const backup = Object.fromEntries(Object.entries(merged).filter(([, value]) => value !== null));
      return clusters.change({ id }, { backup }).length;
    },
  ],
  [
    'UPDATE clusters SET backup = coalesce(backup',
    (session, askedAt: string, id: string) => {
      const clusters = session.table('cluster');
      const backup = clusters.find({ where: { id } })[0]?.['backup'] as object | null;
      return clusters.change({ id }, { backup: { failures: 0, ...backup, askedAt } }).length;
    },
  ],
  [
    'SELECT id::text FROM machines WHERE provider_id = ?',
    (session, providerId: string) => session.table('machine').find({ where: { providerId } }),
  ],
  [
    "SELECT spec ->> 'kubernetesVersion' AS version, kubernetes_span AS span FROM clusters WHERE id",
    (session, id: string) =>
      session
        .table('cluster')
        .find({ where: { id } })
        .map((row) => ({
          version: (row['spec'] as { kubernetesVersion: string }).kubernetesVersion,
          span: row['kubernetesSpan'],
        })),
  ],
  [
    'SELECT r.id::text, r.name, r.cluster_id::text AS "clusterId", s.machine_set_id::text AS "machineSetId"',
    (session, id: string, providerId: string) => {
      const requests = session.table('machineRequest').find({ where: { id, providerId } });
      const sets = session.table('machineRequestSet').find({ where: { id: requests[0]?.['requestSetId'] } });
      const machineSetId = sets[0]?.['machineSetId'] ?? null;
      return requests.map((row) => ({ ...row, machineSetId, machineRef: row['providerMachineRef'] }));
    },
  ],
  [
    'SELECT EXISTS (SELECT FROM machine_requests WHERE provider_id = ?::uuid AND provider_machine_ref',
    (
      session,
      ...[providerId, ref, requestId, , , id]: [string, string, string, string, string, string | null]
    ) => {
      const named = { providerId, providerMachineRef: ref };
      const requests = session.table('machineRequest').find({ where: { ...named, id: { not: requestId } } });
      const machines = session
        .table('machine')
        .find({ where: { OR: [named, ...(id === null ? [] : [{ id }])] } });
      const known = machines.map((row) => ({ ...row, machineId: row['id'], ref: row['providerMachineRef'] }));
      return [{ otherRequestWithRef: requests.length > 0, known }];
    },
  ],
  [
    'SELECT 1 FROM reconcile_keys WHERE key = ? AND owner = ? AND fence = ? FOR KEY SHARE',
    (session, key: string, owner: string, fence: bigint) =>
      session.table('reconcileKey').find({ where: { key, owner, fence } }),
  ],
  ['SELECT ? AS at', (_session, fragment: Sql) => [{ at: fromNow(msOf(fragment)) }]],
  [
    // Tenant fairness is ignored: it affects only timing.
    'SELECT id::text AS "requestId", action FROM ( SELECT id, ? AS action, ? AS claimable, ? AS turn',
    (
      session,
      ...[, , , providerId, , , , fits, , limit]: [Sql, Sql, Sql, string, Sql, Sql, Sql, Sql, Sql, number]
    ) =>
      session
        .table('machineRequest')
        .find({ where: { providerId }, orderBy: { id: 'asc' } })
        .flatMap((row) => {
          const action = actionOf(row);
          return action === undefined || !fitsAgent(session, row, fits)
            ? []
            : [{ requestId: row['id'], action }];
        })
        .slice(0, limit),
  ],
  ['UPDATE machine_requests SET lease_holder = ?::uuid, claimed_by = ?::uuid,', claim],
  ['UPDATE machine_requests SET lease_expires_at = ? WHERE id', renew],
  ['UPDATE machine_requests SET join_revision = join_revision + 1', renewJoin],
  [
    'SELECT id::text AS "machineId", provider_machine_ref AS ref',
    (session, providerId: string, refs: string[], ids: string[]) =>
      session
        .table('machine')
        .find({
          where: {
            providerId,
            OR: [{ goneAt: null }, { providerMachineRef: { in: refs } }, { id: { in: ids } }],
          },
        })
        .map((row) => ({ ...row, machineId: row['id'], ref: row['providerMachineRef'] })),
  ],
  [
    'SELECT id::text FROM machines WHERE provider_id IS DISTINCT FROM ?',
    (session, providerId: string, ids: string[]) =>
      session.table('machine').find({ where: { providerId: { not: providerId }, id: { in: ids } } }),
  ],
  [
    'UPDATE machines SET last_seen_at = ?, missing_since = NULL, gone_at = NULL',
    (session, lastSeenAt: Date, providerId: string, ids: string[]) =>
      session
        .table('machine')
        .change({ providerId, id: { in: ids } }, { lastSeenAt, missingSince: null, goneAt: null }).length,
  ],
  ['INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref', appear],
  [
    'UPDATE clusters SET schematics = schematics || ?::jsonb WHERE id',
    (session, added: string, id: string) => {
      const clusters = session.table('cluster');
      const before = clusters.find({ where: { id } })[0]?.['schematics'] as object | undefined;
      return clusters.change({ id }, { schematics: { ...before, ...(JSON.parse(added) as object) } }).length;
    },
  ],
  [
    'UPDATE clusters SET manifests = (manifests - ?::text) || ?::jsonb WHERE id',
    (session, name: string, added: string, id: string) => {
      const clusters = session.table('cluster');
      const { [name]: _, ...others } = (clusters.find({ where: { id } })[0]?.['manifests'] ?? {}) as Record<
        string,
        object
      >;
      return clusters.change({ id }, { manifests: { ...others, ...(JSON.parse(added) as object) } }).length;
    },
  ],
  ['WITH ? SELECT', recordEvent],
  [
    'SELECT json_agg(gateway_port) AS ports FROM clusters',
    (session, id: string) => [
      {
        ports: session
          .table('cluster')
          .find({ where: { id: { not: id } } })
          .map((row) => row['gatewayPort']),
      },
    ],
  ],
  ["SELECT DISTINCT cluster_id FROM machine_sets WHERE source_kind = 'machines'", () => []],
  [
    "? SELECT tenant_id, 'Cluster', id, 'updated', 'cluster:' || id FROM clusters WHERE spec ->> 'talosVersion'",
    announceRelease,
  ],
];

/** Each place in the code that sends one has its own array of texts. */
const known = new WeakMap<readonly string[], Statement>();

export function runStatement(
  session: Session,
  texts: readonly string[],
  values: readonly unknown[],
): unknown {
  let statement = known.get(texts);
  if (statement === undefined) {
    const text = texts.join('?').replace(/\s+/g, ' ').trim();
    statement = STATEMENTS.find(([beginning]) => text.startsWith(beginning))?.[1];
    if (statement === undefined) {
      throw new Error(`test/world/database/statements.ts does not implement: ${text}`);
    }
    known.set(texts, statement);
  }
  return statement(session, ...(values as never[]));
}

function claim(
  session: Session,
  leaseHolder: string,
  claimedBy: string,
  ...[expires, , id, providerId, , fits]: [Sql, Sql, string, string, Sql, Sql]
): readonly object[] {
  const requests = session.table('machineRequest');
  const [row] = requests.find({ where: { id, providerId } });
  const action = row && actionOf(row);
  if (row === undefined || action === undefined || !fitsAgent(session, row, fits)) {
    return [];
  }
  const phase = row['phase'] as ClaimableView['phase'];
  const isNewEnd = action === 'deprovision' && phase !== 'Deprovisioning';
  const [claimed] = requests.change(
    { id },
    {
      leaseHolder,
      claimedBy,
      leaseExpiresAt: fromNow(msOf(expires)),
      phase: nextPhase(phase, action, 'claim'),
      attempt: isNewEnd ? 1 : { increment: 1 },
      firstClaimedAt: row['firstClaimedAt'] ?? (phase === 'Pending' ? new Date() : null),
      fencingToken: { increment: 1 },
      nextAttemptAt: null,
      step: null,
    },
  );
  return [
    {
      ...claimed,
      action,
      only_if_stopped: row['onlyIfStopped'],
      keep_disk: row['keepDisk'],
      is_abandoned: row['abandonedAt'] !== null,
      is_rejoin: isRejoin(row),
      cluster_id: row['clusterId'],
      provider_machine_ref: row['providerMachineRef'],
      fencing_token: claimed?.['fencingToken'],
      lease_expires_at: claimed?.['leaseExpiresAt'],
    },
  ];
}

function renew(
  session: Session,
  expires: Sql,
  id: string,
  providerId: string,
  leaseHolder: string,
  fencingToken: bigint,
): readonly object[] {
  const held = { id, providerId, leaseHolder, fencingToken, leaseExpiresAt: { gt: new Date() } };
  return session
    .table('machineRequest')
    .change(held, { leaseExpiresAt: fromNow(msOf(expires)) })
    .map((row) => ({ lease_expires_at: row['leaseExpiresAt'] }));
}

function renewJoin(
  session: Session,
  id: string,
  providerId: string,
  leaseHolder: string,
  fencingToken: bigint,
): readonly object[] {
  const held = { id, providerId, leaseHolder, fencingToken, leaseExpiresAt: { gt: new Date() } };
  const rejoins = { canRejoin: true, rejoinAskedAt: { not: null }, deprovisionRequestedAt: null };
  return session
    .table('machineRequest')
    .change({ ...held, ...rejoins }, { joinRevision: { increment: 1 } })
    .map((row) => ({ join_revision: row['joinRevision'] }));
}

function recordEvent(session: Session, { values }: Sql): number {
  const [id, tenantId, clusterId, type, reason, message] = values;
  const events = session.table('event');
  const same = { tenantId, clusterId, type, reason, message };
  const [again] = events.change(same, { count: { increment: 1 }, lastAt: new Date() });
  const { id: objectId } = again ?? events.insert({ id, ...same });
  const change = again === undefined ? 'created' : 'updated';
  session.table('outbox').insert({ tenantId, kind: 'Event', objectId, change });
  return 1;
}

function announceRelease(session: Session, _insert: Sql, version: string): number {
  const clusters = session
    .table('cluster')
    .rows.filter(
      ({ spec, conditions }) =>
        (spec as { talosVersion: string }).talosVersion === version &&
        !(conditions as Row[]).some(({ type, status }) => type === 'TalosUpToDate' && status === 'True'),
    );
  for (const { tenantId, id } of clusters) {
    const hintKey = `cluster:${id as string}`;
    session.table('outbox').insert({ tenantId, kind: 'Cluster', objectId: id, change: 'updated', hintKey });
  }
  return clusters.length;
}

function appear(
  session: Session,
  tenantId: string,
  providerId: string,
  lastSeenAt: Date,
  json: string,
): number {
  const items = JSON.parse(json) as Row[];
  for (const { machineId: id, ref: providerMachineRef, ...where } of items) {
    const machines = session.table('machine');
    if (machines.find({ where: { id, tenantId } }).length === 0) {
      machines.insert({ id, tenantId, providerId, providerMachineRef, lastSeenAt, ...where });
    }
  }
  return items.length;
}

function insertPatches(
  session: Session,
  tenantId: string,
  clusterId: string,
  rows: string,
  texts: string,
): number {
  const contents = JSON.parse(texts) as string[];
  const patches = JSON.parse(rows) as Row[];
  for (const { set_id: machineSetId = null, machine_id: machineId = null, place, ...patch } of patches) {
    const content = contents[(place as number) - 1];
    session
      .table('configPatch')
      .insert({ ...patch, tenantId, clusterId, machineSetId, machineId, origin: 'tenant', content });
  }
  return patches.length;
}
