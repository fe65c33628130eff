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
  /** Of the session or of its token, whichever ends first. */
  readonly expiresAt: Date;
  readonly seenAt: Date;
  readonly token: StoredToken;
}

/** Finds a token before its tenant is known: a cross-tenant path, and the only one of authentication. */
export abstract class TokenLookupRepository {
  abstract find(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined>;
  abstract findById(tokenId: string): Promise<StoredToken | undefined>;
  /** The token of a support session. It is over when it was ended, and with the token of whoever opened it. */
  abstract findSupport(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined>;
  /** The same of one that this token opened. */
  abstract findSupportOf(staffTokenId: string, sessionId: string): Promise<StoredToken | undefined>;
  /** A browser that is signed in; `seenSince`: not one that has been away for longer. */
  abstract findBrowser(
    hash: Uint8Array<ArrayBuffer>,
    seenSince: Date,
  ): Promise<StoredBrowserSession | undefined>;
  /** Whom a link signs in that nobody has followed yet. */
  abstract findLink(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined>;
  /** Who made a link to a backup that nobody has followed yet. */
  abstract findDownload(hash: Uint8Array<ArrayBuffer>): Promise<StoredToken | undefined>;
  abstract touchBrowser(sessionId: string, at: Date): Promise<void>;
  abstract touch(tokenId: string, at: Date): Promise<void>;
}
