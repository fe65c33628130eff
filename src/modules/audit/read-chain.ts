import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ChainedRow } from '../../database/audit-chain';
import type { TenantReader } from '../../database/tenant-unit-of-work';
import type { AuditTrail } from './audit-trail';

/** Hashing this many rows keeps the event loop busy for a few milliseconds. */
const ROWS_AT_ONCE = 500;

/**
 * Yields at most `limit` rows after `seq` in pages, oldest first. PostgreSQL reads the next page while the caller works on
 * this one, and no transaction stays open between them.
 */
export async function* readChain(
  trail: AuditTrail,
  reader: TenantReader,
  seq: number,
  limit: number,
): AsyncGenerator<readonly ChainedRow[]> {
  let left = limit;
  const read = (after: number): Promise<readonly ChainedRow[]> => {
    const page = trail.after(reader, after, Math.min(left, ROWS_AT_ONCE));
    // A caller that stops early never awaits the last page.
    page.catch(() => undefined);
    return page;
  };
  let next: Promise<readonly ChainedRow[]> | undefined = read(seq);
  while (next !== undefined) {
    const rows: readonly ChainedRow[] = await next;
    const last = rows.at(ROWS_AT_ONCE - 1);
    left -= rows.length;
    next = last !== undefined && left > 0 ? read(last.seq) : undefined;
    // The query leaves only in the event loop's next turn.
    await nextTurn();
    yield rows;
  }
}
