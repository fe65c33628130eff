/** The statements that divide each tenant's audit log into ranges of a fixed length. */
import type { AuditRange } from '../../../reconcile/ports/platform-records';

/** A stored range's name does not state its length, so another length needs other names. */
const RANGE_ROWS = 1000;

/** A range whose last row does not exist has no hash. It is not full yet, or a restore has lost that row. */
export type AnyRange = Omit<AuditRange, 'hash'> & { readonly hash: string | null };

/** Covers every row with one probe of the index per range. It trusts no other table to know the tenants or their heads. */
export const RANGES = `
  WITH RECURSIVE logs AS (
    (SELECT tenant_id FROM audit_events ORDER BY 1 LIMIT 1)
    UNION ALL SELECT (SELECT e.tenant_id FROM audit_events e WHERE e.tenant_id > logs.tenant_id ORDER BY 1 LIMIT 1)
    FROM logs WHERE tenant_id IS NOT NULL)
  SELECT tenant_id::text AS "tenantId", n::text AS last,
         (SELECT encode(hash, 'hex') FROM audit_events e WHERE e.tenant_id = logs.tenant_id AND seq = n) AS hash
  FROM logs, LATERAL (SELECT min(seq), max(seq) FROM audit_events e WHERE e.tenant_id = logs.tenant_id) ends,
       generate_series(min / ${RANGE_ROWS} * ${RANGE_ROWS}, max + ${RANGE_ROWS - 1}, ${RANGE_ROWS}) n`;

/**
 * A subquery for the rows of some ranges. It leaves out a range whose last row has another hash by now.
 * @param ranges SQL for their JSON text.
 */
export const rowsOf = (ranges: string): string => `(
  SELECT e.* FROM json_to_recordset(${ranges}::text::json) r ("tenantId" uuid, last bigint, hash text),
    LATERAL (SELECT * FROM audit_events WHERE tenant_id = r."tenantId" AND seq > r.last - ${RANGE_ROWS} AND seq <= r.last OFFSET 0) e
  WHERE r.hash IS NULL OR r.hash = (SELECT encode(hash, 'hex') FROM audit_events WHERE tenant_id = r."tenantId" AND seq = r.last))`;
