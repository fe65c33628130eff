import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { clientOf } from '../../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../../database/tenant-unit-of-work';
import type { ExpiryRecord } from '../../../domain/clusters/lifetime';

export interface ExpiringCluster {
  readonly tenantId: string;
  readonly name: string;
  readonly expiry: ExpiryRecord;
  readonly now: Date;
}

export interface ExpirySurroundings {
  readonly isFrozen: boolean;
  readonly isSuspended: boolean;
  readonly now: Date;
}

/** The workers take turns with a cluster, so all of them go by the database's clock. */
@Injectable()
export class ExpiryRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** The clusters of all tenants that have a lifetime, and whose deletion has not begun. */
  list(): Promise<ExpiringCluster[]> {
    return this.prisma.$queryRaw<ExpiringCluster[]>`
      SELECT tenant_id::text AS "tenantId", name, expiry, now() FROM clusters
      WHERE expires_at IS NOT NULL AND expiry IS NOT NULL AND delete_requested_at IS NULL ORDER BY expiry ->> 'checkedAt'`;
  }

  async surroundings(tx: TenantTx): Promise<ExpirySurroundings> {
    // Row-level security hides a freeze from a tenant's transaction.
    const [found] = await this.prisma.$queryRaw<[ExpirySurroundings]>`
      SELECT EXISTS (SELECT FROM platform_freezes) AS "isFrozen", suspension IS NOT NULL AS "isSuspended",
             clock_timestamp() AS now
      FROM tenants WHERE id = ${tx.tenantId}::uuid`;
    return found;
  }

  /** No client sees this change, so the row keeps its version. */
  async recordCheck(tx: TenantTx, id: string, expiry: ExpiryRecord): Promise<void> {
    await clientOf(tx).cluster.updateMany({ where: { id }, data: { expiry: { ...expiry } } });
  }
}
