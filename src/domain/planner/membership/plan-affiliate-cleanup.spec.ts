import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import type { DiscoveryCheck } from '../model/cluster-snapshot';
import { findStaleAffiliates, type AffiliateView } from './find-stale-affiliates';
import { DISCOVERY_CHECK_MS } from './plan-affiliate-cleanup';
import { planCluster } from '../plan-cluster';

const living = (discovery?: DiscoveryCheck): SnapshotBuilder =>
  aCluster(1)
    .with({ bootstrappedAt: T0, wasReady: true, ...(discovery && { discovery }) })
    .machine('a', 'ready')
    .seen('a', { nodeId: 'id-a' });

const look = (since: Date, lookedAt: Date): DiscoveryCheck => ({
  lookedAt,
  stale: [{ affiliateId: 'old', since }],
});
const FIRST = T0;
const SECOND = later(DISCOVERY_CHECK_MS);

describe('discovery records of a running cluster', () => {
  const stepsOf = (given: SnapshotBuilder): string[] =>
    planCluster(given.build()).steps.map((s) =>
      s.type === 'DeleteAffiliates' ? `${s.type} ${s.affiliateIds.join()}` : s.type,
    );

  test.each<[string, SnapshotBuilder, string[]]>([
    ['nobody has looked yet', living(), ['LookAtAffiliates']],
    ['looked just now', living({ lookedAt: T0, stale: [] }), []],
    ['looked ten minutes ago', living({ lookedAt: T0, stale: [] }).at(SECOND), ['LookAtAffiliates']],
    ['seen stale once', living(look(FIRST, FIRST)), []],
    ['seen stale twice, too soon', living(look(FIRST, later(DISCOVERY_CHECK_MS - 1))), []],
    ['seen stale twice, ten minutes apart', living(look(FIRST, SECOND)).at(SECOND), ['DeleteAffiliates old']],
    [
      'one is ripe, one is not',
      living({
        lookedAt: SECOND,
        stale: [
          { affiliateId: 'new', since: SECOND },
          { affiliateId: 'old', since: FIRST },
        ],
      }).at(SECOND),
      ['DeleteAffiliates old'],
    ],
    [
      'no machine answers: an empty list of owners deletes nothing',
      living(look(FIRST, SECOND)).seen('a', { contact: 'unreachable' }).at(SECOND),
      [],
    ],
    ['it never was ready', living(look(FIRST, SECOND)).with({ wasReady: false }).at(SECOND), []],
  ])('%s', (_, given, steps) => expect(stepsOf(given)).toEqual(steps));

  test.each<[string, DiscoveryCheck | undefined, string]>([
    ['not looked', undefined, 'Unknown NotSeenYet'],
    ['clean', { lookedAt: T0, stale: [] }, 'True NoneStale'],
    ['stale', look(FIRST, FIRST), 'False StaleRecords'],
    ['away', { lookedAt: T0, stale: [], failure: 'away' }, 'Unknown DiscoveryUnavailable'],
  ])('as a condition: %s', (_, discovery, expected) => {
    const { conditions, state } = planCluster(living(discovery).build());
    const found = conditions.find((c) => c.type === 'DiscoveryClean');
    expect(`${found?.status} ${found?.reason}`).toBe(expected);
    expect(state).toBe('Ready');
  });
});

describe('which records are stale', () => {
  const record = (id: string, hostname?: string): AffiliateView => ({
    id,
    nodeId: id,
    ...(hostname !== undefined && { hostname }),
  });
  const { machines } = aCluster(2)
    .machine('a', 'ready')
    .seen('a', { nodeId: 'id-a' })
    .machine('b', 'down')
    .machine('c', 'gone')
    .build();

  test.each<[string, AffiliateView, boolean]>([
    ['of a machine that answers', record('id-a', 'a'), false],
    ['of an earlier life of a machine that answers', record('id-before', 'a'), true],
    ['of a machine that does not answer, by its name', record('id-b', 'b'), false],
    ['of a machine that is gone', record('id-c', 'c'), true],
    ['of a machine that nobody knows', record('id-d', 'd'), true],
    ['that cannot be read and has the identity of a machine', record('id-a'), false],
    ['that cannot be read', record('junk'), true],
  ])('%s', (_, affiliate, stale) =>
    expect(findStaleAffiliates(machines, [affiliate], [], T0)).toEqual(
      stale ? [{ affiliateId: affiliate.id, since: T0 }] : [],
    ),
  );

  test('keeps the time a record became stale, and drops a record that is gone', () => {
    const before = [
      { affiliateId: 'x', since: FIRST },
      { affiliateId: 'y', since: FIRST },
    ];
    expect(findStaleAffiliates(machines, [record('x'), record('z')], before, SECOND)).toEqual([
      { affiliateId: 'x', since: FIRST },
      { affiliateId: 'z', since: SECOND },
    ]);
  });
});
