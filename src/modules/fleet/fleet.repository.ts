import { Injectable } from '@nestjs/common';
import { WAITS_FOR_DISCOVERY } from '../../domain/planner/observe/health/observe-discovery';
import { REBUILD_ACTOR } from '../../domain/planner/observe/etcd/observe-restore';
import { TENANT_WAITS } from '../../domain/planner/status/stuck-drains';
import { OVERLOADED } from '../../domain/planner/observe/health/observe-overload';
import { NOT_MACHINE_FAULT } from '../../domain/planner/remediation/replacement-rules';
import { Prisma } from '../../generated/prisma/client';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import type { ClusterGroup } from '../clusters/cluster-rows';
import type { StoredVerdict } from '../../domain/planner/model/verdict';
import type { RunningVersions } from '../../domain/versions/running-versions';
import type { VersionFilters } from '../../domain/versions/version-filter';
import { runsVersions } from '../../database/statements/runs-versions';
import { currentVerdict, IS_PLANNED, VERDICT_STATUS } from '../../database/statements/verdict-status';
import { BOOT_BLOCKED } from '../../domain/planner/observe/health/unhealthy-machines';
import { VOLUME_FAILED, VOLUMES_UNKNOWN } from '../../domain/planner/status/volume-status';
import { BULK_WAITS_SINCE, URGENT_WAITS_SINCE } from '../../database/statements/queue-classes';
import type { OperationOutcome } from '../../domain/operator-view/operations';
import type { Condition } from '../../domain/shared/condition';
import type { StoredStuck } from '../clusters/cluster-rows';
import { matchesLabels } from '../../database/statements/matches-labels';
import type { LabelSelector } from '../../domain/shared/label-selector';

/** A JSON path filter for the stuck objects that do not wait for their tenant. */
const CONCERNS_OPERATOR = [
  NOT_MACHINE_FAULT,
  OVERLOADED,
  BOOT_BLOCKED,
  VOLUME_FAILED,
  VOLUMES_UNKNOWN,
  ...TENANT_WAITS,
]
  .map((wait) => `@.waitsFor != "${wait}"`)
  .join(' && ');

/** Reasons why a cluster needs attention. The reconcile runtime's signals come last. */
export const FLEET_SIGNALS = [
  'inquorate',
  'no-discovery',
  'not-backed-up',
  'stuck',
  'failing',
  'lagging',
  'unpublished',
  'due',
  'queued',
  'in-pass',
] as const;
export type FleetSignal = (typeof FLEET_SIGNALS)[number];

export interface FleetCount<T extends string = string> {
  readonly value: T;
  readonly count: number;
  /** When the longest-affected cluster entered this state, in ISO 8601. */
  readonly since: string;
}

export interface SyncTimes {
  readonly kind: string;
  readonly succeeded: number;
  readonly failed: number;
  /** The median duration of successful operations; null if there were none. */
  readonly p50Seconds: number | null;
  readonly p95Seconds: number | null;
}

export interface FleetFigures {
  readonly at: Date;
  readonly groups: readonly ClusterGroup[];
  readonly waits: readonly FleetCount[];
  readonly signals: readonly FleetCount<FleetSignal>[];
  /** Operation durations in the last 24 hours. */
  readonly syncs: readonly SyncTimes[];
}

export interface FleetCluster {
  readonly id: string;
  readonly tenant: string;
  readonly name: string;
  readonly managed: boolean;
  /** Null unless its control plane is managed. */
  readonly size: string | null;
  readonly state: string;
  readonly verdict: StoredVerdict | null;
  readonly isSuspended: boolean;
  readonly runningVersions: RunningVersions | null;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
  /** What the cluster is waiting for, or null. */
  readonly waitsFor: string | null;
  readonly waitsSince: Date | null;
  readonly firstStuck: StoredStuck | null;
  /** What each of its stuck objects waits for. */
  readonly stuckWaits: readonly string[];
  /** The condition Ready, unless it is true. */
  readonly unready: Condition | null;
  /** When the last reconcile ended, if any. */
  readonly passedAt: Date | null;
  /** When each of the cluster's attention signals, such as `stuck`, began. */
  readonly signals: Readonly<Partial<Record<FleetSignal, string>>>;
  readonly createdAt: Date;
  /** Its machines on the platform's providers. */
  readonly placements: readonly ClusterPlacement[];
}

