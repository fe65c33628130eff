import type { Identity } from './choose-binding';

const MAX_SHOWN = 10;
const MAX_NAME_LENGTH = 60;

/** A name reaches terminals and logs, so it loses its control and format characters. */
const show = (group: string): string =>
  group.slice(0, MAX_NAME_LENGTH).replace(/\p{C}/gu, '?') + (group.length > MAX_NAME_LENGTH ? '...' : '');

/**
 * Tells a user without a role which groups have arrived.
 * @param missingClaim the name of the groups claim, if the issuer did not send it
 */
export function describeGroups({ issuer, groups }: Identity, missingClaim?: string): string {
  if (missingClaim === 'email') {
    return `${issuer} sent no verified email address`;
  }
  if (missingClaim !== undefined) {
    return `${issuer} sent no "${missingClaim}" claim: you are in no group, or its client is not set up to send them`;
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
