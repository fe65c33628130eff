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

const DELETION = Prisma.sql`json_build_object(
  'isGone', c.id IS NULL, 'deleteRequestedAt', c.delete_requested_at, 'pause', c.pause) AS deletion`;

const usageIn = ({ from, to }: ReportPeriod): Prisma.Sql => Prisma.sql`
  SELECT t.name AS tenant, u.cluster_name AS cluster, u.cluster_id AS "clusterId", u.tier,
    round(extract(epoch FROM sum(overlap))::numeric / 3600, 4)::float8 AS hours,
    ${DELETION}
  FROM usage_periods u JOIN tenants t ON t.id = u.tenant_id LEFT JOIN clusters c ON c.id = u.cluster_id,
    LATERAL (SELECT least(u.ended_at, now(), ${to}) - greatest(u.started_at, ${from}) AS overlap) o
  WHERE overlap > interval '0'
  GROUP BY 1, 2, 3, 4, c.id ORDER BY 1, 2, min(u.started_at)`;

const workerUsageIn = ({ from, to }: ReportPeriod): Prisma.Sql => Prisma.sql`
  SELECT t.name AS tenant, u.cluster_name AS cluster, u.cluster_id AS "clusterId", u.class_name AS "machineClass",
         round(extract(epoch FROM sum(overlap))::numeric / 3600, 4)::float8 AS hours,
         ${DELETION}
  FROM worker_usage_periods u JOIN tenants t ON t.id = u.tenant_id LEFT JOIN clusters c ON c.id = u.cluster_id,
       LATERAL (SELECT least(u.ended_at, now(), ${to}) - greatest(u.started_at, ${from}) AS overlap) o
  WHERE overlap > interval '0'
  GROUP BY 1, 2, 3, 4, c.id ORDER BY 1, 2, min(u.started_at)`;

const addressUsageIn = ({ from, to }: ReportPeriod): Prisma.Sql => Prisma.sql`
  SELECT t.name AS tenant, u.cluster_name AS cluster, u.cluster_id AS "clusterId", u.address,
         round(extract(epoch FROM sum(overlap))::numeric / 3600, 4)::float8 AS hours,
         ${DELETION}
  FROM service_addresses u JOIN tenants t ON t.id = u.tenant_id LEFT JOIN clusters c ON c.id = u.cluster_id,
       LATERAL (SELECT least(u.released_at, now(), ${to}) - greatest(u.assigned_at, ${from}) AS overlap) o
  WHERE overlap > interval '0' AND u.cluster_name IS NOT NULL
  GROUP BY 1, 2, 3, 4, c.id ORDER BY 1, 2, min(u.assigned_at), 4`;

async function read(client: Pick<SystemPrisma, '$queryRaw'>, period: ReportPeriod): Promise<UsageRows> {
  const select = async <Row>(query: Prisma.Sql): Promise<Row[]> =>
    (await client.$queryRaw<{ deletion: Deletion }[]>(query)).map(
      ({ deletion, ...row }) => ({ ...row, deleted: countsAsDeleted(deletion) }) as Row,
    );
  const items = await select<UsageRow>(usageIn(period));
  const workers = await select<WorkerUsageRow>(workerUsageIn(period));
  const serviceAddresses = await select<AddressUsageRow>(addressUsageIn(period));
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
