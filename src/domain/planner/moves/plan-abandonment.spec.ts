import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, failing, living, stepsOf, word } from '../../../../test/support/a-running-control-plane';
import type { ClusterView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { checkOperatorRestore } from '../status/check-actions';
import { abandonLostMachines } from './plan-abandonment';

const MINUTE = 60_000;
const restore = { ...word, backupId: 'b1', clusterId: 'cluster', takenAt: ago(30 * MINUTE), formerNodes: [] };
const begun = {
  restore: { ...restore, begunAt: ago(1_000) },
  bootstrappedAt: undefined,
} as unknown as Partial<ClusterView>;
const deleting = { deleteRequestedAt: ago(MINUTE), teardownStartedAt: ago(MINUTE) };

function atLostSite(cluster: SnapshotBuilder, names = 'abc'): SnapshotBuilder {
  names.split('').forEach((name) => cluster.requested(name, { isAtLostSite: true }));
  return cluster;
}
const dark = (ms = 3 * MINUTE): SnapshotBuilder => atLostSite(failing('bc', 'down', ms));

test.each<[string, SnapshotBuilder, string]>([
  ['a cluster that is not being restored', dark(), ''],
  ['a restore that has not verified its backup', dark().with({ restore }), ''],
  ['a restore that has begun', dark().with(begun), 'bc'],
  ['a restore whose machines have only just fallen silent', dark(MINUTE).with(begun), ''],
  ['a restore whose machines all answer', atLostSite(living(3)).with(begun), ''],
  [
    'a restore with only one machine at the lost site',
    atLostSite(failing('bc', 'down'), 'b').with(begun),
    'b',
  ],
  [
    'a restore that has bootstrapped etcd again',
    dark().with({ restore: { ...restore, begunAt: ago(MINUTE) } }),
    '',
  ],
  [
    'an automatic rebuild that waits for its provider',
    dark().with({ restore: { ...restore, replaces: 'request-b' } }),
    'bc',
  ],
  ['a deletion that waits for its final backup', dark().with({ deleteRequestedAt: ago(MINUTE) }), ''],
  ['a deletion that has begun', dark().with(deleting), 'bc'],
])('%s abandons only the silent machines that it would wait for', (_title, given, names) => {
  const step = abandonLostMachines(given.build());
  expect(step?.type === 'AbandonMachines' ? step.requestIds : []).toEqual(
    names.split('').map((name) => `request-${name}`),
  );
});

test.each<[string, Partial<ClusterView>, string[]]>([
  ['a restore', begun, ['AbandonMachines demo']],
  ['a paused restore', { ...begun, pause: word }, []],
  ['a restore in a frozen installation', { ...begun, freeze: word }, []],
])('the whole plan of %s at a lost site is as expected', (_title, cluster, steps) => {
  expect(stepsOf(dark().with(cluster))).toEqual(steps);
});

test("an operator's restore is withdrawn, and abandons nothing, if a machine serves again", () => {
  const given = dark()
    .with({ ...begun, restore: { ...restore, begunAt: ago(1_000), onlyIfDown: true } })
    .seen('a', { kubernetesReady: true });
  expect(planCluster(given.build()).steps.map(({ type }) => type)).toEqual(['WithdrawRestore']);
});

test.each<[string, SnapshotBuilder, string | undefined]>([
  ['confirmed to be down', dark(), undefined],
  ['down, but not at a lost site', failing('bc', 'down', 3 * MINUTE), 'MayBeCutOff'],
  ['serving', atLostSite(failing('bc', 'hung')), 'MayServe'],
])(
  "for a cluster that is %s, an operator's restore meets the expected objection",
  (_title, given, reason) => {
    expect(checkOperatorRestore(given.build(), 'b1')?.reason).toBe(reason);
  },
);

describe('a machine that survives its site', () => {
  const survivor = (): SnapshotBuilder => atLostSite(living(1), 'a');
  const tried = (firstMs: number, lastMs: number) => ({
    resetAttempts: { firstAt: ago(firstMs), lastAt: ago(lastMs) },
  });

  test.each<[string, SnapshotBuilder, string[]]>([
    ['is shut down for a restore', survivor().with(begun), ['ShutDownMachine a']],
    [
      'is not wiped as a deletion begins',
      survivor().with({ deleteRequestedAt: ago(0) }),
      ['BeginTeardown demo'],
    ],
    ['is shut down for a deletion', survivor().with(deleting), ['ShutDownMachine a']],
    ['is not wiped while it shuts down', survivor().with(begun).marked('a', tried(5_000, 5_000)), []],
    [
      'is told again if it still runs',
      survivor().with(begun).marked('a', tried(MINUTE, MINUTE)),
      ['ShutDownMachine a'],
    ],
    ['is left alone while its cluster needs it', survivor(), []],
  ])('%s', (_, given, steps) => {
    expect(stepsOf(given)).toEqual(steps);
  });

  test('holds the restore if it ignores the calls and still serves, but holds no deletion', () => {
    const stubborn = (): SnapshotBuilder => survivor().marked('a', tried(6 * MINUTE, 0));
    const { steps, explain } = planCluster(stubborn().with(begun).build());
    expect(steps).toEqual([]);
    expect(explain.waiting).toContainEqual({
      on: 'a',
      cause: 'LostMachineServes',
      message: expect.stringContaining('powers it off'),
    });
    expect(stepsOf(stubborn().with(deleting))).toEqual(['AbandonMachines demo']);
  });

  test.each([
    [
      'ignores the calls',
      survivor()
        .with(begun)
        .seen('a', { kubernetesReady: false })
        .marked('a', tried(6 * MINUTE, 0)),
      'a',
    ],
    ['has a hung Talos API', atLostSite(failing('b', 'hung'), 'b').with(begun), 'b'],
  ])('is abandoned after five minutes, and reported, if it %s', (_, given, name) => {
    expect(abandonLostMachines(given.build())).toMatchObject({
      type: 'AbandonMachines',
      leftRunning: [name],
    });
  });

  test('is removed from a serving etcd by a peer, which keeps its data', () => {
    const given = atLostSite(living(3, 'abcd'), 'd')
      .requested('d', { deprovisionRequestedAt: ago(MINUTE) })
      .marked('d', { drain: { startedAt: ago(MINUTE), triedAt: ago(0), left: [], endedAt: ago(0) } });
    expect(stepsOf(given)).toEqual(['RemoveMember d']);
  });
});

test('a request that a lost site has not served is abandoned without a restore', () => {
  const given = living(3, 'ab').request('c', { isAtLostSite: true });
  expect(abandonLostMachines(given.build())).toMatchObject({ requestIds: ['request-c'], isRecovery: false });
});
