import type { Client } from 'pg';
import { chainHash, NO_ROWS } from '../../src/database/audit-chain';
import { newId } from '../../src/platform/ids';

const bytea = (hex: string): string => `\\x${hex}`;

/** Replaces a tenant's audit log with a valid chain of `length` rows. The last is from `endsAt`. */
export async function writeAuditChain(
  sql: Client,
  tenantId: string,
  length: number,
  { reason = 'Black Friday', endsAt = 1_700_000_000_001 } = {},
): Promise<void> {
  let { hash } = NO_ROWS;
  const rows = Array.from({ length }, (_, index) => {
    const shared = {
      at: new Date(endsAt - (length - 1 - index) * 333).toISOString(),
      actor: 'token:ann',
      action: 'cluster.pause',
      object: `cluster/shop-${index + 1}`,
      outcome: 'allowed',
      detail: { reason, é: [1.5, null, { b: true, a: '\u2028' }] },
    };
    const previous = bytea(hash);
    hash = chainHash(hash, { ...shared, tenantId, seq: index + 1, requestId: 'req' });
    const stored = { id: newId(), tenant_id: tenantId, seq: index + 1, request_id: 'req' };
    return { ...shared, ...stored, prev_hash: previous, hash: bytea(hash) };
  });
  await sql.query('SET session_replication_role = replica');
  await sql.query('DELETE FROM audit_events WHERE tenant_id = $1', [tenantId]);
  await sql.query('INSERT INTO audit_events SELECT * FROM jsonb_populate_recordset(NULL::audit_events, $1)', [
    JSON.stringify(rows),
  ]);
  await sql.query(
    'INSERT INTO audit_heads VALUES ($1, $2, $3) ON CONFLICT (tenant_id) DO UPDATE SET seq = $2, hash = $3',
    [tenantId, length, bytea(hash)],
  );
  await sql.query('RESET session_replication_role');
}

/** Runs a statement that the audit log's trigger would refuse. */
export async function tamper(sql: Client, statement: string, values: unknown[] = []): Promise<void> {
  await sql.query('SET session_replication_role = replica');
  await sql.query(statement, values).finally(() => sql.query('RESET session_replication_role'));
}
