import {
  DEFAULT_QUOTA,
  refuseBeyondQuota,
  type Amounts,
  type QuotaKind,
} from '../../../domain/quota/check-quota';
import { QuotaRepository, type QuotaLimits } from '../../../modules/quota/quota.repository';
import type { TenantTx } from '../../../modules/tenancy/tenant-unit-of-work';
import { acrossTenant, clientOf } from '../prisma-tenant-unit-of-work';
import { DomainError } from '../../../domain/shared/errors';

export class PrismaQuotaRepository extends QuotaRepository {
  async limits(tx: TenantTx): Promise<Amounts> {
    const row = await clientOf(tx).tenantQuota.findUnique({ where: { tenantId: tx.tenantId } });
    return {
      clusters: row?.clusters ?? DEFAULT_QUOTA.clusters,
      machines: row?.machines ?? DEFAULT_QUOTA.machines,
      tokens: row?.tokens ?? DEFAULT_QUOTA.tokens,
    };
  }

  async used(tx: TenantTx): Promise<Amounts> {
    const [found] = await clientOf(tx).$queryRaw<Amounts[]>`
      SELECT (SELECT count(*)::int FROM clusters) AS clusters,
             (SELECT coalesce(sum(replicas), 0)::int FROM machine_sets WHERE source_kind <> 'managed') AS machines,
             (SELECT count(*)::int FROM api_tokens
              WHERE subject IS NULL AND revoked_at IS NULL AND (expires_at IS NULL OR expires_at > now())) AS tokens
      FROM tenants WHERE id = ${tx.tenantId}::uuid AND deleted_at IS NULL`;
    // A request that waited for the quota lock may find that the tenant was deleted meanwhile.
    if (found === undefined) {
      throw new DomainError('not-found', 'TENANT_DELETED', 'the tenant is deleted');
    }
    return found;
  }

  async write(tx: TenantTx, limits: QuotaLimits): Promise<void> {
    const { clusters = null, machines = null, tokens = null } = limits;
    const data = { clusters, machines, tokens, ...(limits.classes && { classes: limits.classes }) };
    const { tenantId } = tx;
    await clientOf(tx).tenantQuota.upsert({
      where: { tenantId },
      create: { tenantId, ...data },
      update: data,
    });
  }

  async admit(tx: TenantTx, kind: QuotaKind, more = 0): Promise<void> {
    await lockQuota(tx);
    const { limits, used } = await acrossTenant(tx, async () => ({
      limits: await this.limits(tx),
      used: await this.used(tx),
    }));
    refuseBeyondQuota(kind, used[kind] + more, limits[kind]);
  }
}

/** Serializes the tenant's quota checks until the transaction ends. */
export async function lockQuota(tx: TenantTx): Promise<void> {
  await clientOf(tx)
    .$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended('quota:' || ${tx.tenantId}, 0))`;
}
