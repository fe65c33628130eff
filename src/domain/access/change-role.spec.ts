import { isSameGrant, neededAdmin, type GrantTerms } from './change-role';
import type { TokenRole } from './roles';

const NOW = new Date(1_000);
const grant = (role: TokenRole, ids: string[] = [], endsAt?: number): GrantTerms => ({
  role,
  clusters: ids.length === 0 ? null : ids.map((id) => ({ id, name: 'shop' })),
  expiresAt: endsAt === undefined ? null : new Date(endsAt),
});

test.each([
  ['the same clusters in another order', true, grant('viewer', ['a', 'b']), grant('viewer', ['b', 'a'])],
  ['another role', false, grant('viewer'), grant('guest')],
  ['a later cluster of the same name', false, grant('viewer', ['a']), grant('viewer', ['b'])],
  ['one more cluster', false, grant('viewer', ['a']), grant('viewer', ['a', 'b'])],
  ['the whole tenant', false, grant('viewer', ['a']), grant('viewer')],
  ['an end', false, grant('viewer'), grant('viewer', [], 2_000)],
])('a grant with %s is the same: %s', (_, expected, from, to) => {
  expect(isSameGrant(from, to)).toBe(expected);
});

test.each([
  ['demoting a lasting admin', 'lasting', grant('admin'), grant('viewer')],
  ['giving a lasting admin an end', 'lasting', grant('admin'), grant('admin', [], 2_000)],
  ['demoting an admin with an end', 'any', grant('admin', [], 2_000), grant('viewer')],
  ["moving an admin's end", undefined, grant('admin', [], 3_000), grant('admin', [], 2_000)],
  ['demoting an admin whose role has ended', undefined, grant('admin', [], 500), grant('viewer')],
  ['demoting an operator', undefined, grant('operator'), grant('guest')],
])('%s needs another admin: %s', (_, expected, from, to) => {
  expect(neededAdmin(from, to, NOW)).toBe(expected);
});
