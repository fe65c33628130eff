import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { ACCESS_KINDS, type AccessEntry } from '../../domain/access/access-entry';
import { Prisma } from '../../generated/prisma/client';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import { IdentityProviders } from '../access/identity-providers';
import { IS_PROVEN } from './token.repository';

/** The holder of a row of `role_bindings`, as in `resolve-person.ts`. Where groups are addresses, each is one person. */
export function bindingHolder({ issuers }: IdentityProviders): Prisma.Sql {
  const byAddress = issuers.filter(({ groupsAreAddresses }) => groupsAreAddresses).map(({ name }) => name);
  return Prisma.sql`CASE WHEN subject IS NOT NULL THEN 'user:' || subject
    WHEN personal THEN 'member:' || issuer || ':' || "group"
    WHEN issuer = ANY (${byAddress}::text[]) AND "group" LIKE '%@%' THEN 'member:' || issuer || ':user:' || "group" END`;
}

/** Tokens and logins are separate branches, so that each has an index that skips the expired logins. */
const selectEntries = (identity: IdentityProviders): Prisma.Sql => Prisma.sql`
  SELECT t.name AS tenant, e.* FROM (
    SELECT tenant_id AS "tenantId", CASE WHEN holder IS NULL THEN 'group' ELSE 'person' END AS kind, id::text,
           issuer || ':' || "group" AS name, holder, address, role, clusters,
           created_by AS "createdBy", '{}'::text[] AS "rotatedBy", false AS "isPersonal", created_at AS "createdAt",
           NULL::timestamptz AS "lastUsedAt", NULL::timestamptz AS "validFrom", expires_at AS "expiresAt", preview,
           CASE WHEN role IN ('admin', 'platform-admin') THEN NOT ${IS_PROVEN} ELSE false END AS "isUnproven"
    FROM (SELECT *, ${bindingHolder(identity)} AS holder FROM role_bindings) b
    WHERE expires_at IS NULL OR expires_at > now()
    UNION ALL
    SELECT tenant_id, 'login', name, subject, 'user:' || subject, address, role, clusters,
           NULL, '{}', false, created_at, last_used_at, NULL, expires_at, preview, false
    FROM api_tokens WHERE subject IS NOT NULL AND revoked_at IS NULL AND expires_at > now()
    UNION ALL
    SELECT tenant_id, 'token', name, name, 'token:' || name, NULL, role, clusters,
           created_by, coalesce(rotated_by, '{}'), personal, created_at, last_used_at, valid_from, expires_at, preview, false
    FROM api_tokens WHERE subject IS NULL AND revoked_at IS NULL AND (expires_at IS NULL OR expires_at > now())
    UNION ALL
    SELECT tenant_id, 'invitation', id::text, name, 'invitation:' || name, NULL, role, clusters,
           created_by, '{}', false, created_at, NULL, NULL, expires_at, false, false
    FROM invitations WHERE accepted_at IS NULL AND revoked_at IS NULL AND expires_at > now()
    UNION ALL
    SELECT j.tenant_id, 'provider-join-token', j.id::text, p.name, NULL, NULL, NULL, NULL,
           j.created_by, '{}', false, j.created_at, NULL, NULL, j.expires_at, false, false
    FROM provider_join_tokens j JOIN providers p ON p.id = j.provider_id
    WHERE j.revoked_at IS NULL AND (j.expires_at IS NULL OR j.expires_at > now())
    UNION ALL
    SELECT tenant_id, 'machine-join-token', id::text, id::text, NULL, NULL, NULL, NULL,
           created_by, '{}', false, created_at, NULL, NULL, expires_at, false, false
    FROM machine_join_tokens WHERE revoked_at IS NULL AND expires_at > now()
    UNION ALL
    SELECT tenant_id, 'support-session', id::text, staff, NULL, NULL,
           CASE WHEN elevation IS NULL THEN 'support-viewer' ELSE 'support-operator' END, clusters,
           'platform:' || staff, '{}', false, opened_at, NULL, NULL, expires_at, false, false
    FROM support_sessions WHERE ended_at IS NULL AND expires_at > now()
  ) e JOIN tenants t ON t.id = e."tenantId"`;

const KINDS = Prisma.sql`${[...ACCESS_KINDS]}::text[]`;
const ORDER = Prisma.sql`t.name, array_position(${KINDS}, e.kind), e.name, e.id`;

@Injectable()
export class AccessEntryRepository {
  constructor(
    private readonly system: SystemPrisma,
    private readonly identity: IdentityProviders,
  ) {}

  all(tx: TenantTx): Promise<AccessEntry[]> {
    return clientOf(tx).$queryRaw<AccessEntry[]>`${selectEntries(this.identity)} ORDER BY ${ORDER}`;
  }

  list(tx: TenantTx, page: PageRequest): Promise<Page<AccessEntry>> {
    return readPage(clientOf(tx), Prisma.sql`${selectEntries(this.identity)} WHERE true`, page);
  }

  /** The platform's own tenant is not among them. */
  listOfAllTenants(page: PageRequest): Promise<Page<AccessEntry>> {
    const entries = Prisma.sql`${selectEntries(this.identity)} WHERE t.kind = 'tenant' AND t.deleted_at IS NULL`;
    return readPage(this.system, entries, page);
  }

  /** When a login last used each of the tenant's role bindings, by the binding's ID. */
  async lastUses(tx: TenantTx): Promise<ReadonlyMap<string, Date>> {
    const rows = await clientOf(tx).$queryRaw<{ id: string; at: Date }[]>`
      SELECT binding::text AS id, max(coalesce(last_used_at, created_at)) AS at
      FROM api_tokens, unnest(binding_ids) binding GROUP BY binding`;
    return new Map(rows.map(({ id, at }) => [id, at]));
  }
}

async function readPage(
  client: Pick<Prisma.TransactionClient, '$queryRaw'>,
  entries: Prisma.Sql,
  { size, after }: PageRequest,
): Promise<Page<AccessEntry>> {
  const [tenant, kind, name, id] = after ?? [];
  const isLater =
    after === undefined
      ? Prisma.sql`true`
      : Prisma.sql`(${ORDER}) > (${tenant}, array_position(${KINDS}, ${kind}), ${name}, ${id})`;
  const rows = await client.$queryRaw<AccessEntry[]>`
    ${entries} AND ${isLater} ORDER BY ${ORDER} LIMIT ${size + 1}`;
  return cutPage(rows, size, (row) => [row.tenant, row.kind, row.name, row.id]);
}
