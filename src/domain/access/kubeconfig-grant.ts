/** What a kubeconfig's certificate depends on, and whether that still holds. Times are milliseconds since the epoch. */
import { openerOf, type Opener, type Principal } from './principal';
import { validSecret, type Origin, type TokenSecrets } from './token-secrets';

export interface KubeconfigGrant extends Opener {
  readonly clusterId: string;
  readonly browserSessionId?: string;
  /** When the browser session expires, or the token did as of the issue. A job can renew its login beyond that. */
  readonly endsAt?: number;
}

/** A token that is not revoked, in a tenant that is neither suspended nor deleted. A new role gives a token a new ID. */
export interface TokenStanding {
  readonly expiresAt: number | null;
  readonly secrets: TokenSecrets;
  readonly browserSessions: readonly { readonly id: string; readonly origin: Origin }[];
}

export function kubeconfigGrant(principal: Principal, clusterId: string): KubeconfigGrant {
  const { browserSession, expiresAt } = principal;
  // A browser session never outlasts its token.
  const endsAt = (browserSession?.expiresAt ?? expiresAt)?.getTime();
  return {
    clusterId,
    ...openerOf(principal),
    ...(browserSession !== undefined && { browserSessionId: browserSession.id }),
    ...(endsAt !== undefined && { endsAt }),
  };
}

export const hasEnded = ({ endsAt }: KubeconfigGrant, now: number): boolean => now >= (endsAt ?? Infinity);

export function tokenUpholds(token: TokenStanding | undefined, grant: KubeconfigGrant, now: number): boolean {
  if (token === undefined || now >= (token.expiresAt ?? Infinity)) {
    return false;
  }
  const isValid = (origin: Origin): boolean => validSecret(token.secrets, origin, now) !== undefined;
  const isSignedIn =
    grant.browserSessionId === undefined ||
    (!hasEnded(grant, now) &&
      token.browserSessions.some(({ id, origin }) => id === grant.browserSessionId && isValid(origin)));
  return isValid(grant) && isSignedIn;
}
