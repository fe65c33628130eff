import type { Principal } from '../../domain/access/principal';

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

/** Finds a token before its tenant is known. This is the only cross-tenant lookup in authentication. */
export abstract class TokenLookupRepository {
  abstract find(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined>;
  abstract findById(tokenId: string): Promise<StoredToken | undefined>;
  /** Finds a support session's token. It ends with the session, or with the operator's token. */
  abstract findSupport(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined>;
  /** Like `findSupport`, but by session ID and the operator token that opened the session. */
  abstract findSupportOf(staffTokenId: string, sessionId: string): Promise<StoredToken | undefined>;
  /** Finds a browser session that was active since `seenSince`. */
  abstract findBrowser(
    hash: Uint8Array<ArrayBuffer>,
    seenSince: Date,
  ): Promise<StoredBrowserSession | undefined>;
  /** Finds the user of an unused sign-in link. */
  abstract findLink(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined>;
  /** Finds the creator of an unused download link. */
  abstract findDownload(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined>;
  abstract touchBrowser(sessionId: string, at: Date): Promise<void>;
  abstract touch(tokenId: string, at: Date): Promise<void>;
}
