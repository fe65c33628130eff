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
  /** The expiry of the session or its token, whichever is first. */
  readonly expiresAt: Date;
  readonly seenAt: Date;
  readonly token: StoredToken;
}

/** Finds a token before its tenant is known: a cross-tenant path, and the only one of authentication. */
export abstract class TokenLookupRepository {
  abstract find(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined>;
  abstract findById(tokenId: string): Promise<StoredToken | undefined>;
  /** Finds a support session's token. It ends with the session, or with the operator's token. */
  abstract findSupport(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined>;
  /** The same, for a session that this token opened. */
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
