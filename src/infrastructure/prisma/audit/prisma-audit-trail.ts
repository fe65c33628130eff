import { Injectable } from '@nestjs/common';
import { NO_ROWS, type AuditHead, type ChainedRow } from '../../../database/audit-chain';
import { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { isIndexed, type IndexedColumn } from '../../../database/statements/audit-indexes';
import type { NamesById } from '../../../domain/audit/audit-names';
import { READ_ACTIONS } from '../../../domain/audit/audit-reads';
import { formatTime } from '../../../domain/shared/format-time';
import { Prisma } from '../../../generated/prisma/client';
import {
  AuditTrail,
  type AuditFilter,
  type AuditReader,
  type AuditRow,
} from '../../../modules/audit/audit-trail';
import type { TenantReader, TenantTx } from '../../../database/tenant-unit-of-work';
import { cutPage, type Page, type PageRequest } from '../../../platform/http/paging';
import { clientOf, readRows } from '../../../database/prisma/prisma-tenant-unit-of-work';

/** The format has no era, so a time that was moved before the year 1 would otherwise keep its text. */
const ISO_TIME = Prisma.sql`CASE WHEN at >= '0001-01-01 00:00Z' THEN to_char(at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"') END`;

const IS_READ = Prisma.sql`(outcome = 'allowed' AND ${isAmong('action', READ_ACTIONS)})`;

const COLUMNS = Prisma.sql`tenant_id::text AS "tenantId", seq, at, actor, action, object, outcome, request_id AS "requestId",
  detail`;

/** One value is compared with `=`, because only then does its index return the rows in their order. */
function isAmong(column: IndexedColumn, values: readonly string[]): Prisma.Sql {
  const wanted = values.length === 1 ? Prisma.sql`${values[0]}` : Prisma.sql`ANY (${[...values]}::text[])`;
  return Prisma.sql`(${Prisma.raw(column)} = ${wanted} AND ${Prisma.raw(isIndexed(column))})`;
}

/** A command's own entry does not name the session, but shares its request with an entry that does. */
const isOfSession = (tenantId: string, id: string): Prisma.Sql => Prisma.sql`seq = ANY (ARRAY(
  WITH named AS MATERIALIZED (
    SELECT seq, actor, request_id FROM audit_events
    WHERE tenant_id = ${tenantId}::uuid AND detail ? 'session' AND detail ->> 'session' = ${id})
  SELECT seq FROM named
  UNION SELECT seq FROM audit_events WHERE tenant_id = ${tenantId}::uuid AND ${isAmong('object', [`support-session/${id}`])}
  UNION SELECT e.seq FROM (SELECT DISTINCT actor FROM named) staff, LATERAL (
      SELECT seq, actor, request_id FROM audit_events
      WHERE tenant_id = ${tenantId}::uuid AND actor = staff.actor AND ${Prisma.raw(isIndexed('actor'))}
        AND NOT detail ? 'session' OFFSET 0) e
    WHERE (e.actor, e.request_id) IN (SELECT actor, request_id FROM named)))`;

function conditionsOf(tenantId: string, filter: AuditFilter): Prisma.Sql[] {
  const { from, to, actors, action, object, outcome, only, session } = filter;
  return [
    Prisma.sql`tenant_id = ${tenantId}::uuid`,
    from !== undefined && Prisma.sql`at >= ${from}`,
    to !== undefined && Prisma.sql`at < ${to}`,
    actors !== undefined && isAmong('actor', actors),
    action !== undefined && isAmong('action', [action]),
    object !== undefined && isAmong('object', [object]),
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
      SELECT ${COLUMNS} FROM audit_events WHERE ${Prisma.join([...conditionsOf(tx.tenantId, filter), ...older], ' AND ')}
      ORDER BY seq DESC LIMIT ${size + 1}`;
    return cutPage(rows, size, (row) => [row.seq.toString()]);
  }

  about(tx: TenantTx, objects: readonly string[]): Promise<readonly AuditRow[]> {
    return clientOf(tx).$queryRaw<AuditRow[]>`
      SELECT ${COLUMNS} FROM audit_events
      WHERE tenant_id = ${tx.tenantId}::uuid AND ${isAmong('object', objects)} AND outcome = 'allowed' ORDER BY seq DESC`;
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

  /** A page is one JSON value, because decoding its rows one by one would cost several times as much as hashing them. */
  async after(reader: TenantReader, seq: number, limit: number): Promise<readonly ChainedRow[]> {
    const [page] = await readRows<{ rows: ChainedRow[] | null }>(
      reader,
      Prisma.sql`
        SELECT json_agg(r ORDER BY seq) AS rows FROM (
          SELECT tenant_id AS "tenantId", seq, ${ISO_TIME} AS at, actor, action, object, outcome, request_id AS "requestId",
                 detail, encode(prev_hash, 'hex') AS "prevHash", encode(hash, 'hex') AS hash
          FROM audit_events WHERE tenant_id = ${reader.tenantId}::uuid AND seq > ${seq} ORDER BY seq LIMIT ${limit}) r`,
    );
    return page?.rows ?? [];
  }

  async head(tx: TenantTx): Promise<AuditHead> {
    const found = await clientOf(tx).auditHead.findUnique({ where: { tenantId: tx.tenantId } });
    return found === null
      ? NO_ROWS
      : { seq: Number(found.seq), hash: Buffer.from(found.hash).toString('hex') };
  }
}
