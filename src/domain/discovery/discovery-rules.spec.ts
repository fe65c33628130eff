import { A_SPEC } from '../../../test/support/a-cluster';
import { updatedAffiliate } from './affiliate';
import { chooseDiscovery } from './choose-discovery';

describe('updatedAffiliate', () => {
  const own = updatedAffiliate(
    undefined,
    { id: 'a', data: Uint8Array.of(1), endpoints: ['aa'], ttlMs: 100 },
    new Date(0),
  );
  const report = (endpoints: string[]) =>
    updatedAffiliate(own, { id: 'a', data: undefined, endpoints, ttlMs: 100 }, new Date(50));

  it('lets a peer add endpoints without keeping the record alive', () => {
    expect(report(['bb'])).toEqual({ ...own, endpoints: { aa: 100, bb: 150 } });
  });

  it('keeps the 64 newest endpoints', () => {
    const fresh = Array.from({ length: 64 }, (_, i) => `ff${i + 10}`);
    expect(Object.keys(report(fresh).endpoints)).toEqual(fresh);
  });
});

const USE = { useEmbeddedDiscoveryService: true };
const NO_PUBLIC = { disablePublicDiscoveryService: true };

test.each([
  ['a new cluster', undefined, {}, true, [true]],
  ['an existing cluster', {}, {}, true, [false]],
  ['a flag stored by an earlier release', USE, USE, true, [false, 'FIELD_WITHOUT_EFFECT']],
  ['an added flag', {}, USE, true, [true, 'DISCOVERY_MOVES']],
  ['a new ban of the public service', {}, NO_PUBLIC, true, [true, 'DISCOVERY_MOVES']],
  ['a flag without the service', undefined, USE, false, [false, 'FIELD_WITHOUT_EFFECT']],
  ['a ban without the service', undefined, NO_PUBLIC, false, [false, 'FIELD_UNAVAILABLE']],
  ['a stored ban without the service', NO_PUBLIC, NO_PUBLIC, false, [false, 'FIELD_WITHOUT_EFFECT']],
])('chooses the discovery service for %s', (...[, before, after, hasEmbedded, expected]) => {
  const specOf = (flags: object) => ({ features: { ...A_SPEC.features, ...flags } });
  const existing = before && { spec: specOf(before), embeddedDiscovery: false };
  const { embedded, violations, warnings } = chooseDiscovery(specOf(after), existing, {
    hasEmbedded,
    isPublic: true,
  });
  expect([embedded, ...[...violations, ...warnings].map(({ code }) => code)]).toEqual(expected);
});
