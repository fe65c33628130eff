import { DomainError } from '../../domain/shared/errors';
import type { Person } from '../../modules/identity/identity-providers';
import type { OidcIssuer } from '../../platform/config/oidc-issuers';

/** A name for audit logs: one word, with no look-alike characters. */
const READABLE = /^[\x21-\x7e]{1,200}$/;

export function personOf(
  { name: issuer, groupsClaim, trustEmail }: OidcIssuer,
  claims: Record<string, unknown>,
): Person {
  // `xms_edov` is Entra ID's optional claim that the owner of the address's domain is verified.
  const isVerified = (claims['email_verified'] ?? claims['xms_edov'] ?? trustEmail) === true;
  const email = isVerified ? claims['email'] : undefined;
  const claimed = groupsClaim === 'email' ? email : claims[groupsClaim];
  if (claimed === undefined && Object.keys(claims['_claim_names'] ?? {}).includes(groupsClaim)) {
    throw new DomainError(
      'refused',
      'TOO_MANY_GROUPS',
      `${issuer} left your groups out of the token because there are too many`,
    );
  }
  const groups = [claimed].flat().filter((group): group is string => typeof group === 'string');
  const subject = [email, claims['sub']].find((text) => typeof text === 'string' && READABLE.test(text));
  return {
    issuer,
    groups,
    subject: typeof subject === 'string' ? subject : 'unreadable',
    ...(claimed === undefined && { missingClaim: groupsClaim }),
  };
}