export interface ClusterPlacement {
  readonly provider: string;
  readonly failureDomain: string | null;
  readonly role: 'control-plane' | 'worker';
  readonly machines: number;
}

const ORDERS = ['name', 'waitsSince', 'passedAt', 'createdAt'] as const;
/** A leading minus reverses the sort order. */
export const FLEET_ORDERS = [...ORDERS, ...ORDERS.map((order) => `-${order}` as const)] as const;

export interface FleetFilter extends VersionFilters {
  readonly order: (typeof FLEET_ORDERS)[number];
  /** A substring of the tenant or cluster name. */
  readonly search?: string | undefined;
  readonly labelSelector?: LabelSelector | undefined;
  readonly states?: readonly string[] | undefined;
  readonly verdicts?: readonly string[] | undefined;
  readonly waitsFor?: string | undefined;
  readonly signal?: FleetSignal | undefined;
  readonly needsAttention?: 'true' | undefined;
  /** The name of a platform provider. */
  readonly provider?: string | undefined;
  readonly failureDomain?: string | undefined;
}

export interface FleetOperation extends OperationOutcome {
  readonly id: string;
  readonly tenant: string;
  readonly cluster: string | null;
  readonly seconds: number;
  readonly finishedAt: Date;
}

export interface FleetAgent {
  readonly id: string;
  readonly provider: string;
  readonly name: string;
  readonly softwareVersion: string;
  readonly lastHeartbeatAt: Date | null;
  /** The number of machine requests that the agent has leased. */
  readonly leases: number;
}

/** A platform provider that has sent at least one heartbeat. */
export interface ProviderSilence {
  readonly provider: string;
  /** Seconds since the last heartbeat. */
  readonly seconds: number;
}

/** Selects the first of a cluster's unhealthy conditions that matches `filter`. */
const failing = (filter: string): Prisma.Sql =>
  Prisma.sql`jsonb_path_query_first(bad.conditions, ${`$[*] ? (${filter})`}::jsonpath)`;
const since = (filter: string): Prisma.Sql => Prisma.sql`${failing(filter)} ->> 'lastTransitionTime'`;

/**
 * Matches the clusters whose etcd quorum is the operator's concern: managed ones that have been Ready. It leaves out the
 * downtime that a tenant can order, which is a restore or the reboot of a one-machine control plane.
 */
const MUST_SERVE = Prisma.sql`
  c.managed AND c.state NOT IN ('Pending', 'Provisioning') AND coalesce(c.restore ->> 'by', ${REBUILD_ACTOR}) = ${REBUILD_ACTOR}
  AND (c.state NOT IN ('Upgrading', 'Updating') OR EXISTS (
    SELECT FROM machine_sets s
    WHERE s.tenant_id = c.tenant_id AND s.cluster_id = c.id AND s.role = 'control-plane' AND s.replicas > 1))`;

/**
 * Selects each cluster with what it waits for and its problems, such as {"stuck": since}, for fleet counts and lists.
 * The conditions column is large, so it is read once and filtered.
 */
