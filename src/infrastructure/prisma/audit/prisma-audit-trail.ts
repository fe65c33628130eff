import { Injectable } from '@nestjs/common';
import { NO_ROWS, type AuditHead, type AuditRow } from '../../../database/audit-chain';
import { SystemPrisma } from '../../../database/prisma/prisma-clients';
import type { NamesById } from '../../../domain/audit/audit-names';
import { READ_ACTIONS } from '../../../domain/audit/audit-reads';
import { formatTime } from '../../../domain/shared/format-time';
import { Prisma } from '../../../generated/prisma/client';
import { AuditTrail, type AuditFilter, type AuditReader } from '../../../modules/audit/audit-trail';
import type { TenantTx } from '../../../database/tenant-unit-of-work';
import { cutPage, type Page, type PageRequest } from '../../../platform/http/paging';
import { clientOf } from '../../../database/prisma/prisma-tenant-unit-of-work';

const IS_READ = Prisma.sql`(outcome = 'allowed' AND action = ANY (${[...READ_ACTIONS]}::text[]))`;

/** A command's own entry does not name the session, but shares its request with an entry that does. */
const isOfSession = (tenantId: string, id: string): Prisma.Sql => Prisma.sql`(
  object = ${`support-session/${id}`} OR detail ->> 'session' = ${id} OR (
    NOT detail ? 'session' AND (actor, request_id) IN (
      SELECT actor, request_id FROM audit_events WHERE tenant_id = ${tenantId}::uuid AND detail ->> 'session' = ${id})))`;

function conditionsOf(tenantId: string, filter: AuditFilter): Prisma.Sql[] {
  const { from, to, actors, action, object, outcome, only, session } = filter;
  return [
    Prisma.sql`tenant_id = ${tenantId}::uuid`,
    from !== undefined && Prisma.sql`at >= ${from}`,
    to !== undefined && Prisma.sql`at < ${to}`,
    actors !== undefined && Prisma.sql`actor = ANY (${[...actors]}::text[])`,
    action !== undefined && Prisma.sql`action = ${action}`,
    object !== undefined && Prisma.sql`object = ${object}`,
    outcome !== undefined && Prisma.sql`outcome = ${outcome}`,
    only === 'reads' && IS_READ,
    only === 'changes' && Prisma.sql`NOT ${IS_READ}`,
    session !== undefined && isOfSession(tenantId, session),
  ].filter((condition) => condition !== false);
}

@Injectable()
export class PrismaAuditTrail extends AuditTrail {
  constructor(private readonly system: SystemPrisma) {
    super();
  }

  async list(tx: TenantTx, filter: AuditFilter, { size, after }: PageRequest): Promise<Page<AuditRow>> {
    const older = after?.[0] === undefined ? [] : [Prisma.sql`seq < ${BigInt(after[0])}`];
    const rows = await clientOf(tx).$queryRaw<AuditRow[]>`
      SELECT tenant_id::text AS "tenantId", seq, at, actor, action, object, outcome, request_id AS "requestId", detail,
             prev_hash AS "prevHash", hash
      FROM audit_events WHERE ${Prisma.join([...conditionsOf(tx.tenantId, filter), ...older], ' AND ')}
      ORDER BY seq DESC LIMIT ${size + 1}`;
    return cutPage(rows, size, (row) => [row.seq.toString()]);
  }

  about(tx: TenantTx, objects: readonly string[]): Promise<readonly AuditRow[]> {
    return clientOf(tx).auditEvent.findMany({
      where: { object: { in: [...objects] }, outcome: 'allowed' },
      orderBy: { seq: 'desc' },
    });
  }

  async namesOf(tx: TenantTx, ids: readonly string[], reader: AuditReader): Promise<NamesById> {
    const { provider, etcdBackup, machine } = clientOf(tx);
    const where = { id: { in: [...ids] } };
    const select = { id: true, name: true } as const;
    const providers = await provider.findMany({ where, select });
    const backups = await etcdBackup.findMany({
      where,
      select: { id: true, clusterName: true, takenAt: true },
    });
    const machines =
      reader === 'operator' ? [] : await machine.findMany({ where, select: { id: true, hostname: true } });
    const tenants = reader === 'platform' ? await this.system.tenant.findMany({ where, select }) : [];
    const named = [
      ...providers,
      ...tenants,
      ...backups.map(({ id, clusterName, takenAt }) => ({
        id,
        name: `${clusterName} of ${formatTime(takenAt)}`,
      })),
      ...machines.flatMap(({ id, hostname }) => (hostname === null ? [] : [{ id, name: hostname }])),
    ];
    return Object.fromEntries(named.map(({ id, name }) => [id, name]));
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
