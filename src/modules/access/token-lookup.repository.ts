import { Injectable } from '@nestjs/common';
import type { NamedCluster, Principal, Suspension } from '../../domain/access/principal';
import { roleOf } from '../../domain/access/effective-role';
import type { TokenRole } from '../../domain/access/roles';
import {
  endWithSecret,
  originOf,
  validSecret,
  type Origin,
  type TokenSecrets,
} from '../../domain/access/token-secrets';
import { Prisma } from '../../generated/prisma/client';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { refusalOf } from '../../database/prisma/prisma-errors';
import { TOKEN_SECRETS } from '../../database/token-secrets';
import { secretIdOf } from '../../platform/api-token';
import { batched } from '../../platform/batching';
import { skipIfUnwritable } from '../../platform/unwritable-database';
import { UncheckedCredentials } from './unchecked-credentials';

/** A token, as one of its credentials finds it. It counts as revoked if the secret behind that credential has ended. */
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
  /** When the session, its token or its secret expires, whichever is first. */
  readonly expiresAt: Date;
  readonly seenAt: Date;
  readonly token: StoredToken;
}

/** The secret that opened a stored credential. */
interface Opened {
  readonly secret_id: string | null;
  readonly opened_at: Date;
}

interface SupportRow extends Opened {
  readonly secrets: TokenSecrets;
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
  readonly secrets: TokenSecrets;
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

interface BrowserRow extends Row, Opened {
  readonly session_id: string;
  readonly seen_at: Date;
  readonly session_expires_at: Date;
}

const UNCHECKED = Prisma.sql`(SELECT incarnation FROM unchecked_database) AS unchecked`;
const TOKEN_COLUMNS = Prisma.sql`k.id, k.name, k.role, k.clusters, k.preview, k.hash, k.valid_from, k.expires_at,
  coalesce(k.revoked_at, t.deleted_at) AS revoked_at, k.last_used_at, k.subject, k.groups, t.suspension,
  t.id AS tenant_id, t.name AS tenant_name, t.kind AS tenant_kind, ${TOKEN_SECRETS} AS secrets, ${UNCHECKED}`;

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
      SELECT key, b.id AS session_id, b.seen_at, b.expires_at AS session_expires_at, b.secret_id, b.opened_at, ${TOKEN_COLUMNS}
      FROM unnest(${hashes}::text[]) key JOIN browser_sessions b ON b.hash = decode(key, 'hex')
      JOIN api_tokens k ON k.id = b.token_id JOIN tenants t ON t.id = k.tenant_id
      WHERE b.opened_at IS NOT NULL`),
  );

  constructor(
    private readonly prisma: SystemPrisma,
    private readonly credentials: UncheckedCredentials,
  ) {}

  async find(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined> {
    const row = (await this.tokenByHash(hex(hash))) ?? (await this.findFormer(hash));
    return row && storedToken(row, { secretId: secretIdOf(hash) });
  }

  /** Finds a token by its previous secret, during the grace period of a rotation. */
  private async findFormer(hash: Uint8Array<ArrayBuffer>): Promise<Row | undefined> {
    const row = await this.where(Prisma.sql`k.former_hash = ${hash} AND k.former_until > now()`);
    return row && { ...row, hash };
  }

  /** Finds the token of a certificate or a download. A support session's token has the session's ID. */
  async findById(tokenId: string, origin: Origin): Promise<StoredToken | undefined> {
    const row = await this.where(Prisma.sql`k.id = ${tokenId}::uuid`);
    return row === undefined
      ? this.supportWhere(Prisma.sql`s.id = ${tokenId}::uuid`)
      : storedToken(row, origin);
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

  private async where(condition: Prisma.Sql): Promise<Row | undefined> {
    const [row] = await this.read<Row>(Prisma.sql`
      SELECT ${TOKEN_COLUMNS} FROM api_tokens k JOIN tenants t ON t.id = k.tenant_id WHERE ${condition}`);
    return row;
  }

  /** @param link selects a link's `token_id` and the columns of `Opened`. */
  private async creatorOf(link: Prisma.Sql): Promise<StoredToken | undefined> {
    const [row] = await this.read<Row & Opened>(Prisma.sql`
      SELECT l.secret_id, l.opened_at, ${TOKEN_COLUMNS}
      FROM (${link}) l JOIN api_tokens k ON k.id = l.token_id JOIN tenants t ON t.id = k.tenant_id`);
    return row && storedToken(row, originOf(row.secret_id, row.opened_at));
  }

  /** Finds a support session's token. It ends with the session, or with the operator's secret. */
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
             s.staff_secret_id AS secret_id, s.opened_at, ${TOKEN_SECRETS} AS secrets,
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
    const token = storedToken(row, originOf(row.secret_id, row.opened_at));
    const expiresAt = new Date(
      Math.min(row.session_expires_at.getTime(), token.expiresAt?.getTime() ?? Infinity),
    );
    return { id: row.session_id, seenAt: row.seen_at, expiresAt, token };
  }

  /** Finds the user of an unused sign-in link. */
  findLink(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined> {
    return this.creatorOf(Prisma.sql`
      SELECT token_id, secret_id, seen_at AS opened_at FROM browser_sessions WHERE hash = ${hash} AND opened_at IS NULL`);
  }

  /** Finds the creator of an unused download link. A link without a secret is from a release whose links last five minutes. */
  findDownload(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined> {
    return this.creatorOf(Prisma.sql`
      SELECT token_id, secret_id, expires_at - interval '5 minutes' AS opened_at FROM backup_downloads WHERE hash = ${hash}`);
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

const principalOf = (row: Row): Principal => ({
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
});

function storedToken(row: Row, origin: Origin): StoredToken {
  const now = new Date();
  const secret = validSecret(row.secrets, origin, now.getTime());
  return {
    principal: { ...principalOf(row), ...(secret && { secretId: secret.secretId }) },
    hash: row.hash,
    validFrom: row.valid_from,
    expiresAt: secret === undefined ? row.expires_at : endWithSecret(row.expires_at, secret),
    revokedAt: secret === undefined ? now : row.revoked_at,
    lastUsedAt: row.last_used_at,
  };
}

function supportTokenOf(row: SupportRow): StoredToken {
  const { id, staff, reason, elevated } = row;
  const now = new Date();
  const secret = validSecret(row.secrets, originOf(row.secret_id, row.opened_at), now.getTime());
  const expiresAt = secret === undefined ? row.expires_at : endWithSecret(row.expires_at, secret);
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
    revokedAt: secret === undefined ? now : row.over_at,
    lastUsedAt: null,
  };
}
