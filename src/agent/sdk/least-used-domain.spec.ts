import { leastUsedDomain } from './least-used-domain';

test.each([
  { domains: 'abc', peers: '', ordinal: 0, chosen: 'a' },
  { domains: 'abc', peers: '', ordinal: 1, chosen: 'b' },
  { domains: 'abc', peers: '', ordinal: 2, chosen: 'c' },
  // A replacement machine goes into the failure domain of the lost one.
  { domains: 'abc', peers: 'ac', ordinal: 2, chosen: 'b' },
  { domains: 'abc', peers: 'abc', ordinal: 4, chosen: 'b' },
  { domains: 'ab', peers: 'aab', ordinal: 0, chosen: 'b' },
  // A failure domain that the provider no longer offers is ignored.
  { domains: 'ab', peers: 'xxb', ordinal: 0, chosen: 'a' },
  { domains: 'a', peers: 'aa', ordinal: 2, chosen: 'a' },
  { domains: '', peers: '', ordinal: 0, chosen: undefined },
])('with the domains [$domains] and peers in [$peers], machine $ordinal is placed in $chosen', (row) => {
  const request = { peerFailureDomains: row.peers.split(''), ordinal: row.ordinal };
  expect(leastUsedDomain(row.domains.split(''), request)).toBe(row.chosen);
});

const ZONES = ['a', 'b', 'c'];
const CLUSTERS = Array.from({ length: 99 }, (_, index) => `cluster-${index}`);
const place = (clusterId: string, ordinal: number, peers: string[] = [], existing?: string[]): string =>
  leastUsedDomain(ZONES, { clusterId, ordinal, peerFailureDomains: peers }, existing) ?? '';

test('99 one-machine clusters put at least 20 machines into each of three zones', () => {
  const chosen = CLUSTERS.map((id) => place(id, 0));
  expect(Math.min(...ZONES.map((zone) => chosen.filter((one) => one === zone).length))).toBeGreaterThan(19);
});

test('a third member that is claimed when only the first has booted gets the free zone', () => {
  for (const id of CLUSTERS) {
    expect([place(id, 0), place(id, 1), place(id, 2, [place(id, 0)])].sort()).toEqual(ZONES);
  }
});

test.each(ZONES)(
  'one member in zone %s grows to three zones before the second member has booted',
  (first) => {
    for (const id of CLUSTERS) {
      const second = place(id, 1, [first], [first]);
      expect([first, second, place(id, 2, [first], [first, second])].sort()).toEqual(ZONES);
    }
  },
);

test.each([
  ['b', 'a'],
  ['ab', 'c'],
  ['abc', undefined],
])('with the closed domains [%s], a machine whose peers are in a and c is placed in %s', (closed, chosen) => {
  const request = { peerFailureDomains: ['a', 'c'], closedFailureDomains: closed.split(''), ordinal: 0 };
  expect(leastUsedDomain(ZONES, request)).toBe(chosen);
});
