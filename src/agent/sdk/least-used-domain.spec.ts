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
