/** Ports for reading collected metrics. Times are milliseconds since the epoch. */
import { Injectable } from '@nestjs/common';
import { currentVerdict } from '../../database/statements/verdict-status';
import { isFresh } from '../../domain/monitoring/derive-sample';
import { byMetric, type Sample, type Uptime } from '../../domain/monitoring/samples';
import type { Grid } from '../../domain/monitoring/time-series';
import type { ChosenSize, TierResources } from '../../domain/sizes/size-tiers';
import { Prisma } from '../../generated/prisma/client';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { MONITORED_STATES } from './collection.repository';
import type { StoredVerdict } from '../../domain/planner/model/verdict';

export interface MonitoredCluster {
  readonly id: string;
  readonly name: string;
  readonly managed: boolean;
  readonly size: string | null;
  readonly verdict: StoredVerdict | null;
  /** See `ChosenSize`. */
  readonly tier: TierResources | null;
  /** `since`, `scrapedAt` and `latest` are null until collection begins. */
  readonly since: number | null;
  readonly scrapedAt: number | null;
  readonly latest: Sample | null;
}

export interface ChartMarker {
  readonly at: Date;
  readonly kind: 'upgrade' | 'repair' | 'maintenance';
  readonly message: string;
}

type ClusterLoad = Pick<MonitoredCluster, 'id' | 'size' | 'tier' | 'latest'> & { readonly tenantId: string };

export type ScrapedCluster = Pick<MonitoredCluster, 'id' | 'name' | 'managed'>;

export type FleetMonitor = MonitoredCluster & Uptime & { readonly tenant: string };

/** Returns the latest sample, or undefined if it is stale. */
export const currentSample = (
  { latest, scrapedAt }: MonitoredCluster,
  now: number,
  intervalMs: number,
): Sample | undefined => (latest !== null && isFresh(scrapedAt ?? 0, now, intervalMs) ? latest : undefined);

export const chosenSizeOf = ({ size, tier }: Pick<MonitoredCluster, 'size' | 'tier'>): ChosenSize | null =>
  size === null ? null : { size, ...(tier && { tier }) };

const LOAD = Prisma.sql`
  CASE WHEN c.managed THEN c.spec #>> '{controlPlane,source,size}' END AS size,
  c.spec #> '{controlPlane,source,tier}' AS tier, m.state -> 'latest' AS latest`;
const COLUMNS = Prisma.sql`
  c.id, c.name, c.managed, ${currentVerdict('c')} AS verdict, ${LOAD},
  date_part('epoch', m.since) * 1000 AS since, (m.state #>> '{scrape,at}')::float8 AS "scrapedAt"`;
const CLUSTERS = Prisma.sql`clusters c LEFT JOIN cluster_monitors m ON m.cluster_id = c.id`;
const IN_FLEET = Prisma.sql`c.managed AND t.kind <> 'standby' AND c.state = ANY (${MONITORED_STATES})`;
const UPTIME = Prisma.sql`coalesce(sum(up_seconds), 0)::int AS "upSeconds", coalesce(sum(down_seconds), 0)::int AS "downSeconds",
  coalesce(sum(planned_down_seconds), 0)::int AS "plannedDownSeconds"`;

@Injectable()
export class MetricsRepository {
  async findCluster(tx: TenantTx, name: string): Promise<MonitoredCluster | undefined> {
    const [row] = await clientOf(tx).$queryRaw<
      MonitoredCluster[]
    >`SELECT ${COLUMNS} FROM ${CLUSTERS} WHERE c.name = ${name}`;
    return row;
  }

  /** Clusters that have been Ready and are not being deleted. */
  listClusters(tx: TenantTx): Promise<ScrapedCluster[]> {
    return clientOf(tx).$queryRaw`
      SELECT c.id, c.name, c.managed FROM clusters c WHERE c.state = ANY (${MONITORED_STATES}) ORDER BY c.name`;
  }

