import type { Identity } from './choose-binding';

const MAX_SHOWN = 10;
const MAX_NAME_LENGTH = 60;

/** A name reaches terminals and logs, so it loses its control and format characters. */
const show = (group: string): string =>
  group.slice(0, MAX_NAME_LENGTH).replace(/\p{C}/gu, '?') + (group.length > MAX_NAME_LENGTH ? '...' : '');

export interface SentClaims extends Identity {
  readonly groupsClaim: string;
  /** Why the groups claim gave no groups, unless it was an empty list. */
  readonly groupsFault?: 'absent' | 'not-text';
  /** Why the person has no address. */
  readonly addressFault?: AddressFault;
}

export type AddressFault = 'absent' | 'unverified' | 'not-ascii' | 'malformed';

const ADDRESS_FAULTS: Readonly<Record<AddressFault, string>> = {
  absent: 'sent no email address, so no role for your address applies',
  unverified:
    'sent your email address as not verified, so no role for it applies; verify it there, or ask for an invitation',
  'not-ascii':
    'sent a verified email address that Quorate cannot use, because it has non-ASCII characters; ask for an invitation',
  malformed:
    'sent a verified "email" claim that Quorate cannot use, because it is not one address of at most 200 characters; ask for an invitation',
};

/** Tells a user without a role what has arrived, and what of it is unusable. */
export function describeClaims(claims: SentClaims): string {
  const { issuer, groups, groupsClaim, addressFault } = claims;
  if (addressFault === undefined) {
    return describeGroups(claims);
  }
  return groupsClaim === 'email' && groups.length === 0
    ? `${issuer} ${ADDRESS_FAULTS[addressFault]}`
    : `${describeGroups(claims)}; it ${ADDRESS_FAULTS[addressFault]}`;
}

function describeGroups({ issuer, groups, groupsClaim, groupsFault }: SentClaims): string {
  if (groupsFault === 'absent') {
    return `${issuer} sent no "${groupsClaim}" claim: you are in no group, or its client is not set up to send them`;
  }
  if (groupsFault === 'not-text') {
    return `${issuer} sent a "${groupsClaim}" claim that Quorate cannot use, because it is neither a string nor a list of strings`;
  }
  if (groups.length === 0) {
    return `${issuer} sent an empty list of groups`;
  }
  const count = groups.length === 1 ? '1 group' : `${groups.length} groups`;
  const paths = groups.every((group) => group.startsWith('/'))
    ? ' as paths, and a role must name the whole path with its leading slash'
    : '';
  const more = groups.length > MAX_SHOWN ? ` and ${groups.length - MAX_SHOWN} more` : '';
  return `${issuer} sent ${count}${paths}: ${groups.slice(0, MAX_SHOWN).map(show).join(', ')}${more}`;
}
