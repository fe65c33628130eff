import { Injectable } from '@nestjs/common';
import { countsAsDeleted, type Deletion } from '../../domain/usage/control-plane-usage';
import { Prisma } from '../../generated/prisma/client';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';

export interface ReportPeriod {
  readonly from: Date;
  /** The end of the period, exclusive. */
  readonly to: Date;
}

/** The time that one cluster ran at one tier within a period. */
export interface UsageRow {
  readonly tenant: string;
  readonly cluster: string;
  readonly clusterId: string;
  readonly tier: string;
  readonly hours: number;
  readonly deleted: boolean;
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
  readonly labels: Record<string, string>;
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

async function read(client: Pick<SystemPrisma, '$queryRaw'>, period: ReportPeriod): Promise<UsageRows> {
  const select = async <Row>(key: keyof typeof PERIODS): Promise<Row[]> =>
    (await client.$queryRaw<{ item: string; deletion: Deletion }[]>(hoursIn(PERIODS[key], period))).map(
      ({ item, deletion, ...row }) => ({ ...row, [key]: item, deleted: countsAsDeleted(deletion) }) as Row,
    );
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

  ofTenant(tx: TenantTx, period: ReportPeriod): Promise<UsageRows> {
    return read(clientOf(tx), period);
  }

  /** Returns the usage of all tenants, for platform operators. */
  ofFleet(period: ReportPeriod): Promise<UsageRows> {
    return read(this.prisma, period);
  }
}
