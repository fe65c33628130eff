import { A_CONFIG_CHANGE, A_SPEC, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, LATE, living, stepsOf, word } from '../../../../test/support/a-running-control-plane';
import type { ClusterSpec } from '../../clusters/cluster-spec';
import { WEEKDAYS } from '../../clusters/maintenance-window';
import type { ClusterView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { isSettled } from '../status/condition-queries';

/** The snapshots are taken at 01:00 UTC. */
const OPEN = '00:30';
const CLOSED = '03:00';

function cluster(
  start: string,
  spec: Partial<ClusterSpec> = {},
  more: Partial<ClusterView> = {},
): SnapshotBuilder {
  const maintenanceWindow = {
    days: WEEKDAYS,
    start,
    timeZone: 'UTC',
    durationSeconds: 3600,
    excludedDates: [],
  };
  return living(3).with({ spec: { ...A_SPEC, maintenanceWindow, ...spec }, ...more });
}

const fragmented = (given: SnapshotBuilder): SnapshotBuilder =>
  given.seen('b', {
    etcd: {
      memberId: 'b',
      members: [],
      leaderId: 'a',
      isLearner: false,
      alarms: [],
      sizeBytes: 2 ** 29,
      usedBytes: 2 ** 20,
    },
  });

/** The machines have the config of the previous version, as they do until they are upgraded. */
const talosBehind = (start: string, more?: Partial<ClusterView>): SnapshotBuilder =>
  ['a', 'b', 'c'].reduce(
    (given, name) => given.marked(name, { configHash: 'old' }),
    cluster(start, { talosVersion: '1.14.0' }, more),
  );

const WORK: [string, (start: string, more?: Partial<ClusterView>) => SnapshotBuilder, string][] = [
  ['a Talos upgrade', talosBehind, 'UpgradeTalos b'],
  [
    'a Kubernetes upgrade',
    (start, more) => cluster(start, { kubernetesVersion: '1.36.4' }, more),
    'PullImages a',
  ],
  [
    'a config change',
    (start, more) => cluster(start, {}, more).marked('a', { configHash: 'old' }),
    'ApplyConfig a',
  ],
];

test('a config that only starts or stops the autoscaler is applied outside the window', () => {
  expect(stepsOf(cluster(CLOSED).marked('a', { configHash: 'old', needsNoWindow: true }))).toEqual([
    'ApplyConfig a',
  ]);
});

describe.each(WORK)('%s', (_, given, first) => {
  test('by the platform begins in the window', () => {
    expect(stepsOf(given(OPEN))[0]).toBe(first);
  });

  test('by the platform waits outside the window, says until when, and leaves the cluster Ready', () => {
    const { steps, state, conditions, explain, stuck } = planCluster(given(CLOSED).build());
    expect([steps, state, stuck]).toEqual([[], 'Ready', []]);
    expect(conditions.find(({ reason }) => reason === 'OutsideWindow')?.message).toContain(
      'opens at 2026-01-01T03:00:00Z',
    );
    expect(explain.waiting[0]?.message).toContain('maintenance window');
  });

  test('that was requested begins outside the window, and keeps the request open', () => {
    const requested = given(CLOSED, { maintenance: { requested: 2, settled: 1 } });
    expect(stepsOf(requested)[0]).toBe(first);
    expect(isSettled(planCluster(requested.build()).conditions)).toBe(false);
  });
});

test('a requested upgrade that is paused keeps the request open, so that resuming it does not wait', () => {
  const upgradeHold = {
    ...word,
    kind: 'paused',
    talosVersion: '1.14.0',
    kubernetesVersion: '1.36.3',
  } as const;
  const given = cluster(
    CLOSED,
    { talosVersion: '1.14.0' },
    { upgradeHold, maintenance: { requested: 1, settled: 0 } },
  );
  expect(isSettled(planCluster(given.build()).conditions)).toBe(false);
});

test('a config change in progress is sent again after the window has closed', () => {
  const given = cluster(CLOSED).marked('a', {
    configHash: 'old',
    configChange: { ...A_CONFIG_CHANGE, sentAt: LATE },
  });
  expect(stepsOf(given)).toEqual(['ApplyConfig a']);
});

test('a patch upgrade asks for a backup although a recent one exists, and goes on once it has a newer one', () => {
  const spec = { kubernetesVersion: '1.36.4', features: { ...A_SPEC.features, backupIntervalSeconds: 3600 } };
  const backedUp = (takenAt: Date): SnapshotBuilder =>
    cluster(OPEN, spec, {
      maintenance: { requested: 0, settled: 0, patchedAt: ago(1000) },
      backup: { failures: 0, newest: { id: 'backup', takenAt } },
    });
  expect([stepsOf(backedUp(ago(2000))), stepsOf(backedUp(LATE))[0]]).toEqual([
    ['AskForBackup demo'],
    'PullImages a',
  ]);
});

test('routine defragmentation begins only in the window, even during a requested change, and ends when it closes', () => {
  const maintenance = { requested: 1, settled: 0 };
  const etcdUpkeep = { cause: 'fragmentation', startedAt: T0, updatedAt: ago(1000), attempted: [] } as const;
  expect(
    [cluster(OPEN), cluster(CLOSED, {}, { maintenance }), cluster(CLOSED, {}, { etcdUpkeep })]
      .map(fragmented)
      .map(stepsOf),
  ).toEqual([['BeginEtcdUpkeep etcd'], [], ['EndEtcdUpkeep etcd']]);
});

test('recovery from a full etcd does not wait for the window', () => {
  const etcd = { memberId: 'b', members: [], leaderId: 'a', isLearner: false, alarms: ['NOSPACE'] };
  expect(stepsOf(cluster(CLOSED).seen('b', { etcd }))).toEqual(['BeginEtcdUpkeep etcd']);
});

test.each([
  ['joined with an older Talos is upgraded', A_SPEC.talosVersion, ['UpgradeTalos b'], 'Upgrading'],
  ["is the last one of the platform's upgrade waits", '1.13.0', [], 'OutsideWindow'],
])('outside the window, a machine that %s', (_, configTalos, steps, reason) => {
  const given = cluster(CLOSED).seen('b', { talosVersion: '1.13.0' }).marked('b', { configTalos });
  const { conditions } = planCluster(given.build());
  expect([stepsOf(given), conditions.find(({ type }) => type === 'TalosUpToDate')?.reason]).toEqual([
    steps,
    reason,
  ]);
});

test('a machine that is newer than the template keeps no request open, because it is never downgraded', () => {
  const given = cluster(CLOSED, {}, { maintenance: { requested: 1, settled: 0 } });
  const bootstrapManifests = { ...A_SPEC, at: T0, kept: [] };
  const { conditions } = planCluster(
    given.with({ bootstrapManifests }).seen('b', { talosVersion: '1.13.39' }).build(),
  );
  expect([conditions.some(({ reason }) => reason === 'VersionAhead'), isSettled(conditions)]).toEqual([
    true,
    true,
  ]);
});
