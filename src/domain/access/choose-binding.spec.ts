import { bindingsOf, chooseGrant, type Binding } from './choose-binding';

const on = (...names: string[]) => names.map((name) => ({ id: `id-of-${name}`, name }));
const corp = { issuer: 'corp', clusters: null } as const;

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
