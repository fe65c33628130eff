import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { planCluster } from '../plan-cluster';
import { LOST_AFTER_MS } from '../observe/etcd/quorum-loss';
import type { RestoreView } from '../model/stored/backups';

const MINUTE = 60_000;
const NOW = later(24 * 60 * MINUTE);
const ago = (minutes: number): Date => new Date(NOW.getTime() - minutes * MINUTE);
const hourly = { ...A_SPEC, features: { ...A_SPEC.features, backupIntervalSeconds: 3600 } };
const backedUp = (minutes: number): object => ({
  backup: { failures: 0, newest: { id: 'newest', takenAt: ago(minutes) } },
});

/** A cluster that has been in service for a day. */
const served = (replicas: number): SnapshotBuilder =>
  aCluster(replicas).at(NOW).with({ spec: hourly, bootstrappedAt: T0, wasReady: true });
const steps = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).steps.map((s) => `${s.type} ${s.target}`);
const refusals = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).explain.refused.map((r) => r.reason);
const silent = (ms: number): object => ({
  history: { healthyAt: T0, unhealthySince: new Date(NOW.getTime() - ms) },
});

describe('a one-machine control plane', () => {
  test('a lost machine of three is replaced without restoring a backup', () => {
    const given = served(3)
      .with(backedUp(30))
      .machine('a', 'ready')
      .machine('b', 'ready')
      .machine('c', 'gone');
    given.members({ id: 'c', hostname: 'c', isLearner: false });
    const [replaced] = planCluster(given.build()).steps.filter((s) => s.type === 'Remediate');
    expect(replaced).toMatchObject({ target: 'c' });
    expect(replaced).not.toHaveProperty('restoreFrom');
  });

  test.each([
    [30, 'BeginUpgradeReplacement a'],
    [90, undefined],
  ])('with a backup that is %i minutes old, the upgrade step is %s', (minutes, expected) => {
    const given = served(1)
      .with(backedUp(minutes))
      .machine('a', 'ready')
      .with({ hiddenNodes: true })
      .seen('a', { talosVersion: '1.13.8' });
    expect(steps(given).find((s) => s.includes('Upgrade'))).toBe(expected);
    expect(steps(given).includes('AskForBackup demo')).toBe(expected === undefined);
  });

  test('a managed cluster is not wiped before its final backup, while one is possible', () => {
    const given = served(1)
      .with({ ...backedUp(30), deleteRequestedAt: ago(1) })
      .machine('a', 'ready');
    expect(steps(given)).toEqual(['AskForBackup demo']);
    given.with({ backup: { failures: 0, askedAt: ago(1) } });
    expect(steps(given)).toEqual([]);
    given.with({ backup: { failures: 1, askedAt: ago(1) } });
    expect(steps(given)).toEqual([]);
    given.with(backedUp(0));
    expect(steps(given)).toContain('ResetMachine a');
  });

  const deleted = (minutes: number, askedAt?: Date): SnapshotBuilder =>
    served(1)
      .with({ deleteRequestedAt: ago(minutes), backup: { failures: 0, askedAt } })
      .machine('a', 'ready');

  test.each([
    ['is reconciled late', deleted(5), ['AskForBackup demo']],
    ['has its backup in the queue', deleted(9, ago(8)), []],
    ['was paused for hours', deleted(300), ['AskForBackup demo']],
    ['was resumed a minute ago', deleted(300, ago(1)), []],
  ])('a deletion that %s still gets its final backup', (_, given, expected) => {
    expect(steps(given)).toEqual(expected);
  });

  test.each([
    ['after an hour', deleted(60, ago(9))],
    [
      'once machines are being wiped',
      deleted(1)
        .with({ teardownStartedAt: NOW })
        .marked('a', { resetAttempts: { firstAt: NOW, lastAt: NOW } }),
    ],
    ['while etcd is not bootstrapped', deleted(1).with({ bootstrappedAt: undefined })],
  ])('a deletion continues without a final backup %s', (_, given) => {
    expect(steps(given)).toContain('ResetMachine a');
  });
});

