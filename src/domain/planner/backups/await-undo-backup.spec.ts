import { A_SPEC, aCluster, later, T0 } from '../../../../test/support/a-cluster';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import type { BackupView } from '../model/stored/backups';
import { STEP } from '../../operations/operation-step';
import { restoreProgress } from './restore-progress';

const NOW = later(3_600_000);
const ago = (minutes: number): Date => new Date(NOW.getTime() - minutes * 60_000);
const old = { id: 'old', takenAt: ago(30) };
const restore = {
  backupId: 'old',
  clusterId: 'c',
  takenAt: old.takenAt,
  formerNodes: [],
  by: 'token:ci',
  at: ago(40),
  checkedAt: ago(20),
  reason: '',
};
const failed = { at: ago(1), message: 'the backup store is full' };

const withInterval = (backupIntervalSeconds: number): ClusterSnapshot['cluster']['spec'] => ({
  ...A_SPEC,
  features: { ...A_SPEC.features, backupIntervalSeconds },
});

const cluster = (backup: Partial<BackupView>, more: Partial<ClusterSnapshot['cluster']> = {}) =>
  aCluster(1)
    .at(NOW)
    .with({ bootstrappedAt: T0, wasReady: true, backup: { failures: 0, newest: old, ...backup }, ...more });
const restoreSteps = (snapshot: ClusterSnapshot): string[] =>
  planCluster(snapshot)
    .steps.map(({ type }) => type)
    .filter((type) => ['AskForBackup', 'BeginRestore', 'FailRestore'].includes(type));

test.each<[string, string[], Partial<BackupView>]>([
  ['no backup was requested', ['AskForBackup'], {}],
  [
    'only a scheduled backup is newer than the request',
    ['AskForBackup'],
    { newest: { id: 'new', takenAt: ago(1) } },
  ],
  ['its backup is running', [], { askedAt: ago(2) }],
  ['its backup failed once', [], { askedAt: ago(2), failures: 1, lastFailure: failed }],
  [
    'only earlier backups failed',
    [],
    { askedAt: ago(2), failures: 5, lastFailure: { ...failed, at: ago(20) } },
  ],
  ['its backup exists', ['BeginRestore'], { askedAt: ago(2), newest: { id: 'new', takenAt: ago(1) } }],
  [
    'its backup was finished 5 minutes ago',
    ['AskForBackup'],
    { askedAt: ago(7), newest: { id: 'new', takenAt: ago(6) }, verifiedAt: ago(5) },
  ],
  [
    'its slow backup has just been finished',
    ['BeginRestore'],
    { askedAt: ago(7), newest: { id: 'new', takenAt: ago(6) }, verifiedAt: ago(1) },
  ],
  [
    'backups failed only while the backup to restore could not be read',
    ['AskForBackup'],
    { askedAt: ago(40), failures: 5, lastFailure: { ...failed, at: ago(21) } },
  ],
  ['its backup failed twice', ['FailRestore'], { askedAt: ago(2), failures: 2, lastFailure: failed }],
  ['its backup has not started within 10 minutes', ['FailRestore'], { askedAt: ago(10) }],
  ['its large backup has run for 12 minutes', [], { askedAt: ago(12), runningSince: ago(12) }],
  ['its large backup has run for 19 minutes', [], { askedAt: ago(19), runningSince: ago(19) }],
  ['its backup was queued behind another until just now', [], { askedAt: ago(12), verifiedAt: ago(0) }],
  [
    'its large backup has just failed for the first time',
    [],
    { askedAt: ago(19), failures: 1, lastFailure: { ...failed, at: ago(19) }, failedAt: ago(0) },
  ],
  [
    'its backup of 19 minutes has just been finished',
    ['BeginRestore'],
    { askedAt: ago(19), newest: { id: 'new', takenAt: ago(19) }, verifiedAt: ago(0) },
  ],
])('a restore of a healthy etcd for which %s takes the steps %j', (_, steps, backup) => {
  const given = cluster(backup, { restore, spec: withInterval(300) });
  expect(restoreSteps(given.machine('a', 'ready').build())).toEqual(steps);
});

const FAILING = { askedAt: ago(2), failures: 2, lastFailure: failed };