const FLEET = Prisma.sql`
  SELECT c.id, t.name AS tenant, c.name, c.managed, c.created_at AS "createdAt", t.suspension IS NOT NULL AS "isSuspended",
         ${currentVerdict('c')} AS verdict, c.running_versions AS "runningVersions",
         CASE WHEN c.delete_requested_at IS NULL THEN c.state ELSE 'Deleting' END AS state,
         c.spec->>'talosVersion' AS "talosVersion", c.spec->>'kubernetesVersion' AS "kubernetesVersion",
         coalesce(c.stuck->0->>'waitsFor', unready->>'reason') AS "waitsFor",
         coalesce(c.stuck->0->>'since', unready->>'lastTransitionTime')::timestamptz AS "waitsSince",
         c.stuck->0 AS "firstStuck", unready,
         k.finished_at AS "passedAt",
         jsonb_strip_nulls(jsonb_build_object(
           'inquorate', CASE WHEN ${MUST_SERVE} THEN ${since('@.type == "EtcdHealthy" && (@.reason == "QuorumLost" || @.reason == "Lost" || @.reason == "MembershipUnknown")')} END,
           'no-discovery', jsonb_path_query_first(c.stuck, ${`$[*] ? (@.waitsFor == "${WAITS_FOR_DISCOVERY}")`}::jsonpath) ->> 'since',
           'not-backed-up', ${since('@.reason == "BackupMissed"')},
           'stuck', jsonb_path_query_first(c.stuck, ${`$[*] ? (${CONCERNS_OPERATOR})`}::jsonpath) ->> 'since',
           'failing', ${since('@.type == "Reconciling"')},
           'lagging', CASE WHEN k.urgency <> 'bulk' THEN k.unobserved_since END,
           'unpublished', backlog.since,
           'due', ${Prisma.raw(URGENT_WAITS_SINCE)},
           'queued', ${Prisma.raw(BULK_WAITS_SINCE)},
           'in-pass', CASE WHEN k.lease_expires_at >= now() THEN k.started_at END)) AS signals
  FROM clusters c
  JOIN tenants t ON t.id = c.tenant_id AND t.kind <> 'standby'
  LEFT JOIN reconcile_keys k ON k.key = 'cluster:' || c.id
  LEFT JOIN (
    SELECT hint_key, min(created_at) AS since FROM outbox WHERE seq IS NULL AND hint_key IS NOT NULL GROUP BY 1
  ) backlog ON backlog.hint_key = 'cluster:' || c.id
  CROSS JOIN LATERAL (
    SELECT jsonb_path_query_array(c.conditions, '$[*] ? (@.status != "True")') AS conditions OFFSET 0
  ) bad
  CROSS JOIN LATERAL (SELECT ${failing('@.type == "Ready"')} AS unready) ready`;

/** Selects each machine that a cluster has, or is about to get, on a platform provider. */
const PLACED_MACHINES = Prisma.sql`
  SELECT r.cluster_id, p.name AS provider, m.failure_domain AS "failureDomain",
         CASE WHEN r.offered_class IS NULL THEN 'control-plane' ELSE 'worker' END AS role
  FROM machine_requests r JOIN providers p ON p.id = r.provider_id AND p.hidden LEFT JOIN machines m ON m.request_id = r.id
  WHERE r.phase <> 'Deprovisioned' AND r.abandoned_at IS NULL`;

const NEEDS_ATTENTION = Prisma.sql`(
  (state <> 'Deleting' AND verdict ->> 'alarm' IS NOT NULL) OR (state = 'Degraded' AND verdict ->> 'planned' IS NULL)
  OR signals - '{lagging,unpublished,due,queued,in-pass}'::text[] <> '{}')`;

/** The sort keys for paging through the fleet. The cluster ID breaks ties. */
const KEYS: Readonly<Record<string, Prisma.Sql>> = {
  name: Prisma.sql`(tenant || '/' || name) COLLATE "C"`,
  waitsSince: Prisma.sql`coalesce("waitsSince", 'infinity')`,
  passedAt: Prisma.sql`coalesce("passedAt", '-infinity')`,
  createdAt: Prisma.sql`"createdAt"`,
};

const LAST_DAY = Prisma.sql`finished_at > now() - interval '1 day' AND state IN ('Succeeded', 'Failed')
  AND tenant_id <> standby_tenant_id()`;
const SECONDS = Prisma.sql`extract(epoch FROM o.finished_at - o.created_at)::float8`;

type Keyed<T> = T & { readonly key: string };

