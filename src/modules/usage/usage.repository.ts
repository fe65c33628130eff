import { Injectable } from '@nestjs/common';
import { countsAsDeleted, type Deletion } from '../../domain/usage/control-plane-usage';
import { Prisma } from '../../generated/prisma/client';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';

interface ReportPeriod {
  readonly from: Date;
  /** The end of the period, exclusive. */
  readonly to: Date;
}

export interface UsageRequest extends ReportPeriod {
  /** The keys of the cluster labels to report. */
  readonly clusterLabels?: readonly string[] | undefined;
}

type Labels = Record<string, string>;

/** The time that one cluster ran at one tier within a period. */
export interface UsageRow {
  readonly tenant: string;
  readonly cluster: string;
  readonly clusterId: string;
  readonly tier: string;
  readonly hours: number;
  readonly deleted: boolean;
  /** Those of the requested labels that the cluster has, or had when it was deleted. */
  readonly clusterLabels?: Labels;
}

/** The time that one cluster's workers of one offered class existed within a period, added up. */
export interface WorkerUsageRow extends Omit<UsageRow, 'tier'> {
  readonly machineClass: string;
}

/** The time that one cluster had one service address within a period. */
export interface AddressUsageRow extends Omit<UsageRow, 'tier'> {
  readonly address: string;
}

/** A tenant's current display name and labels. */
export interface UsageTenant {
  readonly name: string;
  readonly displayName: string;
  readonly labels: Labels;
}

export interface UsageRows {
  /** The tenants that the other rows name. */
  readonly tenants: UsageTenant[];
  readonly items: UsageRow[];
  readonly workers: WorkerUsageRow[];
  readonly serviceAddresses: AddressUsageRow[];
}

/** `periods` has `tenant_id`, `cluster_id`, `cluster_name`, `started_at`, `ended_at`, and the billed thing as `item`. */
const hoursIn = (periods: Prisma.Sql, { from, to }: ReportPeriod): Prisma.Sql => Prisma.sql`
  SELECT t.name AS tenant, u.cluster_name AS cluster, u.cluster_id AS "clusterId", u.item,
    round(extract(epoch FROM sum(overlap))::numeric / 3600, 4)::float8 AS hours,
    json_build_object('isGone', c.id IS NULL, 'deleteRequestedAt', c.delete_requested_at, 'pause', c.pause) AS deletion
  FROM (${periods}) u JOIN tenants t ON t.id = u.tenant_id LEFT JOIN clusters c ON c.id = u.cluster_id,
    LATERAL (SELECT least(u.ended_at, now(), ${to}) - greatest(u.started_at, ${from}) AS overlap) o
  WHERE overlap > interval '0'
  GROUP BY 1, 2, 3, 4, c.id ORDER BY 1, 2, min(u.started_at), 4`;

const PERIODS = {
  tier: Prisma.sql`SELECT *, tier AS item FROM usage_periods`,
  machineClass: Prisma.sql`SELECT *, class_name AS item FROM worker_usage_periods`,
  address: Prisma.sql`SELECT *, address AS item, assigned_at AS started_at, released_at AS ended_at
                      FROM service_addresses WHERE cluster_name IS NOT NULL`,
};

type Client = Pick<SystemPrisma, '$queryRaw'>;

/** Only the requested keys leave the database, because operators may not read a tenant's template. */
async function withLabels<Row extends Pick<UsageRow, 'clusterId'>>(
  client: Client,
  rows: Row[],
  keys: readonly string[] | undefined,
): Promise<Row[]> {
  if (keys === undefined) {
    return rows;
  }
  const ids = [...new Set(rows.map(({ clusterId }) => clusterId))];
  const found = await client.$queryRaw<{ id: string; labels: Labels }[]>`
    SELECT id::text, jsonb_object_agg(key, labels -> key) AS labels
    FROM (SELECT id, spec -> 'labels' AS labels FROM clusters WHERE id = ANY (${ids}::uuid[])
          UNION ALL SELECT cluster_id, labels FROM deleted_cluster_labels WHERE cluster_id = ANY (${ids}::uuid[])
          OFFSET 0) labelled, unnest(${keys}::text[]) AS key
    WHERE labels -> key IS NOT NULL GROUP BY id`;
  const byCluster = new Map(found.map(({ id, labels }) => [id, labels]));
  return rows.map((row) => ({ ...row, clusterLabels: byCluster.get(row.clusterId) ?? {} }));
}

async function read(client: Client, period: UsageRequest): Promise<UsageRows> {
  const select = async <Row extends Omit<UsageRow, 'tier'>>(key: keyof typeof PERIODS): Promise<Row[]> => {
    const found = await client.$queryRaw<{ item: string; deletion: Deletion }[]>(
      hoursIn(PERIODS[key], period),
    );
    const rows = found.map(
      ({ item, deletion, ...row }) => ({ ...row, [key]: item, deleted: countsAsDeleted(deletion) }) as Row,
    );
    return withLabels(client, rows, period.clusterLabels);
  };
  const items = await select<UsageRow>('tier');
  const workers = await select<WorkerUsageRow>('machineClass');
  const serviceAddresses = await select<AddressUsageRow>('address');
  const names = new Set([...items, ...workers, ...serviceAddresses].map(({ tenant }) => tenant));
  const tenants = await client.$queryRaw<UsageTenant[]>`
    SELECT name, display_name AS "displayName", coalesce(labels, '{}') AS labels
    FROM tenants WHERE name = ANY (${[...names]}::text[]) ORDER BY name`;
  return { tenants, items, workers, serviceAddresses };
}

@Injectable()
export class UsageRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  ofTenant(tx: TenantTx, period: UsageRequest): Promise<UsageRows> {
    return read(clientOf(tx), period);
  }

  /** Returns the usage of all tenants, for platform operators. */
  ofFleet(period: UsageRequest): Promise<UsageRows> {
    return read(this.prisma, period);
  }
}
