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

/**
 * Whether the actor `c.actor` of the tenant `c.tenant_id` was removed or is no admin any more. An expiry counts as neither.
 * A person's groups are those of their last login.
 */
const IS_DEMOTED = Prisma.sql`(
  EXISTS (SELECT FROM api_tokens k
          WHERE c.actor LIKE 'token:%' AND k.tenant_id = c.tenant_id AND k.name = substr(c.actor, 7)
            AND (k.revoked_at IS NOT NULL OR k.role NOT IN ('admin', 'platform-admin')))
  OR EXISTS (
    SELECT FROM (SELECT * FROM api_tokens k
                 WHERE c.actor LIKE 'user:%' AND k.tenant_id = c.tenant_id AND k.subject = substr(c.actor, 6)
                 ORDER BY k.created_at DESC LIMIT 1) login
    WHERE NOT EXISTS (
      SELECT FROM role_bindings b WHERE b.tenant_id = c.tenant_id AND b.role IN ('admin', 'platform-admin')
        AND (b.subject = login.subject OR b.id = ANY (login.binding_ids)
             OR (NOT b.personal AND b.issuer || ':' || b."group" = ANY (login.groups))))))`;

/** The open invitations, each with its creator in that creator's own tenant. Only the system role sees the platform's. */
const OPEN = Prisma.sql`
  invitations i, LATERAL (SELECT
    CASE WHEN i.created_by LIKE 'platform:%' THEN (SELECT id FROM tenants WHERE kind = 'platform') ELSE i.tenant_id END,
    regexp_replace(regexp_replace(i.created_by, '^platform:user:', 'user:'), '^platform:', 'token:')) c (tenant_id, actor)
  WHERE i.accepted_at IS NULL AND i.revoked_at IS NULL AND i.expires_at > now()`;

/** Finds the invitations whose creator may no longer invite anybody. */
@Injectable()
export class InviterRepository {
  constructor(private readonly system: SystemPrisma) {}

  /** Revokes the invitations of demoted creators, and those of the `removed` actors. */
  revokeOrphans(tx: TenantTx, removed: readonly string[]): Promise<EndedInvitation[]> {
    return clientOf(tx).$queryRaw<EndedInvitation[]>`
      UPDATE invitations SET revoked_at = now() WHERE accepted_at IS NULL AND revoked_at IS NULL AND id IN (
        SELECT i.id FROM ${OPEN} AND (i.created_by = ANY (${[...removed]}::text[]) OR ${IS_DEMOTED}))
      RETURNING id::text, name, created_by AS "createdBy"`;
  }

  /** The operators who have open first-admin invitations and are demoted or `removed`, as each tenant names them. */
  formerOperators(removed: readonly string[]): Promise<{ tenantId: string; actor: string }[]> {
    return this.system.$queryRaw`
      SELECT DISTINCT i.tenant_id::text AS "tenantId", i.created_by AS actor FROM ${OPEN}
        AND i.first_admin AND (c.actor = ANY (${[...removed]}::text[]) OR ${IS_DEMOTED})`;
  }

  async isOrphan(id: string): Promise<boolean> {
    const rows = await this.system.$queryRaw<unknown[]>`
      SELECT i.id FROM ${OPEN} AND i.id = ${id}::uuid AND ${IS_DEMOTED}`;
    return rows.length > 0;
  }

  /** The actors of those who have logged in with a role binding that was just removed, and are no admins without it. */
  async formerMembers(tx: TenantTx, bindingId: string): Promise<string[]> {
    const rows = await clientOf(tx).$queryRaw<{ actor: string }[]>`
      SELECT actor FROM (SELECT DISTINCT tenant_id, 'user:' || subject AS actor FROM api_tokens
                         WHERE ${bindingId}::uuid = ANY (binding_ids)) c
      WHERE ${IS_DEMOTED} ORDER BY actor`;
    return rows.map(({ actor }) => actor);
  }
}