  /** Returns a cluster's samples, oldest first. */
  async samples(
    tx: TenantTx,
    clusterId: string,
    { hourly, from }: Pick<Grid, 'hourly' | 'from'>,
  ): Promise<Sample[]> {
    const rows = await clientOf(tx).$queryRaw<(Uptime & { at: Date; metrics: (number | null)[] })[]>`
      SELECT at, up_seconds AS "upSeconds", down_seconds AS "downSeconds", to_json(metrics) AS metrics
      FROM cluster_samples WHERE cluster_id = ${clusterId}::uuid AND hourly = ${hourly} AND at >= ${new Date(from)}
      ORDER BY at`;
    return rows.map(({ at, metrics, ...uptime }) => ({
      ...uptime,
      at: at.getTime(),
      values: byMetric((_, index) => metrics[index] ?? undefined),
    }));
  }

  async uptime(tx: TenantTx, clusterId: string, from: number): Promise<Required<Uptime>> {
    const [row] = await clientOf(tx).$queryRaw<[Required<Uptime>]>`
      SELECT ${UPTIME} FROM cluster_samples WHERE cluster_id = ${clusterId}::uuid AND hourly AND at >= ${new Date(from)}`;
    return row;
  }

  /** Returns the latest 50 chart markers, newest first. */
  markers(tx: TenantTx, clusterId: string, from: number): Promise<ChartMarker[]> {
    return clientOf(tx).$queryRaw`
      SELECT * FROM (
        SELECT o.created_at AS at, k.kind, k.message FROM operations o JOIN (VALUES
          ('upgrade', 'upgrade', 'Talos upgrade'), ('upgrade-kubernetes', 'upgrade', 'Kubernetes upgrade'),
          ('restore', 'repair', 'etcd restore'), ('rotate-ca', 'maintenance', 'CA rotation')
        ) k (operation, kind, message) ON k.operation = o.kind WHERE o.cluster_id = ${clusterId}::uuid
        UNION ALL
        SELECT started_at, 'repair', 'Replacing ' || hostname FROM remediations WHERE cluster_id = ${clusterId}::uuid
        UNION ALL
        SELECT last_at, CASE reason WHEN 'EtcdDefragmented' THEN 'maintenance' ELSE 'repair' END, message FROM events
        WHERE cluster_id = ${clusterId}::uuid AND reason IN ('Repairing', 'EtcdSpaceRecovered', 'EtcdDefragmented')
      ) markers WHERE at >= ${new Date(from)} ORDER BY at DESC LIMIT 50`;
  }
}

@Injectable()
export class FleetMetricsRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Lists all tenants' clusters that have been Ready and are not being deleted. */
  listLoads(): Promise<ClusterLoad[]> {
    return this.prisma.$queryRaw`
      SELECT c.id, ${LOAD}, c.tenant_id AS "tenantId" FROM ${CLUSTERS} WHERE c.state = ANY (${MONITORED_STATES})`;
  }

  /** Lists managed control planes with their uptime since `from`. */
  list(from: number): Promise<FleetMonitor[]> {
    return this.prisma.$queryRaw`
      SELECT ${COLUMNS}, t.name AS tenant, u.* FROM ${CLUSTERS} JOIN tenants t ON t.id = c.tenant_id,
        LATERAL (SELECT ${UPTIME} FROM cluster_samples WHERE cluster_id = c.id AND hourly AND at >= ${new Date(from)}) u
      WHERE ${IN_FLEET} ORDER BY t.name, c.name`;
  }

  listNames(): Promise<(ScrapedCluster & { readonly tenant: string })[]> {
    return this.prisma.$queryRaw`
      SELECT c.id, c.name, c.managed, t.name AS tenant FROM clusters c JOIN tenants t ON t.id = c.tenant_id
      WHERE ${IN_FLEET} ORDER BY t.name, c.name`;
  }
}
