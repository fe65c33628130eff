import { timingSafeEqual } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import type { Principal } from '../../domain/access/principal';
import type { Origin } from '../../domain/access/token-secrets';
import { DomainError } from '../../domain/shared/errors';
import { isUuid } from '../../platform/http/names';
import { hashToken, isSupportToken } from '../../platform/api-token';
import type { BrowserCredential, Credential } from './credential';
import { TokenLookupRepository, type StoredToken } from './token-lookup.repository';

const TOUCH_EVERY_MS = 60_000;
/** Idle timeout. An open page keeps its session alive through its watch. */
const IDLE_MS = 3_600_000;

export interface BrowserEntry {
  readonly sessionId: string;
  readonly principal: Principal;
  readonly expiresAt: Date;
}

@Injectable()
export class Authenticator {
  constructor(private readonly tokens: TokenLookupRepository) {}

  /** Wrong, expired and revoked tokens get the same error. */
  async authenticate(token: Credential | undefined): Promise<Principal> {
    if (token === undefined) {
      throw new DomainError('unauthenticated', 'TOKEN_MISSING', '');
    }
    if (typeof token !== 'string') {
      return (await this.enter(token)).principal;
    }
    const hash = hashToken(token);
    const stored = await (isSupportToken(token) ? this.tokens.findSupport(hash) : this.tokens.find(hash));
    return this.admit(stored !== undefined && timingSafeEqual(stored.hash, hash) ? stored : undefined);
  }

  /** A browser session has its token's permissions, and ends with the secret that opened it. */
  async enter({ secret, support }: BrowserCredential): Promise<BrowserEntry> {
    const now = Date.now();
    const session = await this.tokens.findBrowser(hashToken(secret), new Date(now - IDLE_MS));
    if (session === undefined || !isUsable(session.token) || session.expiresAt.getTime() <= now) {
      throw new DomainError('unauthenticated', 'BROWSER_SESSION_ENDED', '');
    }
    const { id: sessionId, expiresAt } = session;
    const principal = await this.admit(session.token);
    if (now - session.seenAt.getTime() > TOUCH_EVERY_MS) {
      await this.tokens.touchBrowser(sessionId, new Date(now));
    }
    if (support === undefined) {
      return {
        sessionId,
        principal: { ...principal, browserSession: { id: sessionId, expiresAt } },
        expiresAt,
      };
    }
    const visited = isUuid(support) ? await this.tokens.findSupportOf(principal.tokenId, support) : undefined;
    if (visited === undefined) {
      throw new DomainError('unauthenticated', 'SUPPORT_SESSION_ENDED', '');
    }
    return { sessionId, principal: await this.admit(visited), expiresAt };
  }

  /** Resolves a sign-in link's user. Opening the session consumes the link. */
  async followLink(hash: Uint8Array<ArrayBuffer>): Promise<Principal> {
    const stored = await this.tokens.findLink(hash);
    if (stored === undefined) {
      throw new DomainError('unauthenticated', 'SIGN_IN_LINK_INVALID', '');
    }
    return this.admit(stored);
  }

  /** Resolves a download link to its creator, whose token and secret must still be valid. */
  async followDownload(hash: Uint8Array<ArrayBuffer>): Promise<Principal> {
    const stored = await this.tokens.findDownload(hash);
    if (stored === undefined || !isUsable(stored)) {
      throw new DomainError('not-found', 'BACKUP_DOWNLOAD_OVER', '');
    }
    return stored.principal;
  }

  /** Authenticates a client certificate as the token that it was issued to. The token and the secret must still be valid. */
  async confirm(tokenId: string, origin: Origin): Promise<Principal> {
    return this.admit(await this.tokens.findById(tokenId, origin));
  }

  private async admit(stored: StoredToken | undefined): Promise<Principal> {
    const now = Date.now();
    if (stored === undefined || !isUsable(stored)) {
      // Operators may learn that their support session has ended.
      const isSupport = stored?.principal.support !== undefined;
      throw new DomainError('unauthenticated', isSupport ? 'SUPPORT_SESSION_ENDED' : 'TOKEN_INVALID', '');
    }
    if (stored.principal.support !== undefined) {
      return stored.principal; // the audit log records each use of a support session
    }
    if (stored.lastUsedAt === null || now - stored.lastUsedAt.getTime() > TOUCH_EVERY_MS) {
      await this.tokens.touch(stored.principal.tokenId, new Date(now));
    }
    return {
      ...stored.principal,
      ...(stored.expiresAt !== null && { expiresAt: stored.expiresAt }),
    };
  }
}

function isUsable({ revokedAt, validFrom, expiresAt }: StoredToken): boolean {
  const now = Date.now();
  const hasBegun = validFrom === null || validFrom.getTime() <= now;
  return revokedAt === null && hasBegun && (expiresAt === null || expiresAt.getTime() > now);
}
