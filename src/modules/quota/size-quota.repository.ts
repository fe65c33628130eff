import { Injectable } from '@nestjs/common';
import {
  NO_SIZE_LIMITS,
  type FormerSize,
  type SizeHolding,
  type SizeLimits,
  type SizeTerms,
} from '../../domain/quota/size-quotas';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { json } from '../../database/statements/json-columns';
import type { TenantTx } from '../../database/tenant-unit-of-work';

/** Reads cross tenants, because the defaults and the machines belong to the platform. They see only committed rows. */
@Injectable()
export class SizeQuotaRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  async terms(tenantId: string): Promise<SizeTerms> {
    const [{ own, defaults }] = await this.prisma.$queryRaw<[Record<keyof SizeTerms, SizeLimits | null>]>`
      SELECT (SELECT sizes FROM tenant_quotas WHERE tenant_id = ${tenantId}::uuid) AS own,
             (SELECT sizes FROM quota_defaults LIMIT 1) AS defaults`;
    return { own: own ?? NO_SIZE_LIMITS, defaults: defaults ?? {} };
  }

  /** The tenant's managed control planes, including those that are being deleted. */
  holdings(tenantId: string): Promise<SizeHolding[]> {
    return this.prisma.$queryRaw`
      SELECT c.name AS cluster, s.source AS current, coalesce(s.former_sizes, '[]') AS former,
        (SELECT coalesce(jsonb_agg(jsonb_build_object('shape', r.spec -> 'shape', 'requestedAt', r.created_at)), '[]')
         FROM machine_request_sets rs JOIN machine_requests r ON r.tenant_id = rs.tenant_id AND r.request_set_id = rs.id
         WHERE s.former_sizes IS NOT NULL AND rs.machine_set_id = s.id
           AND r.phase <> 'Deprovisioned' AND r.abandoned_at IS NULL) AS machines
      FROM machine_sets s JOIN clusters c ON c.id = s.cluster_id
      WHERE s.tenant_id = ${tenantId}::uuid AND s.source_kind = 'managed'`;
  }

  async setFormerSizes(tx: TenantTx, clusterId: string, former: readonly FormerSize[]): Promise<void> {
    await clientOf(tx).machineSet.updateMany({
      where: { clusterId, sourceKind: 'managed' },
      data: { formerSizes: json(former) },
    });
  }
}
