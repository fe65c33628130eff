import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { compareWithRecords, heldSteps, RECOVERED } from './platform-recovery';
import type { ClusterView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';

const recovery = { at: later(-1000), backupAt: later(-60_000) };
const three = (): SnapshotBuilder =>
  aCluster(3)
    .with({ bootstrappedAt: T0, wasReady: true, recovery })
    .machine('a', 'ready')
    .machine('b', 'ready')
    .machine('c', 'ready');
const unknownMember = { id: 'd', hostname: 'd', isLearner: false };

test.each<[string, SnapshotBuilder, string[]]>([
  ['unchanged machines match the restored records', three(), []],
  [
    'a machine replaced after the backup is reported',
    three().marked('c', { gone: true, facts: undefined }).members(unknownMember),
    [
      'the provider has no machine c, so it would be replaced',
      'etcd member d has no known machine, so it would be removed',
    ],
  ],
  [
    'an unreachable machine is reported',
    three().seen('c', { contact: 'unreachable', etcd: undefined }),
    ['c does not respond as a machine of this cluster (unreachable)', 'c is not an etcd member'],
  ],
  [
    'a machine not probed since the restore is reported',
    three().marked('a', { factsAt: later(-2000) }),
    ['a has not been probed since the restore'],
  ],
  [
    'a Talos upgrade after the backup is reported',
    three().seen('a', { talosVersion: '1.14.0' }),
    ['a runs Talos 1.14.0, but the template specifies 1.13.9'],
  ],
  [
    'a Kubernetes upgrade after the backup is reported',
    three().seen('b', { kubernetesVersions: { kubelet: '1.37.0' } }),
    ['b runs kubelet 1.37.0, but the template specifies 1.36.3'],
  ],
  [
    'a Talos upgrade that the machine has not had yet is reported',
    three().seen('a', { talosVersion: '1.13.8' }),
    ['a runs Talos 1.13.8, but the template specifies 1.13.9'],
  ],
  [
    'more machines than the template specifies are reported with the number that would be wiped',
    aCluster(1)
      .with({ bootstrappedAt: T0, wasReady: true, recovery })
      .machine('a', 'ready')
      .machine('b', 'ready')
      .machine('c', 'ready'),
    ['control-planes has 3 machines, but the template specifies 1, so 2 would be wiped'],
  ],
  [
    'a machine removal in progress at backup time is reported',
    three().leaving('c'),
    ['c was being removed', 'etcd member c has no known machine, so it would be removed'],
  ],
  [
    'a cluster deletion in progress at backup time is reported',
    three().with({ deleteRequestedAt: T0 }),
    ['its deletion was in progress, so all machines would be wiped'],
  ],
  [
    'a cluster not bootstrapped at backup time is reported',
    aCluster(1).with({ recovery }),
    ['etcd was not bootstrapped yet'],
  ],
])('%s', (_, given, differences) => {
  expect(compareWithRecords(given.build(), recovery)).toEqual(differences);
});

test.each([
  ['whose machines are all lost', three().marked('a', { gone: true }).marked('b', { gone: true })],
  ['that is new', aCluster(3).with({ recovery })],
  ['that is being deleted', three().with({ deleteRequestedAt: T0 })],
])('no steps run on a cluster %s before it is released', (_, given) => {
  const { steps, explain } = planCluster(given.build());
  expect(steps).toEqual([]);
  expect(explain.summary).toContain("reconciliation is on hold: the platform's records went back");
});

const typesOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).steps.map(({ type }) => type);
const verdictOf = (given: SnapshotBuilder) =>
  planCluster(given.build()).conditions.find(({ type }) => type === RECOVERED);
const hold = { by: 'ada', at: T0, reason: 'test' };

test('a cluster with drift, or with a pending change that a pause hides, differs', () => {
  expect(verdictOf(three())?.status).toBe('True');
  expect(
    verdictOf(three().with({ recovery: { ...recovery, drift: ['manifest a would change'] } }))?.status,
  ).toBe('False');
  const paused = three().with({ pause: hold, caRotation: hold });
  expect(verdictOf(paused)?.message).toMatch(/steps are pending: BeginCaRotation$/);
  expect(heldSteps(planCluster(paused.build()).explain)).toEqual([
    expect.stringMatching(/^BeginCaRotation /),
  ]);
});

describe('an etcd restore from a platform backup', () => {
  const clusterId = aCluster(1).build().cluster.id;
  const requested = { ...hold, backupId: 'b', clusterId, takenAt: T0, formerNodes: [] };
  const restore = { ...requested, mayHaveEnded: true } as const;
  const begun = { ...restore, begunAt: later(3_600_000) };
  const released = (fields: Partial<ClusterView>): SnapshotBuilder =>
    aCluster(1)
      .with({ wasReady: true, ...fields })
      .machine('a', 'ready');

  test.each<[string, SnapshotBuilder, string[]]>([
    ['is dropped during the hold if etcd is healthy', three().with({ restore }), ['AbandonRestore']],
    [
      'is dropped after the release if it had not begun',
      released({ restore, bootstrappedAt: T0 }),
      ['AbandonRestore'],
    ],
    ['is dropped after the release if it had begun', released({ restore: begun }), ['AbandonRestore']],
    [
      'goes ahead if etcd is down',
      released({ restore, bootstrappedAt: T0 }).seen('a', { etcd: undefined }),
      ['CheckRestoreBackup'],
    ],
    [
      'ends as usual once the snapshot is restored',
      released({ restore: begun, bootstrappedAt: T0 }),
      ['EndRestore'],
    ],
    [
      'does not stop a restore that is requested later',
      released({ restore: requested, bootstrappedAt: T0 }),
      ['CheckRestoreBackup'],
    ],
  ])('%s', (_, given, steps) => {
    expect(typesOf(given).filter((type) => /Restore|Reset|Backup/.test(type))).toEqual(steps);
  });
});

test('a healthy autoscaled cluster matches its records, although its recurring steps are due', () => {
  const given = three().set({
    id: 'pool',
    name: 'pool',
    replicas: 0,
    role: 'worker',
    sourceKind: 'class',
    autoscale: { min: 0, max: 3 },
  });
  const { conditions, explain } = planCluster(given.build());
  expect(explain.refused.map(({ action }) => action)).toContain('SyncPoolNodes');
  expect(conditions.find(({ type }) => type === RECOVERED)).toMatchObject({ status: 'True' });
  expect(heldSteps(explain)).toEqual([]);
});
