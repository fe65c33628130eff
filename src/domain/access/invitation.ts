/** An invitation is a single-use link that gives its holder a role. */
import { DomainError } from '../shared/errors';
import type { TokenMaker } from './admit-token';
import type { TokenRole } from './roles';

/** token: accepting it creates an API token. oidc: it gives the role to the user who signs in at an identity provider. */
export const INVITATION_METHODS = ['token', 'oidc'] as const;
export type InvitationMethod = (typeof INVITATION_METHODS)[number];

export const INVITATION_STATES = ['Open', 'Accepted', 'Revoked', 'Expired'] as const;
type InvitationState = (typeof INVITATION_STATES)[number];

export interface InvitationTimes {
  readonly expiresAt: Date;
  readonly acceptedAt: Date | null;
  readonly revokedAt: Date | null;
}

export function stateOfInvitation(
  { expiresAt, acceptedAt, revokedAt }: InvitationTimes,
  now: Date,
): InvitationState {
  if (acceptedAt !== null) {
    return 'Accepted';
  }
  return revokedAt !== null ? 'Revoked' : expiresAt <= now ? 'Expired' : 'Open';
}

/** An installation with an identity provider uses it, unless the inviter asks for a token. Throws ISSUER_NOT_FOUND. */
export function chooseMethod(wanted: InvitationMethod | undefined, hasIssuer: boolean): InvitationMethod {
  if (wanted === 'oidc' && !hasIssuer) {
    throw new DomainError('not-found', 'ISSUER_NOT_FOUND', 'no identity provider is configured', {
      help: 'Use the method token.',
    });
  }
  return wanted ?? (hasIssuer ? 'oidc' : 'token');
}

/** An operator invites only the first admin of another tenant. Throws TENANT_HAS_ADMIN. */
export function admitInviter(maker: TokenMaker, role: TokenRole, hasAdmin: boolean): void {
  if (maker === 'visitor' && (role !== 'admin' || hasAdmin)) {
    throw new DomainError(
      'refused',
      'TENANT_HAS_ADMIN',
      "the platform can invite only a tenant's first admin",
    );
  }
}

const LONGEST_NAME = 63;

/**
 * The first of `bob`, `bob-2`, `bob-3` and so on that is free. A token's name is its Kubernetes user, so a reused one
 * would inherit the RoleBindings of its earlier holder.
 */
export function freeTokenName(wanted: string, taken: ReadonlySet<string>): string {
  let name = wanted;
  for (let count = 2; taken.has(name); count += 1) {
    const suffix = `-${count}`;
    name = `${wanted.slice(0, LONGEST_NAME - suffix.length)}${suffix}`;
  }
  return name;
}
