import { bindingsOf, chooseGrant, type Binding } from './choose-binding';
import { patternOf } from './cluster-patterns';

const on = (...names: string[]) =>
  names.map((name) => (name.endsWith('*') ? patternOf(name)! : { id: `id-of-${name}`, name }));
const corp = { issuer: 'corp', clusters: null, expiresAt: null } as const;

const bindings: readonly Binding[] = [
  { ...corp, group: 'devs', role: 'viewer' },
  { ...corp, group: 'leads', role: 'admin' },
  { ...corp, group: 'oncall', role: 'operator' },
  { ...corp, issuer: 'other', group: 'devs', role: 'admin' },
  { ...corp, group: 'shop', role: 'operator', clusters: on('shop') },
  { ...corp, group: 'blog', role: 'operator', clusters: on('blog') },
  { ...corp, group: 'web', role: 'viewer', clusters: on('shop', 'blog') },
  { ...corp, group: 'all-shops', role: 'viewer', clusters: on('shop', 'outlet') },
  { ...corp, group: 'gone', role: 'operator', clusters: [] },
  { ...corp, group: 'guests', role: 'guest' },
  { ...corp, group: 'blog-guests', role: 'guest', clusters: on('blog') },
  { ...corp, group: 'previews', role: 'operator', clusters: on('pr-*') },
  { ...corp, group: 'testers', role: 'viewer', clusters: on('pr-1', 'pr-web-*') },
  { ...corp, group: 'today', role: 'operator', expiresAt: new Date(1_000) },
  { ...corp, group: 'outlet-today', role: 'operator', clusters: on('outlet'), expiresAt: new Date(2_000) },
];

const grantOf = (issuer: string, groups: readonly string[], cluster?: string) => {
  const grant = chooseGrant(bindingsOf(bindings, { issuer, groups }), cluster);
  return grant && [grant.role, grant.clusters?.map(({ name }) => name).sort() ?? 'all'];
};

test.each([
  { issuer: 'corp', groups: ['devs'], is: 'viewer' },
  { issuer: 'corp', groups: ['devs', 'oncall'], is: 'operator' },
  { issuer: 'corp', groups: ['oncall', 'leads', 'devs'], is: 'admin' },
  { issuer: 'other', groups: ['devs'], is: 'admin' },
  { issuer: 'other', groups: ['leads'], is: undefined },
  { issuer: 'third', groups: ['devs', 'leads'], is: undefined },
  { issuer: 'corp', groups: ['DEVS', 'dev', 'corp:devs'], is: undefined },
  { issuer: 'corp', groups: [], is: undefined },
])('the groups $groups of issuer $issuer get the tenant role $is', ({ is, issuer, groups }) => {
  expect(grantOf(issuer, groups)).toEqual(is && [is, 'all']);
});

test.each([
  { groups: ['shop'], is: ['operator', ['shop']] },
  { groups: ['shop', 'blog'], is: ['operator', ['blog', 'shop']] },
  { groups: ['web', 'shop'], is: ['viewer', ['blog', 'shop']] },
  { groups: ['web', 'shop', 'blog'], is: ['operator', ['blog', 'shop']] },
  { groups: ['web', 'shop'], cluster: 'shop', is: ['operator', ['shop']] },
  { groups: ['web', 'shop'], cluster: 'blog', is: ['viewer', ['blog']] },
  { groups: ['shop'], cluster: 'blog', is: undefined },
  { groups: ['devs', 'shop'], is: ['viewer', 'all'] },
  { groups: ['devs', 'shop'], cluster: 'shop', is: ['operator', ['shop']] },
  { groups: ['leads'], cluster: 'shop', is: undefined },
  { groups: ['gone'], is: undefined },
  { groups: ['guests'], is: ['guest', 'all'] },
  { groups: ['guests', 'gone'], is: ['guest', 'all'] },
  { groups: ['guests', 'devs'], is: ['viewer', 'all'] },
  { groups: ['guests', 'shop'], is: ['operator', ['shop']] },
  { groups: ['blog-guests', 'shop'], is: ['operator', ['shop']] },
  { groups: ['guests', 'shop'], cluster: 'shop', is: ['operator', ['shop']] },
  { groups: ['guests', 'shop'], cluster: 'blog', is: ['guest', ['blog']] },
  { groups: ['guests', 'leads'], cluster: 'shop', is: undefined },
  { groups: ['previews', 'shop'], is: ['operator', ['pr-*', 'shop']] },
  { groups: ['previews', 'testers'], is: ['operator', ['pr-*']] },
  { groups: ['previews', 'devs'], cluster: 'pr-*', is: ['operator', ['pr-*']] },
  { groups: ['previews'], cluster: 'pr-7', is: ['operator', ['pr-7']] },
  { groups: ['previews'], cluster: 'p*', is: undefined },
  { groups: ['previews'], cluster: 'pr-1,prod', is: undefined },
  { groups: ['guests'], cluster: '%', is: undefined },
])('the groups $groups with the requested cluster $cluster get the grant $is', ({ groups, cluster, is }) => {
  expect(grantOf('corp', groups, cluster)).toEqual(is);
});

test.each([
  { groups: ['web', 'shop', 'blog'], rests: ['blog', 'shop'] },
  { groups: ['web', 'shop'], rests: ['shop', 'web'] },
  { groups: ['devs', 'oncall', 'shop'], rests: ['oncall'] },
])('the grant of the groups $groups depends on the bindings of $rests', ({ groups, rests }) => {
  const grant = chooseGrant(bindingsOf(bindings, { issuer: 'corp', groups }));
  expect(grant?.restsOn.map(({ group }) => group).sort()).toEqual(rests);
});

test.each([
  { groups: ['today'], endsAt: 1_000 },
  { groups: ['today', 'devs'], endsAt: 1_000 },
  { groups: ['today', 'oncall'], endsAt: undefined },
  { groups: ['shop', 'outlet-today'], endsAt: 2_000 },
])('the grant of the groups $groups ends at $endsAt', ({ groups, endsAt }) => {
  expect(chooseGrant(bindingsOf(bindings, { issuer: 'corp', groups }))?.expiresAt?.getTime()).toBe(endsAt);
});

describe('the right to preview', () => {
  const end = new Date('2030-01-01');
  const operator = {
    issuer: 'corp',
    group: 'ops',
    role: 'operator',
    clusters: [{ id: '1', name: 'shop' }],
    expiresAt: null,
  } as const;
  const reviewer = {
    issuer: 'corp',
    group: 'review',
    role: 'guest',
    clusters: null,
    expiresAt: end,
    preview: true,
  } as const;

  test('comes from any of the bindings, on which the login then rests and with which it ends', () => {
    expect(chooseGrant([operator, reviewer])).toMatchObject({
      role: 'operator',
      preview: true,
      expiresAt: end,
      restsOn: [operator, reviewer],
    });
  });

  test('comes neither from a binding that has ended, nor to a login for one cluster', () => {
    expect(chooseGrant([operator, { ...reviewer, clusters: [] }])?.preview).toBeUndefined();
    expect(chooseGrant([operator, reviewer], 'shop')?.preview).toBeUndefined();
  });
});
