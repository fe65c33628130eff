import { Injectable } from '@nestjs/common';
import type { GrantTerms } from '../../domain/access/change-role';
import type { TokenOrigin } from '../../domain/access/created-by';
import type { NamedCluster } from '../../domain/access/principal';
import type { TokenRole } from '../../domain/access/roles';
import { DomainError } from '../../domain/shared/errors';
import { Prisma } from '../../generated/prisma/client';
import { clientOf } from '../../database/prisma/prisma-tenant-unit-of-work';
import { translateUnique } from '../../database/prisma/translate-unique';
import { cutPage, type Page, type PageRequest } from '../../platform/http/paging';
import { newId } from '../../platform/ids';
import type { TenantTx } from '../../database/tenant-unit-of-work';

export interface TokenRow {
  readonly id: string;
  readonly name: string;
  readonly role: TokenRole;
  readonly createdAt: Date;
  readonly expiresAt: Date | null;
  readonly revokedAt: Date | null;
  readonly lastUsedAt: Date | null;
  /** The user's identity, set only for a login. */
  readonly subject: string | null;
  /** The token's cluster scope; null means all of the tenant's clusters. */
  readonly clusters: readonly NamedCluster[] | null;
  readonly preview: boolean;
  readonly validFrom: Date | null;
  readonly createdBy: string | null;
}

export interface NewToken {
  readonly name: string;
  readonly role: TokenRole;
  readonly hash: Uint8Array<ArrayBuffer>;
  readonly expiresAt: Date | null;
  /** A login's token ID is preassigned, so that one code creates one token. */
  readonly id?: string;
  readonly subject?: string;
  readonly address?: string | null;
  readonly bindingIds?: string[];
  readonly isLimited?: boolean;
  readonly groups?: string[];
  readonly clusters?: readonly NamedCluster[];
  readonly preview?: boolean;
  readonly validFrom?: Date;
  /** An actor. A login has none. */
  readonly createdBy?: string;
  /** A first-admin, recovery or invitation token, which belongs to its holder and not to its creator. */
  readonly personal?: boolean;
}

export interface NewSecret {
  readonly hash: Uint8Array<ArrayBuffer>;
  /** When the previous secret expires; null for immediately. */
  readonly formerUntil: Date | null;
  readonly rotatedBy: readonly string[];
}

/**
 * Whether a tenant has a valid admin token or an admin role binding. An admin whom the platform has revoked counts forever,
 * or the platform could remove the admins and then create a first one.
 */
export function hasAdmin(tenantId: Prisma.Sql): Prisma.Sql {
  const isAdmin = Prisma.sql`a.tenant_id = ${tenantId} AND a.role = 'admin' AND (a.expires_at IS NULL OR a.expires_at > now())`;
  return Prisma.sql`(EXISTS (SELECT FROM api_tokens a WHERE ${isAdmin} AND a.revoked_at IS NULL)
    OR EXISTS (SELECT FROM role_bindings a WHERE ${isAdmin})
    OR EXISTS (SELECT FROM tenants a WHERE a.id = ${tenantId} AND a.admin_revoked_at IS NOT NULL))`;
}

/** Whether somebody has signed in with the row `b` of `role_bindings`. For a group, only the logins on record show that. */
export const IS_PROVEN = Prisma.sql`(b.subject IS NOT NULL OR EXISTS (
  SELECT FROM api_tokens login WHERE login.tenant_id = b.tenant_id AND login.subject IS NOT NULL
    AND (b.id = ANY (login.binding_ids) OR (NOT b.personal AND b.issuer || ':' || b."group" = ANY (login.groups)))))`;

@Injectable()
export class TokenRepository {
  async list(tx: TenantTx, { size, after }: PageRequest): Promise<Page<TokenRow>> {
    const rows = await clientOf(tx).apiToken.findMany({
      where: after === undefined ? {} : { name: { gt: after[0] ?? '' } },
      orderBy: { name: 'asc' },
      take: size + 1,
    });
    return cutPage(rows as unknown as TokenRow[], size, (row) => [row.name]);
  }

  async findById(tx: TenantTx, id: string): Promise<TokenRow | undefined> {
    return (
      ((await clientOf(tx).apiToken.findUnique({ where: { id } })) as unknown as TokenRow | null) ?? undefined
    );
  }

  async findByHash(tx: TenantTx, hash: Uint8Array<ArrayBuffer>): Promise<TokenRow | undefined> {
    const row = await clientOf(tx).apiToken.findUnique({ where: { hash } });
    return (row as unknown as TokenRow | null) ?? undefined;
  }

  /** A revoked token keeps its name. */
  async find(tx: TenantTx, name: string): Promise<TokenRow | undefined> {
    const row = await clientOf(tx).apiToken.findFirst({ where: { name } });
    return (row as unknown as TokenRow | null) ?? undefined;
  }

  /** All API tokens, also those that have ended. */
  origins(tx: TenantTx): Promise<TokenOrigin[]> {
    return clientOf(tx).$queryRaw<TokenOrigin[]>`
      SELECT name, created_by AS "createdBy", coalesce(rotated_by, '{}') AS "rotatedBy", personal AS "isPersonal"
      FROM api_tokens WHERE subject IS NULL`;
  }

  async hasAdmin(tx: TenantTx): Promise<boolean> {
    const [{ found }] = await clientOf(tx).$queryRaw<[{ found: boolean }]>`
      SELECT ${hasAdmin(Prisma.sql`${tx.tenantId}::uuid`)} AS found`;
    return found;
  }

