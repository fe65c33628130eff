import type { TenantTx } from '../tenancy/tenant-unit-of-work';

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

export interface UsageRows {
  readonly items: UsageRow[];
  readonly workers: WorkerUsageRow[];
}

export abstract class UsageRepository {
  abstract ofTenant(tx: TenantTx, period: ReportPeriod): Promise<UsageRows>;
  /** Returns the usage of all tenants, for platform operators. */
  abstract ofFleet(period: ReportPeriod): Promise<UsageRows>;
}
