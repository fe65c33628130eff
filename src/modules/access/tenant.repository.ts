import { Injectable } from '@nestjs/common';
import type { GrantTerms } from '../../domain/access/change-role';
import type { Suspension } from '../../domain/access/principal';
import type { InstallationProfile } from '../../domain/clusters/installation-profile';
import type { ExportPolicy } from '../../domain/exports/export-policy';
import { DomainError } from '../../domain/shared/errors';
import { Prisma } from '../../generated/prisma/client';
import { currentVerdict, IS_PLANNED, VERDICT_STATUS } from '../../database/statements/verdict-status';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { translateUnique } from '../../database/prisma/translate-unique';
import { INSERT_OUTBOX } from '../../database/statements/write-outbox';
import { Name } from '../../platform/http/names';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import type { QuotaLimits } from '../../domain/quota/change-quota';
import { lockQuota } from '../../database/quota-lock';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { createFirstQuota } from '../../database/statements/first-quota';
import { matchesLabels } from '../../database/statements/matches-labels';
import { restartNotices } from '../../database/statements/restart-notices';
import type { LabelSelector } from '../../domain/shared/label-selector';

export type TenantLabels = Readonly<Record<string, string>>;

export interface FirstBinding extends GrantTerms {
  readonly id: string;
  readonly issuer: string;
  readonly group: string;
  readonly personal: boolean;
  readonly address: string | null;
  readonly createdBy: string;
}

export interface NewTenant {
  readonly name: string;
  readonly displayName: string;
  readonly labels?: TenantLabels | undefined;
  readonly quota?: QuotaLimits | undefined;
}

export interface TenantRow {
  readonly id: string;
  readonly name: string;
  readonly displayName: string;
  readonly labels: TenantLabels | null;
  readonly kind: 'tenant' | 'platform';
  /** The installation's profile; only the platform tenant can have one. */
  readonly profile: InstallationProfile | null;
  readonly createdAt: Date;
  readonly suspension: Suspension | null;
  readonly exportPolicy: ExportPolicy | null;
  readonly deletedAt: Date | null;
}

export interface TenantFilter {
  readonly deleted: boolean;
  readonly labelSelector?: LabelSelector | undefined;
  readonly name?: string;
}

export interface ClusterCounts {
  readonly total: number;
  readonly atRisk: number;
  /** Planned downtime does not count. */
  readonly unavailable: number;
  readonly restoring: number;
  readonly unknown: number;
}

