import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, failing, living, stepsOf, word } from '../../../../test/support/a-running-control-plane';
import { MINUTE_MS } from '../../shared/units';
import type { ClusterView } from '../model/cluster-snapshot';
import type { RestoreView } from '../model/stored/backups';
import { REBUILD_ACTOR } from '../observe/etcd/observe-restore';
import { planCluster } from '../plan-cluster';

const before = (minutes: number): Date => ago(minutes * MINUTE_MS);
const backup = { failures: 0, newest: { id: 'newest', takenAt: before(90) } };
const requested: RestoreView = {
  ...word,
  at: before(80),
  backupId: 'newest',
  clusterId: 'cluster',
  takenAt: before(90),
  formerNodes: [],
};
const message = 'the bucket rejected the request: InvalidAccessKeyId';

/** The backup has been unreadable for that long, and was last tried just now. */
const unread = (minutes: number, more: Partial<RestoreView> = {}): RestoreView => ({
  ...requested,
  preparingSince: before(minutes),
  readFailure: { since: before(minutes), at: before(0), message, source: 'bucket' },
  ...more,
});
const up = (restore: RestoreView, more: Partial<ClusterView> = {}): SnapshotBuilder =>
  living(3).with({ backup, restore, ...more });
const begun = (minutes: number, more: Partial<ClusterView> = {}): SnapshotBuilder =>
  up({ ...requested, begunAt: before(minutes) }, { bootstrappedAt: undefined, ...more });

test.each<[string, SnapshotBuilder, string[]]>([
  ['verifies its backup before it takes a safety backup', up(requested), ['CheckRestoreBackup demo']],
  ['leaves time between two reads', up(unread(5)), []],
  [
    'reads again after a minute',
    up(unread(5, { readFailure: { since: before(5), at: before(1), message, source: 'store' } })),
    ['CheckRestoreBackup demo'],
  ],
  ['fails after 15 minutes without its backup', up(unread(15)), ['FailRestore demo']],
  [
    'fails after an hour, whatever it waits for',
    up({ ...requested, preparingSince: before(61), checkedAt: before(60) }),
    ['FailRestore demo'],
  ],
  [
    'goes on after it has verified a large backup for an hour',
    up({ ...requested, preparingSince: before(61), checkedAt: before(1) }),
    ['AskForBackup demo'],
  ],
  [
    'outlasts the hour while its safety backup runs',
    up(
      { ...requested, preparingSince: before(71), checkedAt: before(70) },
      { backup: { ...backup, askedAt: before(70), runningSince: before(70) } },
    ),
    [],
  ],
  ['starts again after a pause', up(unread(15), { pause: word }), ['PostponeRestore demo']],
  ['starts again after a freeze', up(unread(1), { freeze: word }), ['PostponeRestore demo']],
  ['has no time limit while it is paused', up(requested, { pause: word }), []],
  ['is taken back by a pause just before its wipe', begun(0, { pause: word }), ['PostponeRestore demo']],
  ['wipes no live etcd long after its safety backup', begun(5), ['PostponeRestore demo']],
  [
    'goes on once it may have wiped a machine',
    begun(5).marked('a', { resetSentAt: before(4) }),
    ['ResetMachine b', 'ResetMachine c'],
  ],
])("a person's restore %s", (_title, given, steps) => {
  expect(stepsOf(given)).toEqual(steps);
});

test('the failure of a restore has the error of the store', () => {
  expect(planCluster(up(unread(15)).build()).steps[0]?.because).toContain(message);
});

test.each<[string, SnapshotBuilder]>([
  ['a rebuild', up(unread(90, { by: REBUILD_ACTOR, isFromSurvivor: true }))],
  [
    'the restore of a lost site',
    failing('abc', 'gone')
      .with({ backup, restore: unread(90, { onlyIfDown: true }) })
      .request('lost', { isAtLostSite: true }),
  ],
  [
    'a new cluster',
    living(0).with({
      bootstrappedAt: undefined,
      restore: unread(90, { clusterId: 'source', begunAt: before(90) }),
    }),
  ],
])('%s keeps trying to read its backup, and alerts', (_title, given) => {
  const { steps, neededActions } = planCluster(given.build());
  expect(steps.filter(({ type }) => ['FailRestore', 'PostponeRestore'].includes(type))).toEqual([]);
  expect(neededActions.find(({ cause }) => cause === 'RestoreCannotRead')?.message).toMatch(
    /InvalidAccessKeyId.* keeps trying/,
  );
});

test('the verdict, the stuck list and the notification name the error of the bucket', () => {
  const { verdict, stuck, neededActions } = planCluster(up(unread(2)).build());
  expect(verdict).toMatchObject({ actor: 'tenant', next: expect.stringContaining(message) });
  expect(stuck).toMatchObject([
    {
      cause: 'RestoreCannotRead',
      message: expect.stringContaining(message),
      command: 'quorate backup cancel-restore demo --reason WHY',
    },
  ]);
  expect(neededActions).toMatchObject([{ actor: 'tenant', notifyAfterMs: 0 }]);
});

describe('while a restore waits', () => {
  const safetyBackupRuns = {
    restore: { ...requested, checkedAt: before(1) },
    backup: { ...backup, askedAt: before(1) },
  };

  test.each([
    ['its backup', { restore: unread(5), backup }],
    ['its safety backup', safetyBackupRuns],
  ])('for %s, a lost member is replaced', (_title, state) => {
    expect(stepsOf(failing('c', 'gone').with(state))).toContain('Remediate c');
  });

  test('a new worker gets its config', () => {
    const given = up(unread(5))
      .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 1 })
      .machine('w1', 'maintenance', { setId: 'w' });
    expect(stepsOf(given)).toContain('ApplyConfig w1');
  });

  test('no upgrade begins', () => {
    const upgrades = (given: SnapshotBuilder): string[] =>
      stepsOf(given.seen('c', { talosVersion: '1.12.11' })).filter((one) => one.includes('Upgrade'));
    expect([upgrades(living(3)), upgrades(up(unread(5)))]).toEqual([['UpgradeTalos c'], []]);
  });
});
