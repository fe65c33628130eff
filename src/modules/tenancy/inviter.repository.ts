import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { TOKEN_SECRETS } from '../../database/token-secrets';
import {
  originOf,
  validSecret,
  type TokenSecrets,
  type ValidSecret,
} from '../../domain/access/token-secrets';
import { Prisma } from '../../generated/prisma/client';
import { hasAdmin } from './token.repository';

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

interface TokenInvitation {
  readonly id: string;
  readonly secretId: string | null;
  readonly createdAt: Date;
  readonly secrets: TokenSecrets;
}

/**
 * The open invitations that match `condition` and come from a rotated token of their own tenant, each with the secret that
 * it depends on. An operator's link for a first admin is not among them, so that a portal can rotate its token.
 */
async function readSecrets(
  client: Pick<Prisma.TransactionClient, '$queryRaw'>,
  condition: Prisma.Sql,
): Promise<{ readonly id: string; readonly secret: ValidSecret | undefined }[]> {
  const rows = await client.$queryRaw<TokenInvitation[]>`
    SELECT i.id::text, i.secret_id AS "secretId", i.created_at AS "createdAt", ${TOKEN_SECRETS} AS secrets
    FROM invitations i JOIN api_tokens k ON k.tenant_id = i.tenant_id AND 'token:' || k.name = i.created_by
    WHERE i.accepted_at IS NULL AND i.revoked_at IS NULL AND i.expires_at > now() AND k.secret_since IS NOT NULL
      AND ${condition}`;
  return rows.map(({ id, secretId, createdAt, secrets }) => ({
    id,
    secret: validSecret(secrets, originOf(secretId, createdAt), Date.now()),
  }));
}

/** Finds the invitations whose creator may no longer invite anybody, or whose creator's secret has ended. */
@Injectable()
export class InviterRepository {
  constructor(private readonly system: SystemPrisma) {}

  /**
   * Revokes the invitations of demoted creators, of ended secrets, and of the `removed` actors as this tenant names them.
   * Those of a secret in its grace period then expire with it.
   */
  async revokeOrphans(tx: TenantTx, removed: readonly string[]): Promise<EndedInvitation[]> {
    await this.limitToSecrets(tx);
    const ended = (await readSecrets(clientOf(tx), Prisma.sql`true`)).filter(
      ({ secret }) => secret === undefined,
    );
    const orphans = selectOrphans(Prisma.sql`NOT first_admin`, []);
    return clientOf(tx).$queryRaw<EndedInvitation[]>`
      UPDATE invitations SET revoked_at = now() WHERE accepted_at IS NULL AND revoked_at IS NULL AND expires_at > now()
        AND (created_by = ANY (${[...removed]}::text[]) OR id = ANY (ARRAY(SELECT id FROM (${orphans}) orphans))
             OR id = ANY (${ended.map(({ id }) => id)}::uuid[]))
      RETURNING id::text, name, created_by AS "createdBy"`;
  }

  /** Makes the invitations of a secret in its grace period expire with it. */
  async limitToSecrets(tx: TenantTx): Promise<void> {
    for (const { id, secret } of await readSecrets(clientOf(tx), Prisma.sql`true`)) {
      if (secret !== undefined && secret.until !== null) {
        const expiresAt = new Date(secret.until);
        await clientOf(tx).invitation.updateMany({
          where: { id, expiresAt: { gt: expiresAt } },
          data: { expiresAt },
        });
      }
    }
  }

  /** The operators who have open first-admin invitations and are demoted or `removed`, as each tenant names them. */
  formerOperators(removed: readonly string[]): Promise<{ tenantId: string; actor: string }[]> {
    return this.system.$queryRaw`
      SELECT DISTINCT tenant_id::text AS "tenantId", created_by AS actor
      FROM (${selectOrphans(Prisma.sql`first_admin`, removed)}) orphans`;
  }

  /**
   * Which of these open invitations cannot be accepted. No command has revoked one whose creator the identity provider
   * demoted, or one for the first admin of a tenant that now has an admin. With the latter, an operator could enter the
   * tenant without a support session.
   */
  async voidAmong(ids: readonly string[]): Promise<ReadonlySet<string>> {
    if (ids.length === 0) {
      return new Set();
    }
    const isListed = Prisma.sql`id = ANY (${[...ids]}::uuid[])`;
    const rows = await this.system.$queryRaw<{ id: string }[]>`
      SELECT id::text FROM (${selectOrphans(isListed, [])}) orphans
      UNION SELECT id::text FROM invitations i WHERE ${isListed} AND first_admin AND ${hasAdmin(Prisma.sql`i.tenant_id`)}`;
    const bySecret = await readSecrets(this.system, Prisma.sql`i.${isListed}`);
    return new Set([...rows, ...bySecret.filter(({ secret }) => secret === undefined)].map(({ id }) => id));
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
