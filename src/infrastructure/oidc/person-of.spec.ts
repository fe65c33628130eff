import { describeClaims } from '../../domain/access/describe-groups';
import type { OidcPeopleIssuer } from '../../platform/config/oidc-issuers';
import { personOf } from './person-of';

const verified = (email: unknown): object => ({ email, email_verified: true });
const DANA = verified('dana@example.com');

test.each<[string, object, RegExp]>([
  [
    'groups',
    { ...verified('jörgen@münchen.example'), groups: ['dev'] },
    /dev; it sent a verified .* non-ASCII .* invitation$/,
  ],
  ['email', verified('jörgen@münchen.example'), /non-ASCII .* invitation$/],
  ['groups', verified('dana'), /not one address/],
  ['groups', { email: 'dana@example.com' }, /as not verified/],
  [
    'email',
    { email: 'dana@example.com', email_verified: false },
    /^corp sent your email address as not verified/,
  ],
  ['email', {}, /^corp sent no email address/],
  ['roles', DANA, /^corp sent no "roles" claim: [^;]*$/],
  ['roles', { ...DANA, roles: [{ id: 7 }] }, /^corp sent a "roles" claim that Quorate cannot use/],
  ['roles', { ...DANA, roles: [] }, /^corp sent an empty list of groups$/],
])('with groups in "%s", the claims %j are explained as %s', (groupsClaim, claims, expected) => {
  const issuer = { name: 'corp', groupsClaim, trustEmail: false } as OidcPeopleIssuer;
  expect(describeClaims(personOf(issuer, { sub: 'u-1', ...claims }))).toMatch(expected);
});
