import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { Mention } from '../../domain/access/resolve-person';
import { Prisma } from '../../generated/prisma/client';
import { IdentityProviders } from '../access/identity-providers';
import { bindingHolder } from '../tenancy/access-entry.repository';

/** A creator counts too, because their logins are deleted long before their tokens end. */
const selectRecords = (identity: IdentityProviders): Prisma.Sql => Prisma.sql`
  (SELECT DISTINCT ON (tenant_id, subject) tenant_id, 'user:' || subject AS key, address, NULL AS alias, created_at AS at
   FROM api_tokens WHERE subject IS NOT NULL ORDER BY tenant_id, subject, created_at DESC)
  UNION ALL SELECT tenant_id, 'user:' || subject, NULL, name, NULL FROM api_tokens
    WHERE subject IS NOT NULL AND expires_at > now()
  UNION ALL SELECT tenant_id, 'token:' || name, NULL, NULL, NULL FROM api_tokens WHERE subject IS NULL
  UNION ALL SELECT tenant_id, ${bindingHolder(identity)}, address, issuer || ':' || "group", created_at FROM role_bindings
  UNION ALL SELECT tenant_id, 'invitation:' || name, NULL, NULL, NULL FROM invitations
    WHERE accepted_at IS NULL AND revoked_at IS NULL AND expires_at > now()
  UNION ALL SELECT tenant_id, actor, NULL, NULL, NULL FROM (
      SELECT tenant_id, unnest(rotated_by || created_by) AS actor FROM api_tokens WHERE subject IS NULL
      UNION SELECT tenant_id, created_by FROM provider_join_tokens
      UNION SELECT tenant_id, created_by FROM machine_join_tokens) creators
    WHERE actor LIKE 'user:%'`;

/** How far back in a tenant's audit log a repeated revocation finds a person of whom nothing else is left. */
const RECENT_ENTRIES = 500;

const REVOKED = Prisma.sql`
  SELECT tenant_id, detail ->> 'person' AS key, detail ->> 'address' AS address, NULL AS alias, at
  FROM tenants t, LATERAL (SELECT * FROM audit_events WHERE tenant_id = t.id ORDER BY seq DESC LIMIT ${RECENT_ENTRIES}) recent
  WHERE action = 'access.revoke' AND outcome = 'allowed' AND NOT detail ? 'tenant'`;

/** `records` are those of access, and `revoked` those of recent revocations. */
export type MentionSource = 'records' | 'revoked';

/** Lists the records that name people, newest first. */
@Injectable()
export class MentionRepository {
  constructor(
    private readonly system: SystemPrisma,
    private readonly identity: IdentityProviders,
  ) {}

  inTenant(tx: TenantTx, source: MentionSource): Promise<Mention[]> {
    return clientOf(tx).$queryRaw<Mention[]>(this.select(source, Prisma.sql`true`));
  }

  /** The platform's own tenant is not among them. */
  inAllTenants(source: MentionSource): Promise<Mention[]> {
    return this.system.$queryRaw<Mention[]>(
      this.select(source, Prisma.sql`t.kind = 'tenant' AND t.deleted_at IS NULL`),
    );
  }

  private select(source: MentionSource, tenants: Prisma.Sql): Prisma.Sql {
    return Prisma.sql`
      SELECT t.id::text AS "tenantId", t.name AS tenant, m.key, m.address, m.alias
      FROM (${source === 'records' ? selectRecords(this.identity) : REVOKED}) m JOIN tenants t ON t.id = m.tenant_id
      WHERE ${tenants} AND m.key IS NOT NULL ORDER BY m.at DESC NULLS LAST, t.name`;
  }
}
