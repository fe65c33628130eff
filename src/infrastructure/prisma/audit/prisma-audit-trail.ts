import { NO_ROWS, type AuditHead, type AuditRow } from '../../../database/audit-chain';
import { AuditTrail, type AuditFilter } from '../../../modules/audit/audit-trail';
import type { TenantTx } from '../../../database/tenant-unit-of-work';
import { cutPage, type Page, type PageRequest } from '../../../platform/http/paging';
import { clientOf } from '../../../database/prisma/prisma-tenant-unit-of-work';

export class PrismaAuditTrail extends AuditTrail {
  async list(
    tx: TenantTx,
    { from, to, actors, action, object, outcome }: AuditFilter,
    { size, after }: PageRequest,
  ): Promise<Page<AuditRow>> {
    const at = { ...(from === undefined ? {} : { gte: from }), ...(to === undefined ? {} : { lt: to }) };
    const equal = Object.entries({ action, object, outcome }).filter(([, text]) => text !== undefined);
    const rows = await clientOf(tx).auditEvent.findMany({
      where: {
        at,
        ...(actors && { actor: { in: [...actors] } }),
        ...Object.fromEntries(equal),
        ...(after?.[0] === undefined ? {} : { seq: { lt: BigInt(after[0]) } }),
      },
      orderBy: { seq: 'desc' },
      take: size + 1,
    });
    return cutPage(rows, size, (row) => [row.seq.toString()]);
  }

  after(tx: TenantTx, seq: bigint, limit: number): Promise<readonly AuditRow[]> {
    return clientOf(tx).auditEvent.findMany({
      where: { seq: { gt: seq } },
      orderBy: { seq: 'asc' },
      take: limit,
    });
  }

  async head(tx: TenantTx): Promise<AuditHead> {
    const found = await clientOf(tx).auditHead.findUnique({ where: { tenantId: tx.tenantId } });
    return found ?? NO_ROWS;
  }
}