  /** Whether a proven role binding or an API token that works now has the role. A login does not count, because it soon ends. */
  async hasHolder(tx: TenantTx, role: TokenRole, kind: 'lasting' | 'any'): Promise<boolean> {
    const counts = Prisma.sql`role = ${role} AND (expires_at IS NULL OR (${kind === 'any'} AND expires_at > now()))`;
    const [{ found }] = await clientOf(tx).$queryRaw<[{ found: boolean }]>`
      SELECT EXISTS (SELECT FROM role_bindings b WHERE ${counts} AND ${IS_PROVEN}) OR EXISTS (
        SELECT FROM api_tokens WHERE ${counts} AND subject IS NULL AND revoked_at IS NULL
          AND (valid_from IS NULL OR valid_from <= now())) AS found`;
    return found;
  }

  /** Stores a token. Throws TOKEN_NAME_TAKEN, or LOGIN_FAILED for a reused login code. */
  async create(tx: TenantTx, token: NewToken): Promise<TokenRow> {
    const { clusters, ...rest } = token;
    const named = clusters?.map(({ id, name }) => ({ id, name }));
    const data = { id: newId(), tenantId: tx.tenantId, ...rest, ...(named && { clusters: named }) };
    const write = clientOf(tx).apiToken.create({ data });
    const taken = () =>
      new DomainError('already-exists', 'TOKEN_NAME_TAKEN', `a token named ${token.name} already exists`);
    // The token's ID is derived from the login code, so a duplicate ID means the code was already used.
    const used = () => new DomainError('unauthenticated', 'LOGIN_FAILED', 'the code is already used');
    return (await translateUnique(write, {
      api_tokens_tenant_id_name_key: token.subject === undefined ? taken : used,
      api_tokens_pkey: used,
    })) as unknown as TokenRow;
  }

  /** Undefined if no valid API token has that name. Logins cannot be rotated. */
  async rotate(
    tx: TenantTx,
    name: string,
    { hash, formerUntil, rotatedBy }: NewSecret,
    at: Date,
  ): Promise<TokenRow | undefined> {
    const client = clientOf(tx);
    const alive = { revokedAt: null, subject: null, OR: [{ expiresAt: null }, { expiresAt: { gt: at } }] };
    const found = await client.apiToken.findFirst({ where: { name, ...alive } });
    if (found === null) {
      return undefined;
    }
    const former = { formerHash: formerUntil === null ? null : found.hash, formerUntil };
    // Match on the token's old hash, so that the second of two concurrent rotations updates nothing.
    const [row] = await client.apiToken.updateManyAndReturn({
      where: { id: found.id, hash: found.hash, revokedAt: null },
      data: { hash, ...former, rotatedAt: at, rotatedBy: [...rotatedBy] },
    });
    return row as unknown as TokenRow | undefined;
  }

  /**
   * Undefined for a revoked token or a login. The token gets a new ID, which ends the browser sessions, talosconfigs,
   * download links and support sessions that refer to the old one.
   */
  async reissue(
    tx: TenantTx,
    id: string,
    { clusters, ...terms }: Pick<NewToken, 'role' | 'hash' | 'expiresAt' | 'clusters' | 'preview'>,
    rotatedBy: readonly string[],
  ): Promise<TokenRow | undefined> {
    const named = clusters?.map((cluster) => ({ id: cluster.id, name: cluster.name })) ?? Prisma.DbNull;
    const now = new Date();
    const cleared = { formerHash: null, formerUntil: null, validFrom: null, lastUsedAt: null };
    const [row] = await clientOf(tx).apiToken.updateManyAndReturn({
      where: { id, revokedAt: null, subject: null },
      data: {
        id: newId(),
        ...terms,
        clusters: named,
        ...cleared,
        rotatedAt: now,
        reissuedAt: now,
        rotatedBy: [...rotatedBy],
      },
    });
    return row as unknown as TokenRow | undefined;
  }

  /** The token gets a new ID, as in `reissue`. It keeps its current secret, but not one from before a rotation. */
  async setRole(
    tx: TenantTx,
    former: TokenRow,
    { role, clusters, expiresAt, preview = false }: GrantTerms,
  ): Promise<TokenRow> {
    const now = new Date();
    const named = clusters?.map((cluster) => ({ ...cluster })) ?? Prisma.DbNull;
    const data = {
      id: newId(),
      role,
      clusters: named,
      preview,
      formerHash: null,
      formerUntil: null,
      rotatedAt: now,
      ...(expiresAt?.getTime() !== former.expiresAt?.getTime() && { expiresAt, reissuedAt: now }),
    };
    return (await clientOf(tx).apiToken.update({ where: { id: former.id }, data })) as unknown as TokenRow;
  }

  /** Returns the token's ID, even if it was already revoked; undefined if no token has that name. */
  async revoke(tx: TenantTx, name: string, at: Date): Promise<{ id: string; changed: boolean } | undefined> {
    const { apiToken } = clientOf(tx);
    // By name, because a reissue changes the ID.
    const { count } = await apiToken.updateMany({
      where: { name, revokedAt: null },
      data: { revokedAt: at },
    });
    const found = await apiToken.findFirst({ where: { name }, select: { id: true } });
    return found === null ? undefined : { id: found.id, changed: count > 0 };
  }
}
