import type { AddressFault, SentClaims } from '../../domain/access/describe-groups';
import { isAddress } from '../../domain/access/person';
import { DomainError } from '../../domain/shared/errors';
import type { Person } from '../../modules/access/identity-providers';
import type { OidcPeopleIssuer } from '../../platform/config/oidc-issuers';

/** `xms_edov` is Entra ID's optional claim that the owner of the address's domain is verified. It can be a string. */
function verificationOf({ email_verified: standard, xms_edov: entra }: Record<string, unknown>): unknown {
  return standard ?? (entra === '1' || entra === 'true' ? true : entra);
}

function addressFaultOf(email: unknown, isVerified: boolean): AddressFault {
  if ((email ?? '') === '') {
    return 'absent';
  }
  if (!isVerified) {
    return 'unverified';
  }
  return typeof email === 'string' && /\P{ASCII}/u.test(email) ? 'not-ascii' : 'malformed';
}

function groupsOf(claimed: unknown): Pick<SentClaims, 'groups' | 'groupsFault'> {
  if (claimed === undefined || claimed === null) {
    return { groups: [], groupsFault: 'absent' };
  }
  const sent = [claimed].flat();
  const groups = sent.filter((group): group is string => typeof group === 'string');
  return groups.length === 0 && sent.length > 0 ? { groups, groupsFault: 'not-text' } : { groups };
}

export function personOf(
  { name: issuer, groupsClaim, trustEmail }: OidcPeopleIssuer,
  claims: Record<string, unknown>,
): Person {
  const { sub } = claims;
  if (typeof sub !== 'string' || !/^[^\0\p{Cs}]{1,255}$/u.test(sub)) {
    throw new DomainError('unauthenticated', 'LOGIN_FAILED', `${issuer} sent no valid "sub" claim`);
  }
  const verification = verificationOf(claims) ?? trustEmail;
  const email = verification === true ? claims['email'] : undefined;
  const claimed = groupsClaim === 'email' ? email : claims[groupsClaim];
  if (claimed === undefined && Object.keys(claims['_claim_names'] ?? {}).includes(groupsClaim)) {
    throw new DomainError(
      'refused',
      'TOO_MANY_GROUPS',
      `${issuer} left your groups out of the token because there are too many`,
    );
  }
  const address = typeof email === 'string' && isAddress(email) ? email : null;
  return {
    issuer,
    ...groupsOf(claimed),
    groupsClaim,
    sub,
    address,
    subIsAddress: (verificationOf(claims) ?? null) === null && claims['email'] === sub,
    ...(address === null && { addressFault: addressFaultOf(claims['email'], verification === true) }),
  };
}
