/** Divides each tenant's audit log into ranges of a fixed length. */
import { follows, type ChainedRow } from '../../../database/audit-chain';
import type { AuditRange } from '../../../reconcile/ports/platform-records';

/** A stored range's name does not state its length, so another length needs other names. */
const RANGE_ROWS = 1000;

/** A range whose last row does not exist has no hash. It is not full yet, or a restore has lost that row. */
export type AnyRange = Omit<AuditRange, 'hash'> & { readonly hash: string | null };

/** The range of the first row that matches. It has the rows from that one to `last`, which cannot overflow. */
const nextRange = (where: string): string => `(
  SELECT tenant_id, seq AS first, least(ceil(seq::numeric / ${RANGE_ROWS}) * ${RANGE_ROWS}, 9223372036854775807)::bigint AS last
  FROM audit_events WHERE ${where} ORDER BY tenant_id, seq LIMIT 1)`;

/** Covers every row, with two probes of the index per range. It trusts neither the rows' numbers nor another table. */
export const RANGES = `
  WITH RECURSIVE ranges AS (
    ${nextRange('true')}
    UNION ALL SELECT later.* FROM ranges r, LATERAL ${nextRange('(tenant_id, seq) > (r.tenant_id, r.last)')} later)
  SELECT tenant_id::text AS "tenantId", first::text, last::text,
         (SELECT encode(hash, 'hex') FROM audit_events e WHERE e.tenant_id = r.tenant_id AND seq = last) AS hash
  FROM ranges r`;

/** A subquery for the rows of some ranges. @param ranges SQL for their JSON text. */
export const rowsOf = (ranges: string): string => `(
  SELECT e.* FROM json_to_recordset(${ranges}::text::json) r ("tenantId" uuid, first bigint, last bigint),
    LATERAL (SELECT * FROM audit_events WHERE tenant_id = r."tenantId" AND seq BETWEEN first AND last OFFSET 0) e)`;

/** A row of `audit_events` as `to_jsonb` writes it. */
interface StoredRow extends Omit<ChainedRow, 'tenantId' | 'requestId' | 'prevHash'> {
  readonly tenant_id: string;
  readonly request_id: string;
  readonly prev_hash: string;
}

function chained(json: string): ChainedRow {
  const { tenant_id, request_id, prev_hash, hash, seq, at, actor, action, object, outcome, detail } =
    JSON.parse(json) as StoredRow;
  const hashes = { prevHash: prev_hash.slice(2), hash: hash.slice(2) };
  // An invalid date gives null, and so another hash.
  const time = new Date(at).toJSON();
  return {
    tenantId: tenant_id,
    seq,
    at: time,
    actor,
    action,
    object,
    outcome,
    requestId: request_id,
    detail,
    ...hashes,
  };
}

/** Whether these are all of the range's rows, and lead to its hash. Only then does its name stand for its content. */
export function isIntact({ hash }: AuditRange, stored: readonly string[]): boolean {
  const rows = stored.map(chained);
  return (
    rows.length === RANGE_ROWS &&
    rows.at(-1)?.hash === hash &&
    rows.every((row, index) => follows(rows[index - 1] ?? { seq: row.seq - 1, hash: row.prevHash }, row))
  );
}