@Injectable()
export class FleetRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  async count(): Promise<FleetFigures> {
    const list = (rows: Prisma.Sql): Prisma.Sql =>
      Prisma.sql`(SELECT coalesce(jsonb_agg(r), '[]') FROM (${rows}) r)`;
    const [figures] = await this.prisma.$queryRaw<[FleetFigures]>`
      WITH fleet AS MATERIALIZED (${FLEET})
      SELECT now() AS at,
        ${list(Prisma.sql`
          SELECT state, "talosVersion", "kubernetesVersion", ${VERDICT_STATUS} AS verdict, ${IS_PLANNED} AS planned,
                 "runningVersions", count(*)
          FROM fleet GROUP BY 1, 2, 3, 4, 5, 6`)} AS groups,
        ${list(Prisma.sql`
          SELECT "waitsFor" AS value, count(*), min("waitsSince") AS since FROM fleet
          WHERE "waitsFor" IS NOT NULL GROUP BY 1 ORDER BY 2 DESC, 1`)} AS waits,
        ${list(Prisma.sql`
          SELECT key AS value, count(*), min(at::timestamptz) AS since FROM fleet, jsonb_each_text(signals) AS s (key, at)
          GROUP BY 1`)} AS signals,
        ${list(Prisma.sql`
          SELECT kind, count(*) FILTER (WHERE state = 'Succeeded') AS succeeded,
                 count(*) FILTER (WHERE state = 'Failed') AS failed,
                 percentile_disc(0.5) WITHIN GROUP (ORDER BY ${SECONDS}) FILTER (WHERE state = 'Succeeded') AS "p50Seconds",
                 percentile_disc(0.95) WITHIN GROUP (ORDER BY ${SECONDS}) FILTER (WHERE state = 'Succeeded') AS "p95Seconds"
          FROM operations o WHERE ${LAST_DAY} GROUP BY 1 ORDER BY 1`)} AS syncs`;
    return figures;
  }

  async clusters({ size, after }: PageRequest, input: FleetFilter): Promise<Page<FleetCluster>> {
    const isDown = input.order.startsWith('-');
    const key = KEYS[input.order.replace('-', '')] ?? Prisma.sql`"createdAt"`;
    const order = Prisma.sql`${key} ${direction(isDown)}, id ${direction(isDown)}`;
    // The page is chosen first, so that the other clusters' conditions are read only if a filter needs them.
    const rows = await this.prisma.$queryRaw<Keyed<FleetCluster>[]>`
      SELECT *, (${key})::text AS key,
        (SELECT spec #>> '{controlPlane,source,size}' FROM clusters c WHERE c.id = fleet.id AND c.managed) AS size,
        (SELECT coalesce(jsonb_path_query_array(stuck, '$[*].waitsFor'), '[]') FROM clusters c WHERE c.id = fleet.id) AS "stuckWaits",
        (SELECT coalesce(jsonb_agg(placement), '[]') FROM (
          SELECT provider, "failureDomain", role, count(*) AS machines FROM (${PLACED_MACHINES}) placed
          WHERE cluster_id = fleet.id GROUP BY 1, 2, 3 ORDER BY 3, 1, 2) placement) AS placements
      FROM (${FLEET}) fleet
      WHERE id = ANY (ARRAY(
        SELECT id FROM (${FLEET}) fleet WHERE ${wanted(input)} AND ${beyond(key, isDown, after)}
        ORDER BY ${order} LIMIT ${size + 1}))
      ORDER BY ${order}`;
    return cutPage(rows, size, (row) => [row.key, row.id]);
  }

  /** Lists operations that ended within the last day, slowest first. */
  async operations({ size, after }: PageRequest, kind: string | undefined): Promise<Page<FleetOperation>> {
    const rows = await this.prisma.$queryRaw<Keyed<FleetOperation>[]>`
      SELECT o.id, t.name AS tenant, o.cluster_name AS cluster, o.kind, o.state, o.finished_at AS "finishedAt",
             ${SECONDS} AS seconds, (${SECONDS})::text AS key, o.message, o.error, o.requested_by AS "requestedBy"
      FROM operations o JOIN tenants t ON t.id = o.tenant_id
      WHERE ${LAST_DAY} AND (${kind ?? null}::text IS NULL OR o.kind = ${kind ?? null})
        AND ${beyond(SECONDS, true, after, Prisma.sql`o.id`)}
      ORDER BY ${SECONDS} DESC, o.id DESC LIMIT ${size + 1}`;
    return cutPage(rows, size, (row) => [row.key, row.id]);
  }

  /** Agents of platform providers, oldest heartbeat first. */
  async agents({ size, after }: PageRequest): Promise<Page<FleetAgent>> {
    const heard = Prisma.sql`coalesce(a.last_heartbeat_at, '-infinity')`;
    const rows = await this.prisma.$queryRaw<Keyed<FleetAgent>[]>`
      SELECT a.id, p.name AS provider, a.name, a.software_version AS "softwareVersion",
             a.last_heartbeat_at AS "lastHeartbeatAt", (${heard})::text AS key,
             (SELECT count(*)::int FROM machine_requests r WHERE r.lease_holder = a.id AND r.lease_expires_at > now()) AS leases
      FROM provider_agents a JOIN providers p ON p.id = a.provider_id
      WHERE p.hidden AND a.revoked_at IS NULL AND ${beyond(heard, false, after, Prisma.sql`a.id`)}
      ORDER BY ${heard}, a.id LIMIT ${size + 1}`;
    return cutPage(rows, size, (row) => [row.key, row.id]);
  }

  haltedUpgrades(): Promise<number> {
    return this.prisma.fleetUpgrade.count({ where: { state: 'Halted' } });
  }

  stalledUpgrades(): Promise<number> {
    return this.prisma.fleetUpgrade.count({ where: { state: 'Running', stalled: true } });
  }

  silences(): Promise<ProviderSilence[]> {
    return this.prisma.$queryRaw<ProviderSilence[]>`
      SELECT p.name AS provider, extract(epoch FROM now() - max(a.last_heartbeat_at))::float8 AS seconds
      FROM providers p JOIN provider_agents a ON a.provider_id = p.id
      WHERE p.hidden AND a.revoked_at IS NULL AND a.last_heartbeat_at IS NOT NULL GROUP BY 1`;
  }
}

