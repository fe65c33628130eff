/**
 * Ends the credentials and permissions that another timeline has ended. Invitations, logins and sessions need no statement,
 * because a new epoch ends all of them.
 */
import type { Revocations } from '../../../reconcile/ports/journal-checks';
import type { Execute } from './start-epoch';

/** In each statement, `t` is this database's row and `o` is the other timeline's. */
const otherRows = (table: string): string => `jsonb_populate_recordset(NULL::${table}, $1::text::jsonb) o`;

const revoke = (table: string, isSame: string): [string, string] => [
  table,
  `UPDATE ${table} t SET revoked_at = o.revoked_at FROM ${otherRows(table)}
   WHERE ${isSame} AND t.revoked_at IS NULL AND o.revoked_at IS NOT NULL`,
];

/** A reissue or a new role changes a token's ID, and a new registration changes an agent's. Their names stay. */
const SAME_TOKEN = 't.tenant_id = o.tenant_id AND t.name = o.name';

/** In the rows of release 0.9.0, a guest's `valid_from` is a date that never comes. */
const UPDATES: readonly (readonly [table: string, statement: string])[] = [
  [
    'api_tokens',
    `UPDATE api_tokens t
     SET (id, hash, former_hash, former_until, rotated_at, role, clusters, valid_from, expires_at, rotated_by, preview) =
         (o.id, o.hash, o.former_hash, o.former_until, o.rotated_at, o.role, o.clusters,
          CASE WHEN o.role <> 'guest' THEN o.valid_from END, o.expires_at, coalesce(o.rotated_by, t.rotated_by), coalesce(o.preview, false))
     FROM ${otherRows('api_tokens')}
     WHERE ${SAME_TOKEN} AND (t.hash, t.id) <> (o.hash, o.id) AND coalesce(o.rotated_at, o.created_at) >= coalesce(t.rotated_at, t.created_at)`,
  ],
  revoke('api_tokens', SAME_TOKEN),
  [
    'role_bindings',
    `UPDATE role_bindings t SET role = o.role, clusters = o.clusters, expires_at = o.expires_at, changed_at = o.changed_at,
       preview = coalesce(o.preview, false)
     FROM ${otherRows('role_bindings')}
     WHERE t.id = o.id AND o.changed_at > coalesce(t.changed_at, '-infinity')`,
  ],
  // A lost name or binding would be free for the next holder of the address.
  ['people', `INSERT INTO people SELECT o.* FROM ${otherRows('people')} ON CONFLICT DO NOTHING`],
  [
    'role_bindings',
    `UPDATE role_bindings t SET subject = o.subject, address = o.address FROM ${otherRows('role_bindings')}
     WHERE t.id = o.id AND t.subject IS NULL AND o.subject IS NOT NULL`,
  ],
  revoke('provider_join_tokens', 't.id = o.id'),
  revoke('machine_join_tokens', 't.id = o.id'),
  [
    'provider_agents',
    `UPDATE provider_agents t
     SET id = o.id, registered_at = o.registered_at,
         join_token_id = o.join_token_id, join_token_used_at = o.join_token_used_at,
         revoked_at = coalesce(o.revoked_at, CASE WHEN t.id = o.id OR t.revoked_at > o.registered_at THEN t.revoked_at END)
     FROM ${otherRows('provider_agents')}
     WHERE t.provider_id = o.provider_id AND t.name = o.name AND o.registered_at >= t.registered_at`,
  ],
  [
    'provider_states',
    `UPDATE provider_states t SET secret_revision = o.secret_revision FROM ${otherRows('provider_states')}
     WHERE t.provider_id = o.provider_id AND t.secret_revision < o.secret_revision`,
  ],
  [
    'support_consents',
    `INSERT INTO support_consents AS t SELECT o.* FROM ${otherRows('support_consents')} JOIN tenants ON id = o.tenant_id
     ON CONFLICT (tenant_id) DO UPDATE SET until = excluded.until, "by" = excluded."by", at = excluded.at
     WHERE excluded.at > t.at AND coalesce(excluded.until, '-infinity') < t.until`,
  ],
  [
    'tenants',
    `UPDATE tenants t SET suspension = o.suspension FROM ${otherRows('tenants')}
     WHERE t.id = o.id AND t.suspension IS NULL AND o.suspension IS NOT NULL`,
  ],
  // Without this, the repeated revocation of its admins would leave the tenant open to the platform.
  [
    'tenants',
    `UPDATE tenants t SET admin_revoked_at = o.admin_revoked_at FROM ${otherRows('tenants')}
     WHERE t.id = o.id AND t.admin_revoked_at IS NULL AND o.admin_revoked_at IS NOT NULL`,
  ],
];

/** The tables whose rows are revoked by their deletion. */
const DELETIONS: readonly string[] = ['role_bindings', 'webhooks'];

export async function repeatRevocations(
  execute: Execute,
  { rows, deleted, listedAt }: Revocations,
): Promise<void> {
  const listOf = (lines: readonly string[] = []): string => `[${lines.join()}]`;
  for (const [table, statement] of UPDATES) {
    await execute(statement, [listOf(rows.get(table))]);
  }
  for (const table of DELETIONS) {
    const ids = `(SELECT id FROM ${otherRows(table)})`;
    await execute(`DELETE FROM ${table} WHERE id IN ${ids}`, [listOf(deleted.get(table))]);
    if (listedAt !== undefined) {
      const unlisted = `DELETE FROM ${table} WHERE id NOT IN ${ids} AND created_at < $2::text::timestamptz`;
      await execute(unlisted, [listOf(rows.get(table)), listedAt]);
    }
  }
}