/** Accesses all tenants, for platform operators and the access check. */
@Injectable()
export class TenantRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  async find(name: string): Promise<TenantRow | undefined> {
    // No request may name the standby tenant, or an operator could get credentials for a tenant's future cluster.
    const where = { name, kind: { not: 'standby' } };
    return ((await this.prisma.tenant.findUnique({ where })) as TenantRow | null) ?? undefined;
  }

  async hasCluster(tenantId: string, name: string): Promise<boolean> {
    return (
      Name.safeParse(name).success && (await this.prisma.cluster.count({ where: { tenantId, name } })) > 0
    );
  }

  async list(
    { size, after }: PageRequest,
    { deleted, labelSelector, name }: TenantFilter,
  ): Promise<Page<TenantRow>> {
    const rows = await this.prisma.$queryRaw<TenantRow[]>`
      SELECT id::text, name, display_name AS "displayName", labels, kind, profile, created_at AS "createdAt", suspension,
             export_policy AS "exportPolicy", deleted_at AS "deletedAt"
      FROM tenants
      WHERE kind = 'tenant' AND (deleted_at IS NOT NULL) = ${deleted} AND name = coalesce(${name ?? null}, name)
        AND name > ${after?.[0] ?? ''} AND ${matchesLabels(Prisma.sql`labels`, labelSelector)}
      ORDER BY name LIMIT ${size + 1}`;
    return cutPage(rows, size, (row) => [row.name]);
  }

  /** Counts each tenant's clusters by their verdict. Tenants without clusters are left out. */
  async countClusters(tenantIds: readonly string[]): Promise<ReadonlyMap<string, ClusterCounts>> {
    const rows = await this.prisma.$queryRaw<(ClusterCounts & { id: string })[]>`
      SELECT tenant_id AS id, count(*)::int AS total,
             count(*) FILTER (WHERE ${VERDICT_STATUS} = 'at-risk' AND NOT ${IS_PLANNED})::int AS "atRisk",
             count(*) FILTER (WHERE ${VERDICT_STATUS} = 'unavailable' AND NOT ${IS_PLANNED})::int AS unavailable,
             count(*) FILTER (WHERE ${VERDICT_STATUS} = 'restoring' AND NOT ${IS_PLANNED})::int AS restoring,
             count(*) FILTER (WHERE ${VERDICT_STATUS} = 'unknown' AND NOT ${IS_PLANNED})::int AS unknown
      FROM (SELECT tenant_id, ${currentVerdict()} AS verdict FROM clusters
            WHERE tenant_id = ANY(${tenantIds}::uuid[]) OFFSET 0) clusters GROUP BY 1`;
    return new Map(rows.map(({ id, ...counts }) => [id, counts]));
  }

  /** The members are written with the tenant's own row, so they can enter no other. Throws TENANT_NAME_TAKEN. */
  async create(
    { name, displayName, labels, quota }: NewTenant,
    { id, bindings }: { readonly id: string; readonly bindings: readonly FirstBinding[] },
  ): Promise<TenantRow> {
    const write = this.prisma.$transaction(async (tx) => {
      const tenant = await tx.tenant.create({
        data: { id, name, displayName, ...(labels && { labels }) },
      });
      await createFirstQuota(tx, tenant.id, quota);
      await tx.roleBinding.createMany({
        data: bindings.map(({ clusters, ...binding }) => ({
          ...binding,
          tenantId: id,
          createdAt: tenant.createdAt,
          clusters: clusters?.map((cluster) => ({ ...cluster })) ?? Prisma.DbNull,
        })),
      });
      return tenant;
    });
    const taken = () =>
      new DomainError(
        'already-exists',
        'TENANT_NAME_TAKEN',
        `a tenant named ${name} already exists or was deleted`,
      );
    return (await translateUnique(write, { tenants_name_key: taken })) as TenantRow;
  }

  /** Reads the transaction's own tenant. */
  async own(tx: TenantTx): Promise<TenantRow> {
    return (await clientOf(tx).tenant.findUniqueOrThrow({ where: { id: tx.tenantId } })) as TenantRow;
  }

  /** Like `own`, but it first waits for other changes of the tenant and for its quota checks, and blocks later ones. */
  async lock(tx: TenantTx): Promise<TenantRow> {
    await lockQuota(tx);
    return this.own(tx);
  }

  async suspend(tx: TenantTx, suspension: Suspension): Promise<void> {
    await clientOf(tx).tenant.updateMany({
      where: { id: tx.tenantId },
      data: { suspension: { ...suspension } },
    });
  }

  async endSuspension(tx: TenantTx): Promise<void> {
    await clientOf(tx).tenant.updateMany({ where: { id: tx.tenantId }, data: { suspension: Prisma.DbNull } });
    await restartNotices(clientOf(tx));
  }

  async setDetails(tx: TenantTx, displayName: string, labels: TenantLabels): Promise<void> {
    await clientOf(tx).tenant.updateMany({ where: { id: tx.tenantId }, data: { displayName, labels } });
  }

  async setExportPolicy(tx: TenantTx, exportPolicy: ExportPolicy): Promise<void> {
    await clientOf(tx).tenant.updateMany({ where: { id: tx.tenantId }, data: { exportPolicy } });
  }

  /**
   * Ends all access to the tenant, and removes its machines and classes. Its audit log and usage records stay.
   * Credentials are revoked and not deleted, so that seeding the installation again cannot bring them back.
   */
  async remove(tx: TenantTx, by: string, at: Date): Promise<void> {
    const client = clientOf(tx);
    const revoke = { where: { revokedAt: null }, data: { revokedAt: at } };
    await client.tenant.updateMany({
      where: { id: tx.tenantId },
      data: { deletedAt: at, suspension: Prisma.DbNull },
    });
    // These entries close the tenant's watches and tunnels.
    await client.$executeRaw`
      ${INSERT_OUTBOX}
      SELECT tenant_id, 'Token', id, 'updated', NULL FROM api_tokens WHERE revoked_at IS NULL
      UNION ALL SELECT tenant_id, 'Machine', id, 'deleted', NULL FROM machines`;
    await client.apiToken.updateMany(revoke);
    await client.invitation.updateMany({ ...revoke, where: { revokedAt: null, acceptedAt: null } });
    await client.providerAgent.updateMany(revoke);
    await client.providerJoinToken.updateMany(revoke);
    await client.machineJoinToken.updateMany(revoke);
    await client.supportSession.updateMany({
      where: { endedAt: null, expiresAt: { gt: at } },
      data: { endedAt: at, endedBy: by },
    });
    await client.supportConsent.deleteMany();
    await client.roleBinding.deleteMany();
    await client.webhook.deleteMany();
    await client.browserSession.deleteMany();
    await client.machineLink.deleteMany();
    await client.machine.deleteMany();
    await client.machineClass.deleteMany();
  }
}
