/** What a kubeconfig's certificate depends on, and whether that still holds. Times are milliseconds since the epoch. */
import type { Principal } from './principal';

export interface KubeconfigGrant {
  readonly clusterId: string;
  readonly tokenId: string;
  /** Which of the token's secrets got the certificate. */
  readonly secretId: string;
  readonly browserSessionId?: string;
  /** When the token or the browser session expires; absent if it never does. */
  readonly endsAt?: number;
}

/** A token that is not revoked, in a tenant that is neither suspended nor deleted. A new role gives a token a new ID. */
export interface TokenStanding {
  readonly expiresAt: number | null;
  readonly secretId: string;
  /** The secret before the last rotation, and the end of its grace period. */
  readonly former: { readonly secretId: string; readonly until: number } | null;
  readonly browserSessionIds: readonly string[];
}

export function kubeconfigGrant(
  { tokenId, secretId, browserSession, expiresAt }: Principal,
  clusterId: string,
): KubeconfigGrant {
  if (secretId === undefined) {
    throw new Error('a kubeconfig needs a caller with an API token or a login');
  }
  // A browser session never outlasts its token.
  const endsAt = (browserSession?.expiresAt ?? expiresAt)?.getTime();
  return {
    clusterId,
    tokenId,
    secretId,
    ...(browserSession !== undefined && { browserSessionId: browserSession.id }),
    ...(endsAt !== undefined && { endsAt }),
  };
}

export const hasEnded = ({ endsAt }: KubeconfigGrant, now: number): boolean => now >= (endsAt ?? Infinity);

export function tokenUpholds(token: TokenStanding | undefined, grant: KubeconfigGrant, now: number): boolean {
  if (token === undefined || now >= (token.expiresAt ?? Infinity)) {
    return false;
  }
  const { former } = token;
  const isInGrace = former !== null && former.secretId === grant.secretId && now < former.until;
  const isSignedIn =
    grant.browserSessionId === undefined || token.browserSessionIds.includes(grant.browserSessionId);
  return (token.secretId === grant.secretId || isInGrace) && isSignedIn;
}
