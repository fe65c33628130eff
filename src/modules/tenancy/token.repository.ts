import type { NamedCluster } from '../../domain/access/principal';
import type { TokenRole } from '../../domain/access/roles';
import type { Page, PageRequest } from '../../platform/http/paging';
import type { TenantTx } from './tenant-unit-of-work';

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
  readonly validFrom: Date | null;
}

export interface NewToken {
  readonly name: string;
  readonly role: TokenRole;
  readonly hash: Uint8Array<ArrayBuffer>;
  readonly expiresAt: Date | null;
  /** A login's token ID is preassigned, so that one code creates one token. */
  readonly id?: string;
  readonly subject?: string;
  readonly bindingIds?: string[];
  readonly groups?: string[];
  readonly clusters?: readonly NamedCluster[];
  readonly validFrom?: Date;
}

export interface NewSecret {
  readonly hash: Uint8Array<ArrayBuffer>;
  /** When the previous secret expires; null for immediately. */
  readonly formerUntil: Date | null;
}

export abstract class TokenRepository {
  abstract list(tx: TenantTx, page: PageRequest): Promise<Page<TokenRow>>;
  abstract findById(tx: TenantTx, id: string): Promise<TokenRow | undefined>;
  /** A revoked token keeps its name. */
  abstract find(tx: TenantTx, name: string): Promise<TokenRow | undefined>;
  /** Whether a valid admin token or an admin role binding exists. */
  abstract hasAdmin(tx: TenantTx): Promise<boolean>;
  /** Stores a token. Throws TOKEN_NAME_TAKEN, or LOGIN_FAILED for a reused login code. */
  abstract create(tx: TenantTx, token: NewToken): Promise<TokenRow>;
  /** Undefined if no valid API token has that name. Logins cannot be rotated. */
  abstract rotate(tx: TenantTx, name: string, secret: NewSecret, at: Date): Promise<TokenRow | undefined>;
  /** Returns the token's ID, even if it was already revoked; undefined if no token has that name. */
  abstract revoke(
    tx: TenantTx,
    name: string,
    at: Date,
  ): Promise<{ readonly id: string; readonly changed: boolean } | undefined>;
}
