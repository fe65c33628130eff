import { Injectable } from '@nestjs/common';
import {
  DEFAULT_QUOTA,
  NO_QUOTA_DEFAULTS,
  refuseBeyondQuota,
  type Amounts,
  type QuotaDefaults,
  type QuotaKind,
} from '../../domain/quota/check-quota';
import { DomainError } from '../../domain/shared/errors';
import { acrossTenant, clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { lockQuota } from '../../database/quota-lock';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { Prisma } from '../../generated/prisma/client';
import {
  changeAmounts,
  changeLimits,
  type QuotaChange,
  type QuotaLimits,
} from '../../domain/quota/change-quota';
import { NO_SIZE_LIMITS, type SizeLimits } from '../../domain/quota/size-quotas';

@Injectable()
export class QuotaRepository {
  async limits(tx: TenantTx): Promise<Amounts> {
    const where = { tenantId: tx.tenantId };
    return limitsOf(await acrossTenant(tx, () => clientOf(tx).tenantQuota.findUnique({ where })));
  }

  async used(tx: TenantTx): Promise<Amounts> {
    return (await standing(tx)).used;
  }

  /** Omitted limits of clusters, machines and tokens are reset to their defaults. The others stay. */
  async write(tx: TenantTx, limits: QuotaLimits, defaults: QuotaDefaults): Promise<void> {
    const { clusters = defaults.clusters, machines = defaults.machines, tokens = defaults.tokens } = limits;
    const { classes, sizes, serviceAddresses } = limits;
    const data = {
      clusters,
      machines,
      tokens,
      ...(serviceAddresses !== undefined && { serviceAddresses }),
      ...(classes && { classes }),
      ...(sizes && { sizes }),
    };
    await lockQuota(tx);
    await store(tx, data);
  }

  /** Changes only the limits that `change` names. */
  async change(tx: TenantTx, change: QuotaChange, defaults: QuotaDefaults): Promise<void> {
    await lockQuota(tx);
    const row = await clientOf(tx).tenantQuota.findUnique({ where: { tenantId: tx.tenantId } });
    await store(tx, {
      ...changeAmounts(row ?? NO_QUOTA_DEFAULTS, change, defaults),
      classes: changeLimits((row?.classes ?? {}) as Record<string, number>, change.classes),
      sizes: changeLimits((row?.sizes ?? NO_SIZE_LIMITS) as SizeLimits, change.sizes),
    });
  }

  /** Checks that the quota has room for `more`, but reserves none. Throws QUOTA_EXCEEDED. */
  async check(tx: TenantTx, more: Partial<Amounts>): Promise<void> {
    const { limits, used } = await acrossTenant(tx, () => standing(tx));
    for (const [kind, amount] of Object.entries(more) as [QuotaKind, number][]) {
      refuseBeyondQuota(kind, used[kind] + amount, limits[kind]);
    }
  }

  /** Checks the quota with this transaction's rows. Other checks of the tenant wait until it ends, so call it late. */
  async admit(tx: TenantTx, ...kinds: readonly QuotaKind[]): Promise<void> {
    await lockQuota(tx);
    await this.check(tx, Object.fromEntries(kinds.map((kind) => [kind, 0])));
  }
}

async function store(tx: TenantTx, data: Omit<Prisma.TenantQuotaCreateInput, 'tenantId'>): Promise<void> {
  const { tenantId } = tx;
  await clientOf(tx).tenantQuota.upsert({ where: { tenantId }, create: { tenantId, ...data }, update: data });
}

type StoredLimits = Readonly<Record<QuotaKind, number | null>> | null;

export const limitsOf = (row: StoredLimits): Amounts => ({
  clusters: row?.clusters ?? DEFAULT_QUOTA.clusters,
  machines: row?.machines ?? DEFAULT_QUOTA.machines,
  tokens: row?.tokens ?? DEFAULT_QUOTA.tokens,
  serviceAddresses: row?.serviceAddresses ?? DEFAULT_QUOTA.serviceAddresses,
});

/** One statement, because it runs under the tenant's quota lock. */
async function standing(tx: TenantTx): Promise<{ readonly limits: Amounts; readonly used: Amounts }> {
  const [found] = await clientOf(tx).$queryRaw<(Amounts & { readonly limits: StoredLimits })[]>`
    SELECT (SELECT count(*)::int FROM clusters) AS clusters,
           (SELECT coalesce(sum(replicas), 0)::int FROM machine_sets WHERE source_kind <> 'managed') AS machines,
           (SELECT count(*)::int FROM api_tokens
            WHERE subject IS NULL AND revoked_at IS NULL AND (expires_at IS NULL OR expires_at > now())) AS tokens,
           (SELECT count(cluster_name)::int FROM service_addresses WHERE released_at IS NULL) AS "serviceAddresses",
           (SELECT to_jsonb(q) || jsonb_build_object('serviceAddresses', q.service_addresses)
            FROM tenant_quotas q WHERE q.tenant_id = t.id) AS limits
    FROM tenants t WHERE id = ${tx.tenantId}::uuid AND deleted_at IS NULL`;
  // A request that waited for the quota lock may find that the tenant was deleted meanwhile.
  if (found === undefined) {
    throw new DomainError('not-found', 'TENANT_DELETED', 'the tenant is deleted');
  }
  const { limits, ...used } = found;
  return { limits: limitsOf(limits), used };
}
