import { Injectable, Logger } from '@nestjs/common';
import type { ClusterSpec } from '../../../domain/clusters/cluster-spec';
import type { PoolTarget, ProviderLoad } from '../../../domain/standbys/plan-pools';
import { STANDBY_TENANT_ID, type Standby } from '../../../domain/standbys/standby';
import { currentReach } from '../../../database/cluster-reach';
import { json } from '../../../database/statements/json-columns';
import { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { afterCommit, clientOf } from '../../../database/prisma/prisma-tenant-unit-of-work';
import { OPEN } from '../../../database/statements/machine-request-statements';
import { INSERT_OUTBOX } from '../../../database/statements/write-outbox';
import { Prisma } from '../../../generated/prisma/client';
import { newId } from '../../../platform/ids';
import type { TenantTx } from '../../../database/tenant-unit-of-work';

/** What an operator chose for a pool. An empty version follows the default for new clusters. */
export interface PoolKey {
  readonly size: string;
  readonly provider: string;
  readonly talosVersion: string;
  readonly kubernetesVersion: string;
}

export interface PoolRow extends PoolKey, PoolTarget {
  readonly hits: number;
  readonly misses: number;
}

/** The pools' counts limit the standbys, so their tenant's quota must not. */
const NO_LIMIT = 2 ** 31 - 1;
/** The journal is written every 2 seconds. */
const JOURNAL_BEHIND_SECONDS = 10;

/** Pools belong to the platform tenant and standbys to the standby tenant, so methods without a `tx` work across tenants. */
@Injectable()
export class StandbyRepository {
  private readonly logger = new Logger(StandbyRepository.name);

  constructor(private readonly prisma: SystemPrisma) {}

  async listPools(): Promise<readonly PoolRow[]> {
    return (await this.prisma.standbyPool.findMany({ orderBy: { id: 'asc' } })) as unknown as PoolRow[];
  }

  async hasPool(tx: TenantTx, key: PoolKey): Promise<boolean> {
    return (await clientOf(tx).standbyPool.count({ where: key })) > 0;
  }

  async putPool(tx: TenantTx, key: PoolKey, count: number, spec: ClusterSpec): Promise<void> {
    const unique = { ...key, tenantId: tx.tenantId };
    const values = { count, spec: json(spec), problem: null };
    await clientOf(tx).standbyPool.upsert({
      where: { key: unique },
      create: { id: newId(), ...unique, ...values },
      update: values,
    });
  }

  /** False if there is no such pool. */
  async removePool(tx: TenantTx, key: PoolKey): Promise<boolean> {
    return (await clientOf(tx).standbyPool.deleteMany({ where: key })).count > 0;
  }

  async updateTarget(id: string, { spec, problem }: Pick<PoolTarget, 'spec' | 'problem'>): Promise<void> {
    await this.prisma.standbyPool.updateMany({ where: { id }, data: { spec: json(spec), problem } });
  }

  /** Counts a sync if it commits. The pool is not the tenant's, so the count needs another connection. */
  countSync(tx: TenantTx, id: string, outcome: 'hits' | 'misses'): void {
    afterCommit(tx, () => {
      this.prisma.standbyPool
        .updateMany({ where: { id }, data: { [outcome]: { increment: 1 } } })
        .catch((error: unknown) =>
          this.logger.warn(`cannot count a sync for its standby pool: ${String(error)}`),
        );
    });
  }

  /** Creates the standby tenant unless it exists. */
  async ensureTenant(): Promise<void> {
    // The underscore keeps the name from clashing with that of any other tenant.
    const tenant = { id: STANDBY_TENANT_ID, name: '_standby', displayName: 'Standbys', kind: 'standby' };
    await this.prisma.tenant.createMany({ data: tenant, skipDuplicates: true });
    const quota = { tenantId: STANDBY_TENANT_ID, clusters: NO_LIMIT };
    await this.prisma.tenantQuota.createMany({ data: quota, skipDuplicates: true });
  }

  /** Oldest first. */
  listStandbys(): Promise<readonly Standby[]> {
    return this.prisma.$queryRaw<Standby[]>`
      SELECT id::text, name, spec, endpoint_host AS "endpointHost", state, conditions, created_at AS "createdAt",
             hidden_nodes AS "hiddenNodes", konnectivity_default AS "konnectivityDefault",
             embedded_discovery AS "embeddedDiscovery", config_revision AS "configRevision",
             delete_requested_at IS NOT NULL AS "isDeleting", recovery IS NOT NULL AS "isHeld",
             CASE standby_timeline = (SELECT timeline FROM journal_state)
               WHEN true THEN 'current' WHEN false THEN 'earlier' END AS timeline,
             EXISTS (SELECT FROM operations o WHERE o.tenant_id = c.tenant_id AND o.cluster_id = c.id
                     AND o.state IN ('Pending', 'Running')) AS "hasOpenOperation",
             EXISTS (SELECT FROM machine_sets s JOIN machine_request_sets rs ON rs.machine_set_id = s.id
                     JOIN providers p ON p.id = rs.provider_id WHERE s.cluster_id = c.id AND s.source_kind = 'managed'
                     AND array_position(p.alias || p.more_aliases, s.source ->> 'provider') IS NULL) AS "isMisplaced"
      FROM clusters c WHERE tenant_id = standby_tenant_id() ORDER BY id`;
  }

  listLoads(): Promise<readonly ProviderLoad[]> {
    return this.prisma.$queryRaw<ProviderLoad[]>`
      SELECT unnest(p.alias || p.more_aliases) AS provider, bool_or(of_tenant OR phase = 'Failed') AS "isBusy",
             bool_or(of_tenant AND failure IS NOT DISTINCT FROM 'CAPACITY_DEPLETED') AS "isFull"
      FROM (
        SELECT provider_id, phase, last_error ->> 'code' AS failure,
               ordered_by IS DISTINCT FROM standby_tenant_id() AS of_tenant
        FROM machine_requests
        WHERE ${OPEN} AND deprovision_requested_at IS NULL
          AND (phase = 'Pending' OR phase = 'Failed' AND next_attempt_at IS NOT NULL)
      ) waiting JOIN providers p ON p.id = provider_id
      WHERE p.alias IS NOT NULL GROUP BY p.id`;
  }

  /** Lets a new standby be claimed for as long as the journal's timeline lasts. */
  async admit(name: string): Promise<void> {
    await this.prisma.$executeRaw`
      UPDATE clusters SET standby_timeline = (SELECT timeline FROM journal_state)
      WHERE tenant_id = standby_tenant_id() AND name = ${name}`;
  }

  /** Puts a standby on hold, as a platform restore does, and takes it out of its pool for good. */
  async hold(id: string): Promise<void> {
    await this.prisma.$executeRaw`
      WITH held AS (
        UPDATE clusters
        SET standby_timeline = NULL, recovery = coalesce(recovery, jsonb_build_object('at', now(), 'backupAt', now()))
        WHERE tenant_id = standby_tenant_id() AND id = ${id}::uuid RETURNING tenant_id, id
      )
      ${INSERT_OUTBOX}
      SELECT tenant_id, 'Cluster', id, 'updated', 'cluster:' || id FROM held`;
  }

  /** Whether a change has waited for the journal for longer than a working backup store takes. */
  async isJournalBehind(): Promise<boolean> {
    const [oldest] = await this.prisma.$queryRaw<{ isOld: boolean }[]>`
      SELECT changed_at < now() - ${JOURNAL_BEHIND_SECONDS} * interval '1 second' AS "isOld"
      FROM journal_outbox ORDER BY id LIMIT 1`;
    return oldest?.isOld === true;
  }

  /** Moves one of the candidates to the transaction's tenant, and returns its ID. Undefined if all are taken. */
  async claim(tx: TenantTx, candidates: readonly string[], name: string): Promise<string | undefined> {
    const claim =
      currentReach() === undefined ? Prisma.sql`claim_standby` : Prisma.sql`claim_standby_by_name`;
    const [row] = await clientOf(tx).$queryRaw<{ id: string | null }[]>`
      SELECT ${claim}(${[...candidates]}::uuid[], ${name})::text AS id`;
    return row?.id ?? undefined;
  }
}
