import { Injectable } from '@nestjs/common';
import type { NamedCluster, Principal, Suspension } from '../../domain/access/principal';
import { roleOf } from '../../domain/access/effective-role';
import type { TokenRole } from '../../domain/access/roles';
import { Prisma } from '../../generated/prisma/client';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { refusalOf } from '../../database/prisma/prisma-errors';
import { startOf } from '../../database/token-start';
import { batched } from '../../platform/batching';
import { skipIfUnwritable } from '../../platform/unwritable-database';
import { UncheckedCredentials } from './unchecked-credentials';

export interface StoredToken {
  readonly principal: Principal;
  readonly hash: Uint8Array;
  readonly validFrom: Date | null;
  readonly expiresAt: Date | null;
  readonly revokedAt: Date | null;
  readonly lastUsedAt: Date | null;
}

export interface StoredBrowserSession {
  readonly id: string;
  /** When the session or its token expires, whichever is first. */
  readonly expiresAt: Date;
  readonly seenAt: Date;
  readonly token: StoredToken;
}

interface SupportRow {
  readonly id: string;
  readonly staff: string;
  readonly reason: string;
  readonly hash: Uint8Array;
  readonly clusters: readonly { readonly id: string; readonly name: string }[];
  readonly elevated: readonly string[] | null;
  readonly expires_at: Date;
  readonly over_at: Date | null;
  readonly tenant_id: string;
  readonly tenant_name: string;
}

interface Row {
  readonly id: string;
  readonly name: string;
  readonly role: TokenRole;
  readonly clusters: readonly NamedCluster[] | null;
  readonly preview: boolean;
  readonly valid_from: Date | null;
  readonly hash: Uint8Array;
  readonly expires_at: Date | null;
  readonly revoked_at: Date | null;
  readonly last_used_at: Date | null;
  readonly tenant_id: string;
  readonly tenant_name: string;
  readonly tenant_kind: string;
  readonly suspension: Suspension | null;
  readonly subject: string | null;
  readonly groups: readonly string[] | null;
}

interface BrowserRow extends Row {
  readonly session_id: string;
  readonly seen_at: Date;
  readonly session_expires_at: Date;
}

const UNCHECKED = Prisma.sql`(SELECT incarnation FROM unchecked_database) AS unchecked`;
const TOKEN_COLUMNS = Prisma.sql`k.id, k.name, k.role, k.clusters, k.preview, k.hash, k.valid_from, k.expires_at,
  coalesce(k.revoked_at, t.deleted_at) AS revoked_at, k.last_used_at, k.subject, k.groups, t.suspension,
  t.id AS tenant_id, t.name AS tenant_name, t.kind AS tenant_kind, ${UNCHECKED}`;

/** Finds a token before its tenant is known. This is the only cross-tenant lookup in authentication. */
@Injectable()
export class TokenLookupRepository {
  private readonly tokenByHash = batched((hashes) =>
    this.readByKey<Row>(Prisma.sql`
      SELECT key, ${TOKEN_COLUMNS} FROM unnest(${hashes}::text[]) key
      JOIN api_tokens k ON k.hash = decode(key, 'hex') JOIN tenants t ON t.id = k.tenant_id`),
  );

  private readonly browserByHash = batched((hashes) =>
    this.readByKey<BrowserRow>(Prisma.sql`
      SELECT key, b.id AS session_id, b.seen_at, least(b.expires_at, k.expires_at) AS session_expires_at, ${TOKEN_COLUMNS}
      FROM unnest(${hashes}::text[]) key JOIN browser_sessions b ON b.hash = decode(key, 'hex')
      JOIN api_tokens k ON k.id = b.token_id JOIN tenants t ON t.id = k.tenant_id
      WHERE b.opened_at IS NOT NULL`),
  );

  constructor(
    private readonly prisma: SystemPrisma,
    private readonly credentials: UncheckedCredentials,
  ) {}