describe('a restore', () => {
  const restore: RestoreView = {
    backupId: 'b',
    clusterId: 'cluster',
    takenAt: ago(90),
    at: ago(10),
    checkedAt: ago(10),
    by: 'admin',
    reason: 'asked for',
    formerNodes: ['a', 'old'],
  };
  const backup = { failures: 0, askedAt: NOW, newest: { id: 'undo', takenAt: NOW } };
  const asked = served(3).with({ restore, backup });
  const begun = (replicas: number): SnapshotBuilder =>
    aCluster(replicas)
      .at(NOW)
      .with({ spec: hourly, wasReady: true, restore: { ...restore, begunAt: ago(9) } });

  test('plans BeginRestore even when machines are gone or down', () => {
    asked.machine('a', 'ready').machine('b', 'gone').machine('c', 'down');
    expect(steps(asked).at(-1)).toBe('BeginRestore demo');
  });

  test('wipes every machine, and starts nothing before the last one is wiped', () => {
    const given = begun(3)
      .machine('a', 'ready')
      .machine('b', 'wiped')
      .machine('c', 'waiting', {
        configAppliedAt: ago(1),
      });
    expect(steps(given)).toEqual(['ResetMachine a']);
    given.marked('a', { resetSentAt: ago(1) });
    expect(steps(given)).toEqual([]);
  });

  test('wipes a machine whose config response was lost, because it may run the old etcd', () => {
    const given = begun(2).machine('a', 'wiped').machine('b', 'ready', { configAppliedAt: undefined });
    expect(steps(given)).toEqual(['ResetMachine b']);
  });

  test('wipes a machine that accepted a config just as the restore began', () => {
    const given = begun(2)
      .machine('a', 'wiped')
      .machine('b', 'ready', { configAppliedAt: ago(9) });
    expect(steps(given)).toEqual(['ResetMachine b']);
  });

  test('replaces no worker: none is healthy without a control plane', () => {
    const given = begun(1)
      .machine('a', 'wiped', { resetSentAt: ago(8) })
      .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 1 })
      .machine('w1', 'ready', { setId: 'w', ...silent(8 * MINUTE) })
      .seen('w1', { nodeReady: false });
    expect(steps(given)).toEqual(['ApplyConfig a']);
    expect(refusals(given)).toEqual(['ControlPlaneAway']);
  });

  test('sends a wiped machine its config at once, however recent the previous one was', () => {
    const tookOne = { configAppliedAt: new Date(NOW.getTime() - 1000) };
    const given = begun(1).machine('a', 'wiped', tookOne);
    expect(steps(given)).toEqual([]);
    given.marked('a', { resetSentAt: NOW });
    expect(steps(given)).toEqual(['ApplyConfig a']);
  });

  test('waits for the teardown of a replaced machine that may still run', () => {
    const given = begun(1).machine('old', 'down', silent(LOST_AFTER_MS)).leaving('old');
    given.machine('new', 'waiting', { configAppliedAt: ago(1) });
    expect(steps(given).filter((s) => /Pin|Bootstrap |Recover/.test(s))).toEqual([]);
    given.marked('old', { gone: true });
    expect(steps(given)).toContain('PinBootstrap new');
    given.with({ bootstrapMachineId: 'new' });
    expect(steps(given)).toContain('Recover new');
  });

  test('uploads the backup again if the machine lost it, so that etcd never starts empty', () => {
    const given = begun(1).machine('a', 'waiting', { configAppliedAt: ago(8) });
    given.with({ bootstrapMachineId: 'a', bootstrapSentAt: ago(1) });
    expect(steps(given)).toEqual([]);
    given.with({ bootstrapSentAt: ago(6) });
    expect(steps(given)).toEqual(['Recover a']);
  });

  test('ends by deleting restored Nodes that have no machine', () => {
    const given = served(1)
      .with({ ...backedUp(5), restore: { ...restore, begunAt: ago(9) } })
      .machine('a', 'ready');
    const end = planCluster(given.build()).steps.find((s) => s.type === 'EndRestore');
    expect(end).toMatchObject({ viaMachineId: 'a', staleNodes: ['old'] });
  });
});

test.each([
  [{}, 'BackupMissed', 'False'],
  [backedUp(30), 'Fresh', 'True'],
  [backedUp(90), 'Due', 'True'],
  [backedUp(140), 'BackupMissed', 'False'],
])('a cluster with %j reports %s', (backup, reason, status) => {
  const plan = planCluster(served(1).with(backup).machine('a', 'ready').build());
  expect(plan.conditions.find((c) => c.type === 'BackedUp')).toMatchObject({ reason, status });
});

test.each([
  [{ failures: 0 }, 'Drilled', 'True'],
  [{ failures: 2 }, 'DrillFailed', 'False'],
  [{ failures: 2, needsEtcd: '3.8' }, 'DrillSkipped', 'Unknown'],
])('a restore drill with %j reports %s', (drill, reason, status) => {
  const backup = { failures: 0, drill: { at: T0, ...drill } };
  const plan = planCluster(served(1).with({ backup }).machine('a', 'ready').build());
  expect(plan.conditions.find((c) => c.type === 'BackupsRestore')).toMatchObject({ reason, status });
});
