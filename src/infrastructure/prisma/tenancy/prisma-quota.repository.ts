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
    return limitsOf(await clientOf(tx).tenantQuota.findUnique({ where: { tenantId: tx.tenantId } }));
  }

  async used(tx: TenantTx): Promise<Amounts> {
    return (await standing(tx)).used;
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

  async check(tx: TenantTx, more: Partial<Amounts>): Promise<void> {
    const { limits, used } = await acrossTenant(tx, () => standing(tx));
    for (const [kind, amount] of Object.entries(more) as [QuotaKind, number][]) {
      refuseBeyondQuota(kind, used[kind] + amount, limits[kind]);
    }
  }

  async admit(tx: TenantTx, ...kinds: readonly QuotaKind[]): Promise<void> {
    await lockQuota(tx);
    await this.check(tx, Object.fromEntries(kinds.map((kind) => [kind, 0])));
  }
}

type StoredLimits = Readonly<Record<QuotaKind, number | null>> | null;

const limitsOf = (row: StoredLimits): Amounts => ({
  clusters: row?.clusters ?? DEFAULT_QUOTA.clusters,
  machines: row?.machines ?? DEFAULT_QUOTA.machines,
  tokens: row?.tokens ?? DEFAULT_QUOTA.tokens,
});

/** One statement, because it runs under the tenant's quota lock. */
async function standing(tx: TenantTx): Promise<{ readonly limits: Amounts; readonly used: Amounts }> {
  const [found] = await clientOf(tx).$queryRaw<(Amounts & { readonly limits: StoredLimits })[]>`
    SELECT (SELECT count(*)::int FROM clusters) AS clusters,
           (SELECT coalesce(sum(replicas), 0)::int FROM machine_sets WHERE source_kind <> 'managed') AS machines,
           (SELECT count(*)::int FROM api_tokens
            WHERE subject IS NULL AND revoked_at IS NULL AND (expires_at IS NULL OR expires_at > now())) AS tokens,
           (SELECT to_json(q) FROM tenant_quotas q WHERE q.tenant_id = t.id) AS limits
    FROM tenants t WHERE id = ${tx.tenantId}::uuid AND deleted_at IS NULL`;
  // A request that waited for the quota lock may find that the tenant was deleted meanwhile.
  if (found === undefined) {
    throw new DomainError('not-found', 'TENANT_DELETED', 'the tenant is deleted');
  }
  const { limits, ...used } = found;
  return { limits: limitsOf(limits), used };
}

/** Serializes the tenant's quota checks until the transaction ends. */
export async function lockQuota(tx: TenantTx): Promise<void> {
  await clientOf(tx)
    .$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended('quota:' || ${tx.tenantId}, 0))`;
}
