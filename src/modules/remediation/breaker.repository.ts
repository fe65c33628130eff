import { Injectable } from '@nestjs/common';
import {
  coversProvider,
  MIN_FAILING_CLUSTERS,
  nextBreakers,
  type Breaker,
  type MachineFailure,
  type MachineGroup,
} from '../../domain/remediation/remediation-breaker';
import { Prisma } from '../../generated/prisma/client';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';

type Tx = Prisma.TransactionClient;
type StoredGroup = Omit<MachineGroup, 'failures'> & {
  readonly failures: readonly StoredFailure[] | null;
};
type StoredFailure = Omit<MachineFailure, 'since' | 'disturbedAt'> & {
  readonly since: string;
  readonly disturbedAt: readonly (string | null)[];
};

/** The circuit breakers of remediation. They span tenants, and only the platform's operators see them. */
@Injectable()
export class BreakerRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Counts the failing machines and opens or closes breakers. Safe to call from several workers at once. */
  async refresh(now: Date): Promise<void> {
    await this.prisma.$transaction(async (tx) => {
      await lockBreakers(tx);
      const known = await tx.remediationBreaker.findMany({});
      const next = nextBreakers(await countMachines(tx), known, now);
      if (known.length + next.length === 0) {
        return;
      }
      const { id: tenantId } = await tx.tenant.findFirstOrThrow({ where: { kind: 'platform' } });
      await tx.remediationBreaker.deleteMany({});
      await tx.remediationBreaker.createMany({ data: next.map((breaker) => ({ ...breaker, tenantId })) });
    });
  }

  /** Lists the breakers that currently pause remediation, oldest first. `provider` names one of the platform's. */
  async listOpen(provider?: string): Promise<readonly Breaker[]> {
    const open = await this.prisma.remediationBreaker.findMany({
      where: { releasedAt: null },
      orderBy: [{ openedAt: 'asc' }, { scope: 'asc' }],
    });
    if (provider === undefined || open.length === 0) {
      return open;
    }
    const found = await this.prisma.provider.findFirst({ where: { name: provider, hidden: true } });
    return found === null ? [] : open.filter((breaker) => coversProvider(breaker, found.id));
  }

  /** Releases one open breaker, or all of them. @returns those that were released. */
  async release(tx: TenantTx, id: string | undefined, releasedAt: Date): Promise<readonly Breaker[]> {
    await lockBreakers(clientOf(tx));
    return clientOf(tx).remediationBreaker.updateManyAndReturn({
      where: { releasedAt: null, ...(id !== undefined && { id }) },
      data: { releasedAt },
    });
  }
}

async function lockBreakers(tx: Tx): Promise<void> {
  await tx.$executeRaw`SELECT pg_advisory_xact_lock(hashtextextended('remediation breakers', 0))`;
}

/** Spares a healthy fleet the count. The inner condition is that of machines_failing_idx. */
const MAY_HAVE_BREAKERS =
  Prisma.raw(`(EXISTS (SELECT FROM remediation_breakers) OR ${MIN_FAILING_CLUSTERS} <= (
  SELECT count(*) FROM machines WHERE request_id IS NOT NULL
    AND ((history -> 'outages') ?| '{talos,machine}' OR missing_since IS NOT NULL OR gone_at IS NOT NULL)))`);

/**
 * Counts machines for the circuit breaker, except those being wiped or removed. Tenant-controlled checks are ignored.
 * Tenants can shut down workers of an offered class, so those do not count toward the installation's breaker.
 */
async function countMachines(tx: Tx): Promise<readonly MachineGroup[]> {
  const groups = await tx.$queryRaw<StoredGroup[]>`
    WITH running AS (
      SELECT m.provider_id, m.failure_domain, m.cluster_id, m.facts, coalesce(c.tenant_id, m.tenant_id) AS owner_id,
             coalesce(m.missing_since, m.gone_at) IS NULL AS listed,
             least(coalesce(m.history #>> '{outages,talos,since}', m.history #>> '{outages,machine,since}')::timestamptz,
                   m.missing_since, m.gone_at) AS since,
             (m.upgrade IS NOT NULL AND m.upgrade ->> 'failure' IS DISTINCT FROM 'RolledBack')
               OR c.restore IS NOT NULL AS planned,
             m.config_applied_at, m.repair ->> 'at' AS repaired_at
      FROM machines m JOIN machine_requests r ON r.id = m.request_id LEFT JOIN clusters c ON c.id = m.cluster_id
      WHERE m.history ->> 'healthyAt' IS NOT NULL AND m.reset_sent_at IS NULL AND r.deprovision_requested_at IS NULL
        AND r.ordered_by IS DISTINCT FROM standby_tenant_id() AND ${MAY_HAVE_BREAKERS}
    )
    SELECT p.id::text AS "providerId", failure_domain AS "failureDomain", t.name || '/' || p.name AS "providerName",
           t.kind = 'platform' AND p.id NOT IN (SELECT provider_id FROM machine_classes WHERE default_quota IS NOT NULL) AS "ofPlatform",
           CASE WHEN t.kind = 'platform' AND p.id IN (SELECT provider_id FROM machine_classes WHERE default_quota IS NOT NULL)
                THEN jsonb_agg(DISTINCT owner_id) END AS "sharedBy",
           count(*)::int AS machines,
           jsonb_agg(jsonb_build_object(
             'clusterId', cluster_id, 'tenantId', owner_id, 'since', since, 'isReachable', listed AND facts ->> 'contact' = 'configured',
             'isPlanned', planned, 'disturbedAt', jsonb_build_array(config_applied_at, repaired_at)
           )) FILTER (WHERE since IS NOT NULL) AS failures
    FROM running JOIN providers p ON p.id = provider_id JOIN tenants t ON t.id = p.tenant_id
    GROUP BY p.id, t.id, failure_domain`;
  return groups.map((group) => ({
    ...group,
    failures: (group.failures ?? []).map((failure) => ({
      ...failure,
      since: new Date(failure.since),
      disturbedAt: failure.disturbedAt.flatMap((at) => (at === null ? [] : new Date(at))),
    })),
  }));
}