test.each<[string, string[], Partial<BackupView>]>([
  ['is due', ['AskForBackup'], {}],
  ['failed twice', ['BeginRestore'], FAILING],
  ['has run for 10 minutes', ['BeginRestore'], { askedAt: ago(10), runningSince: ago(10) }],
])('a restore with the waiver whose backup %s takes the steps %j', (_, steps, backup) => {
  const given = cluster(backup, { restore: { ...restore, allowUnprotected: true }, spec: withInterval(300) });
  expect(restoreSteps(given.machine('a', 'ready').build())).toEqual(steps);
});

test('a cluster with backups off is restored although its safety backup fails', () => {
  const given = cluster(FAILING, { restore, spec: withInterval(0) });
  expect(restoreSteps(given.machine('a', 'ready').build())).toEqual(['BeginRestore']);
});

test('a restore that fails for its safety backup names the cause and the waiver', () => {
  const given = cluster(FAILING, { restore, spec: withInterval(300) });
  expect(planCluster(given.machine('a', 'ready').build()).steps).toMatchObject([
    { type: 'FailRestore', because: expect.stringMatching(/store is full.*--allow-unprotected/) },
  ]);
});

test.each([
  [restore, 'due'],
  [{ ...restore, allowUnprotected: true } as const, 'skipped'],
])('a failed safety backup counts as skipped only if the restore goes on: %#', (requested, state) => {
  const given = cluster(FAILING, { restore: requested, spec: withInterval(300) }).machine('a', 'ready');
  expect(restoreProgress(given.build())).toContainEqual(
    expect.objectContaining({ name: STEP.safetyBackup, state }),
  );
});

test('a restore is not complete while it waits for its backup', () => {
  const isComplete = (more: object): boolean =>
    planCluster(
      cluster({ askedAt: ago(2) }, more)
        .machine('a', 'ready')
        .build(),
    ).complete;
  expect([isComplete({}), isComplete({ restore })]).toEqual([true, false]);
});

test.each([
  [undefined, 'AskForBackup'],
  [true, 'BeginRestore'],
] as const)(
  'a restore of an unreachable etcd whose outage is confirmed: %s takes the step %s',
  (confirmed, step) => {
    const history = {
      healthyAt: T0,
      outages: { etcd: { since: ago(1), probes: 3, ...(confirmed && { confirmed }) } },
    };
    const given = cluster({}, { restore }).machine('a', 'ready', {
      facts: { contact: 'unreachable' },
      history,
    });
    expect(restoreSteps(given.build())).toEqual([step]);
  },
);

const backedUp = (backup: Partial<BackupView>, bootstrappedAt = T0) => {
  const spec = withInterval(300);
  const snapshot = cluster(backup, { spec, bootstrappedAt }).machine('a', 'ready').build();
  return planCluster(snapshot).conditions.find(({ type }) => type === 'BackedUp');
};

test('BackedUp gives the reason of a failed backup', () => {
  expect(backedUp({ lastFailure: failed })).toMatchObject({
    reason: 'BackupMissed',
    message: expect.stringContaining('the last attempt failed: the backup store is full'),
  });
});

test('BackedUp is judged by a lengthened interval, and names it', () => {
  expect(backedUp({ minIntervalSeconds: 1800 })).toMatchObject({
    reason: 'Fresh',
    message: expect.stringContaining('too large to back up every 5 minutes, so the interval is 30 minutes'),
  });
});

test('no backup counts as missed right after an old one was restored', () => {
  expect(backedUp({}, ago(1))).toMatchObject({ status: 'True', reason: 'Due' });
});

test.each<[string, boolean, Partial<BackupView>, Partial<ClusterSnapshot['cluster']>]>([
  ['its safety backup is still running', false, { askedAt: ago(19), runningSince: ago(19) }, { restore }],
  [
    'its wipe has just begun',
    false,
    {},
    { restore: { ...restore, begunAt: ago(1) }, bootstrappedAt: undefined },
  ],
  [
    'its upload has just ended',
    false,
    {},
    { restore: { ...restore, begunAt: ago(18) }, bootstrappedAt: ago(1) },
  ],
  [
    'its wipe began 18 minutes ago',
    true,
    {},
    { restore: { ...restore, begunAt: ago(18) }, bootstrappedAt: undefined },
  ],
])('20 minutes after its check, if %s, a restore is stuck: %s', (_, expected, backup, more) => {
  const { stuck } = planCluster(
    cluster(backup, { spec: withInterval(3600), ...more })
      .machine('a', 'ready')
      .build(),
  );
  expect(stuck.some(({ cause }) => cause === 'RestoreRunning')).toBe(expected);
});
