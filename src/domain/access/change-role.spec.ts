import { ACCESS_MATRIX, type AccessRow } from './access-matrix';
import { isDemotion, type ScopedRole } from './change-role';
import { PLATFORM_ROLES, TENANT_ROLES, type TokenRole } from './roles';

const grant = (role: TokenRole, ...ids: string[]): ScopedRole => ({
  role,
  clusters: ids.length === 0 ? null : ids.map((id) => ({ id, name: 'shop' })),
});

const pairsOf = (roles: readonly TokenRole[]): [TokenRole, TokenRole][] =>
  roles.flatMap((from) => roles.map((to): [TokenRole, TokenRole] => [from, to]));

test.each([...pairsOf(TENANT_ROLES), ...pairsOf(PLATFORM_ROLES)])(
  'a change from %s to %s is a demotion exactly if the access matrix takes a permission away',
  (from, to) => {
    const rows: readonly AccessRow[] = ACCESS_MATRIX;
    const losesOne = rows.some(({ reach }) => reach[from] !== undefined && reach[to] === undefined);
    expect(isDemotion(grant(from), grant(to))).toBe(losesOne);
  },
);

test.each([
  ['from the whole tenant to one cluster, with a higher role', true, grant('viewer'), grant('operator', 'a')],
  ['from two clusters to one', true, grant('viewer', 'a', 'b'), grant('viewer', 'a')],
  ['to a later cluster of the same name', true, grant('viewer', 'a'), grant('viewer', 'b')],
  ['from one cluster to two', false, grant('viewer', 'a'), grant('viewer', 'b', 'a')],
  ['from one cluster to the whole tenant', false, grant('viewer', 'a'), grant('viewer')],
])('a change %s is a demotion: %s', (_, expected, from, to) => {
  expect(isDemotion(from, to)).toBe(expected);
});