const direction = (isDown: boolean): Prisma.Sql => (isDown ? Prisma.sql`DESC` : Prisma.sql`ASC`);

function beyond(
  key: Prisma.Sql,
  isDown: boolean,
  after: PageRequest['after'],
  id: Prisma.Sql = Prisma.sql`id`,
): Prisma.Sql {
  const [last, lastId] = after ?? [];
  return last === undefined
    ? Prisma.sql`true`
    : Prisma.sql`(${key}, ${id}) ${isDown ? Prisma.sql`<` : Prisma.sql`>`} (${last}, ${lastId}::uuid)`;
}

function placedAt({ provider, failureDomain }: FleetFilter): Prisma.Sql {
  return provider === undefined && failureDomain === undefined
    ? Prisma.sql`true`
    : Prisma.sql`id IN (
        SELECT cluster_id FROM (${PLACED_MACHINES}) placed
        WHERE (${provider ?? null}::text IS NULL OR provider = ${provider ?? null})
          AND (${failureDomain ?? null}::text IS NULL OR "failureDomain" = ${failureDomain ?? null}))`;
}

const labelled = ({ labelSelector }: FleetFilter): Prisma.Sql =>
  labelSelector === undefined
    ? Prisma.sql`true`
    : Prisma.sql`id IN (SELECT id FROM clusters WHERE ${matchesLabels(Prisma.sql`spec -> 'labels'`, labelSelector)})`;

function wanted(input: FleetFilter): Prisma.Sql {
  const { search, states, verdicts, waitsFor, signal } = input;
  return Prisma.join(
    [
      placedAt(input),
      labelled(input),
      runsVersions(
        {
          running: Prisma.sql`"runningVersions"`,
          talos: Prisma.sql`"talosVersion"`,
          kubernetes: Prisma.sql`"kubernetesVersion"`,
        },
        input,
      ),
      ...(search === undefined
        ? []
        : [Prisma.sql`position(lower(${search}) IN lower(tenant || '/' || name)) > 0`]),
      ...(states === undefined ? [] : [Prisma.sql`state = ANY(${states})`]),
      ...(verdicts === undefined ? [] : [Prisma.sql`${VERDICT_STATUS} = ANY(${verdicts})`]),
      ...(waitsFor === undefined ? [] : [Prisma.sql`"waitsFor" = ${waitsFor}`]),
      ...(signal === undefined ? [] : [Prisma.sql`signals ->> ${signal} IS NOT NULL`]),
      ...(input.needsAttention === undefined ? [] : [NEEDS_ATTENTION]),
    ],
    ' AND ',
  );
}
