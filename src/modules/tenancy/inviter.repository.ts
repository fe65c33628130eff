import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { Prisma } from '../../generated/prisma/client';

export interface EndedInvitation {
  readonly id: string;
  readonly name: string;
  readonly createdBy: string;
}

/** Whether no admin role applies to the person of the row `login`. */
const IS_NO_ADMIN = Prisma.sql`NOT EXISTS (
  SELECT FROM role_bindings b WHERE b.tenant_id = login.tenant_id AND b.role IN ('admin', 'platform-admin')
    AND (b.expires_at IS NULL OR b.expires_at > now())
    AND (b.subject = login.subject OR b.id = ANY (login.binding_ids)
         OR (NOT b.personal AND b.issuer || ':' || b."group" = ANY (login.groups))))`;

/**
 * Selects the open invitations that match `condition`, and whose creator is `removed`, revoked or no admin any more. The
 * expiry of a token or a login counts as none of these. A person's groups are those of their last login. An operator is looked up in the
 * platform's tenant, which only the system role sees.
 *
 * Each step is materialized, so that no plan reads the tokens once for each invitation.
 */
const selectOrphans = (condition: Prisma.Sql, removed: readonly string[]): Prisma.Sql => Prisma.sql`
  WITH open AS MATERIALIZED (
    SELECT id, tenant_id, created_by,
           CASE WHEN created_by LIKE 'platform:%' THEN (SELECT id FROM tenants WHERE kind = 'platform') ELSE tenant_id END AS home,
           regexp_replace(regexp_replace(created_by, '^platform:user:', 'user:'), '^platform:', 'token:') AS actor
    FROM invitations WHERE accepted_at IS NULL AND revoked_at IS NULL AND expires_at > now() AND ${condition}
  ), demoted AS MATERIALIZED (
    SELECT tenant_id, 'token:' || name AS actor FROM api_tokens
    WHERE tenant_id = ANY (ARRAY(SELECT DISTINCT home FROM open))
      AND name = ANY (ARRAY(SELECT DISTINCT substr(actor, 7) FROM open WHERE actor LIKE 'token:%'))
      AND (revoked_at IS NOT NULL OR role NOT IN ('admin', 'platform-admin'))
    UNION ALL
    SELECT tenant_id, 'user:' || subject FROM (
      SELECT DISTINCT ON (tenant_id, subject) tenant_id, subject, binding_ids, groups FROM api_tokens
      WHERE tenant_id = ANY (ARRAY(SELECT DISTINCT home FROM open))
        AND subject = ANY (ARRAY(SELECT DISTINCT substr(actor, 6) FROM open WHERE actor LIKE 'user:%'))
      ORDER BY tenant_id, subject, created_at DESC) login
    WHERE ${IS_NO_ADMIN}
  )
  SELECT id, tenant_id, created_by FROM open
  WHERE (home, actor) IN (SELECT * FROM demoted) OR actor = ANY (${[...removed]}::text[])`;

/** Finds the invitations whose creator may no longer invite anybody. */
@Injectable()
export class InviterRepository {
  constructor(private readonly system: SystemPrisma) {}

  /** Revokes the invitations of demoted creators, and those of the `removed` actors as this tenant names them. */
  revokeOrphans(tx: TenantTx, removed: readonly string[]): Promise<EndedInvitation[]> {
    const orphans = selectOrphans(Prisma.sql`NOT first_admin`, []);
    return clientOf(tx).$queryRaw<EndedInvitation[]>`
      UPDATE invitations SET revoked_at = now() WHERE accepted_at IS NULL AND revoked_at IS NULL AND expires_at > now()
        AND (created_by = ANY (${[...removed]}::text[]) OR id = ANY (ARRAY(SELECT id FROM (${orphans}) orphans)))
      RETURNING id::text, name, created_by AS "createdBy"`;
  }

  /** The operators who have open first-admin invitations and are demoted or `removed`, as each tenant names them. */
  formerOperators(removed: readonly string[]): Promise<{ tenantId: string; actor: string }[]> {
    return this.system.$queryRaw`
      SELECT DISTINCT tenant_id::text AS "tenantId", created_by AS actor
      FROM (${selectOrphans(Prisma.sql`first_admin`, removed)}) orphans`;
  }

  async isOrphan(id: string): Promise<boolean> {
    const rows = await this.system.$queryRaw<unknown[]>(selectOrphans(Prisma.sql`id = ${id}::uuid`, []));
    return rows.length > 0;
  }

  /** The actors of those who have logged in with a role binding that was just removed, and are no admins without it. */
  async formerMembers(tx: TenantTx, bindingId: string): Promise<string[]> {
    // One pass over the logins, because a lookup for each member of a large group exceeds the transaction's time limit.
    const rows = await clientOf(tx).$queryRaw<{ actor: string }[]>`
      SELECT 'user:' || subject AS actor FROM (
        SELECT DISTINCT ON (subject) tenant_id, subject, binding_ids, groups,
               bool_or(${bindingId}::uuid = ANY (binding_ids)) OVER (PARTITION BY subject) AS was_member
        FROM api_tokens WHERE subject IS NOT NULL ORDER BY subject, created_at DESC) login
      WHERE was_member AND ${IS_NO_ADMIN} ORDER BY actor`;
    return rows.map(({ actor }) => actor);
  }
}