  async find(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined> {
    const row = await this.tokenByHash(hex(hash));
    return row === undefined ? this.findFormer(hash) : storedToken(row);
  }

  /** Finds a token by its previous secret, during the grace period of a rotation. */
  private async findFormer(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined> {
    const found = await this.where(Prisma.sql`k.former_hash = ${hash} AND k.former_until > now()`);
    return found && { ...found, hash };
  }

  /** Finds a token by ID. A support session's token has the session's ID. */
  async findById(tokenId: string): Promise<StoredToken | undefined> {
    return (
      (await this.where(Prisma.sql`k.id = ${tokenId}::uuid`)) ??
      this.supportWhere(Prisma.sql`s.id = ${tokenId}::uuid`)
    );
  }

  private async read<T>(query: Prisma.Sql): Promise<T[]> {
    const rows = await this.query<T & { unchecked: string | null }>(query);
    const incarnation = rows[0]?.unchecked ?? undefined;
    if (incarnation === undefined) {
      return rows;
    }
    await this.credentials.confirm(incarnation);
    // A worker may have repeated a lost revocation meanwhile.
    return this.query(query);
  }

  /** Every API request looks up its token first, so this is where a database outage is reported as `unavailable`. */
  private async query<T>(query: Prisma.Sql): Promise<T[]> {
    try {
      return await this.prisma.$queryRaw<T[]>(query);
    } catch (error) {
      throw refusalOf(error);
    }
  }

  private async readByKey<T>(query: Prisma.Sql): Promise<ReadonlyMap<string, T>> {
    return new Map((await this.read<T & { key: string }>(query)).map((row) => [row.key, row]));
  }

  private async where(condition: Prisma.Sql): Promise<StoredToken | undefined> {
    const [row] = await this.read<Row>(Prisma.sql`
      SELECT ${TOKEN_COLUMNS} FROM api_tokens k JOIN tenants t ON t.id = k.tenant_id WHERE ${condition}`);
    return row === undefined ? undefined : storedToken(row);
  }

  /** Finds a support session's token. It ends with the session, or with the operator's token. */
  findSupport(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined> {
    return this.supportWhere(Prisma.sql`s.hash = ${hash}`);
  }

  /** Like `findSupport`, but by session ID and the operator token that opened the session. */
  findSupportOf(staffTokenId: string, sessionId: string): Promise<StoredToken | undefined> {
    return this.supportWhere(
      Prisma.sql`s.id = ${sessionId}::uuid AND s.staff_token_id = ${staffTokenId}::uuid`,
    );
  }

  private async supportWhere(condition: Prisma.Sql): Promise<StoredToken | undefined> {
    const [row] = await this.read<SupportRow>(Prisma.sql`
      SELECT s.id, s.staff, s.reason, s.hash, s.clusters, s.elevation->'clusters' AS elevated,
             least(s.expires_at, k.expires_at) AS expires_at, coalesce(s.ended_at, k.revoked_at) AS over_at,
             t.id AS tenant_id, t.name AS tenant_name, ${UNCHECKED}
      FROM support_sessions s JOIN tenants t ON t.id = s.tenant_id JOIN api_tokens k ON k.id = s.staff_token_id
      WHERE ${condition}`);
    return row === undefined ? undefined : supportTokenOf(row);
  }

  /** Finds a browser session that was active since `seenSince`. */
  async findBrowser(
    hash: Uint8Array<ArrayBuffer>,
    seenSince: Date,
  ): Promise<StoredBrowserSession | undefined> {
    const row = await this.browserByHash(hex(hash));
    if (row === undefined || row.seen_at <= seenSince) {
      return undefined;
    }
    const { session_id: id, seen_at: seenAt, session_expires_at: expiresAt } = row;
    return { id, seenAt, expiresAt, token: storedToken(row) };
  }

  /** Finds the user of an unused sign-in link. */
  findLink(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined> {
    return this.where(
      Prisma.sql`k.id = (SELECT token_id FROM browser_sessions WHERE hash = ${hash} AND opened_at IS NULL)`,
    );
  }

  /** Finds the creator of an unused download link. */
  findDownload(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined> {
    return this.where(Prisma.sql`k.id = (SELECT token_id FROM backup_downloads WHERE hash = ${hash})`);
  }

  async touchBrowser(sessionId: string, at: Date): Promise<void> {
    await this.prisma
      .$executeRaw`UPDATE browser_sessions SET seen_at = ${at} WHERE id = ${sessionId}::uuid`.catch(
      skipIfUnwritable,
    );
  }

  async touch(tokenId: string, at: Date): Promise<void> {
    await this.prisma.apiToken
      .updateMany({ where: { id: tokenId }, data: { lastUsedAt: at } })
      .catch(skipIfUnwritable);
  }
}

const hex = (hash: Uint8Array): string => Buffer.from(hash).toString('hex');

const storedToken = (row: Row): StoredToken => ({
  principal: {
    tokenId: row.id,
    name: row.subject ?? row.name,
    isPerson: row.subject !== null,
    ...(row.subject !== null && row.groups !== null && { groups: row.groups }),
    role: roleOf(row),
    ...(row.clusters && { clusters: row.clusters }),
    ...(row.preview && { mayPreview: true }),
    tenantId: row.tenant_id,
    tenantName: row.tenant_name,
    isPlatform: row.tenant_kind === 'platform',
    ...(row.suspension && { suspension: row.suspension }),
  },
  hash: row.hash,
  validFrom: startOf({ role: row.role, validFrom: row.valid_from }),
  expiresAt: row.expires_at,
  revokedAt: row.revoked_at,
  lastUsedAt: row.last_used_at,
});
function supportTokenOf(row: SupportRow): StoredToken {
  const { id, staff, reason, expires_at: expiresAt, elevated } = row;
  const clusters = row.clusters.map((one) => ({ ...one, elevated: elevated?.includes(one.id) === true }));
  return {
    principal: {
      tokenId: id,
      name: staff,
      role: 'support-viewer',
      tenantId: row.tenant_id,
      tenantName: row.tenant_name,
      isPlatform: false,
      support: { sessionId: id, staff, reason, expiresAt, clusters },
    },
    hash: row.hash,
    validFrom: null,
    expiresAt,
    revokedAt: row.over_at,
    lastUsedAt: null,
  };
}
