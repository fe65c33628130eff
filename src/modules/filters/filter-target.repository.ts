import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { isIndexed, type IndexedColumn } from '../../database/statements/audit-indexes';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { Prisma } from '../../generated/prisma/client';

const ONLY_ID = { id: true } as const;

/** Whether the things that filters name exist. Only the routes of operators use the methods without a transaction. */
@Injectable()
export class FilterTargetRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** A deleted cluster counts while it has operations. One that the caller cannot see does not. */
  hasCluster(tx: TenantTx, name: string): Promise<boolean> {
    return hasOrHadCluster(clientOf(tx), name);
  }

  async hasBackupsOf(tx: TenantTx, clusterName: string): Promise<boolean> {
    return (await clientOf(tx).etcdBackup.findFirst({ where: { clusterName }, select: ONLY_ID })) !== null;
  }

  hasClusterInFleet(name: string): Promise<boolean> {
    return hasOrHadCluster(this.prisma, name);
  }

  async hasProvider(tx: TenantTx, name: string): Promise<boolean> {
    return (await clientOf(tx).provider.count({ where: { name } })) > 0;
  }

  async hasToken(tx: TenantTx, name: string): Promise<boolean> {
    return (await clientOf(tx).apiToken.count({ where: { name, subject: null } })) > 0;
  }

  /** Whether some entry of the audit log has one of the values. */
  async hasEntry(tx: TenantTx, column: IndexedColumn, values: readonly string[]): Promise<boolean> {
    const rows = await clientOf(tx).$queryRaw<unknown[]>`
      SELECT 1 FROM audit_events WHERE tenant_id = ${tx.tenantId}::uuid
        AND ${Prisma.raw(column)} = ANY (${[...values]}::text[]) AND ${Prisma.raw(isIndexed(column))} LIMIT 1`;
    return rows.length > 0;
  }

  async hasTenant(name: string): Promise<boolean> {
    return (await this.prisma.tenant.count({ where: { name } })) > 0;
  }

  async hasPlatformProvider(name: string): Promise<boolean> {
    return (await this.prisma.provider.count({ where: { name, hidden: true } })) > 0;
  }

  /** An empty host counts while an agent reports it, or while it is closed. */
  async hasFailureDomain(name: string): Promise<boolean> {
    const named = JSON.stringify([{ name }]);
    const rows = await this.prisma.$queryRaw<unknown[]>`
      SELECT 1 FROM providers p WHERE p.hidden AND (
        p.closed_domains @> ${named}::jsonb
        OR EXISTS (SELECT FROM provider_agents a WHERE a.provider_id = p.id AND a.capacity -> 'domains' @> ${named}::jsonb)
        OR EXISTS (SELECT FROM machines m WHERE m.provider_id = p.id AND m.failure_domain = ${name}))`;
    return rows.length > 0;
  }
}

async function hasOrHadCluster(client: Prisma.TransactionClient, name: string): Promise<boolean> {
  const found =
    (await client.cluster.findFirst({ where: { name }, select: ONLY_ID })) ??
    (await client.operation.findFirst({ where: { clusterName: name }, select: ONLY_ID }));
  return found !== null;
}
