import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import {
  BAD,
  GOOD,
  HALT,
  RECORDED,
  stranded,
  TIMED_OUT,
  withSpare,
} from '../../../../test/support/a-given-up-upgrade';
import {
  ago,
  also,
  healthy,
  LATE,
  silent,
  stepsOf,
  word,
} from '../../../../test/support/a-running-control-plane';
import { MINUTE_MS } from '../../shared/units';
import { planCluster } from '../plan-cluster';
import { withFailedRelease } from '../../../../test/support/a-failed-change';

const REQUEST = ['CreateRequests control-planes'];
const NO_SCHEDULER = {
  kubernetesReady: true,
  staticPodSpecs: { 'kube-scheduler': 'spec' },
  staticPods: { 'kube-scheduler': false },
};
const SPENT = withFailedRelease({
  ...HALT,
  replacement: { oldRequestId: 'request-a', requestId: 'request-x', hasFailed: true },
});
const serving = (replicas: number): SnapshotBuilder => stranded(replicas).seen('a', NO_SCHEDULER);
const adviceOf = (given: SnapshotBuilder): string => JSON.stringify(planCluster(given.build()).stuck);

describe('a member that a release has broken, and that cannot be rolled back', () => {
  test.each([1, 3])('gets a successor first, with %d members', (replicas) => {
    expect(planCluster(stranded(replicas).build()).steps).toMatchObject([
      { type: 'CreateRequests', alive: replicas + 1 },
    ]);
  });

  test('is also one that was installed with the release', () => {
    expect(stepsOf(serving(1).marked('a', { upgrade: undefined }))).toEqual(REQUEST);
  });

  test.each<[string, (given: SnapshotBuilder) => SnapshotBuilder]>([
    ['the halt is from release 0.8.0', (given) => given.with({ takesBackSince: undefined })],
    ['no earlier release can take over', (given) => given.with({ workingRelease: undefined })],
    ['it is protected', (given) => given.marked('a', { kept: word })],
    ['it is listed', (given) => given.marked('a', { requestId: undefined })],
    ['a circuit breaker is open', (given) => given.marked('a', { remediationPaused: true })],
    ['the successor of this attempt has failed', (given) => given.with(SPENT)],
  ])('stays if %s', (_, change) => {
    expect(stepsOf(change(serving(1)))).toEqual([]);
  });

  test('gets another successor after a retry', () => {
    const retried = serving(1).with({ ...SPENT, upgradeRetriedAt: ago(1_000) });
    expect(adviceOf(serving(1).with(SPENT))).toContain('rollout retry');
    expect(planCluster(retried.build()).steps).toMatchObject([
      { type: 'RecordFailedChanges', failedChanges: { release: { at: LATE, replacement: undefined } } },
    ]);
  });

  test('halts again, and is not taken back, after a retry from release 0.8.0', () => {
    const retried = serving(1).with({ ...SPENT, upgradeRetriedAt: ago(1_000), takesBackSince: undefined });
    const { steps } = planCluster(retried.build());
    expect(steps).toMatchObject([{ type: 'RecordFailedChanges', failedChanges: { release: { at: LATE } } }]);
    expect(steps[0]).not.toHaveProperty('event');
  });

  test('gets another successor if the first was returned without a failure', () => {
    expect(stepsOf(serving(1).with(RECORDED))).toEqual(REQUEST);
  });

  test('records its successor, which is no surplus', () => {
    expect(planCluster(serving(1).request('x').build()).steps).toMatchObject([
      { type: 'RecordFailedChanges', failedChanges: RECORDED.failedChanges },
    ]);
  });

  test.each([1, 3])('hands over to a successor that joins and works, with %d members', (replicas) => {
    expect(stepsOf(withSpare(serving(replicas)))).toEqual(['ApplyConfig x']);
    const joined = (): SnapshotBuilder =>
      serving(replicas)
        .with(RECORDED)
        .machine('x', 'ready', { history: { ...healthy, memberId: 'x' }, hasWorkingRelease: true });
    expect(stepsOf(joined())).toEqual(['RequestDeprovision a']);
    const failed = joined()
      .seen('x', { ready: false, kubernetesReady: false })
      .marked('x', { history: { memberId: 'x' } });
    expect(planCluster(failed.build()).steps).toMatchObject([
      { type: 'GiveUpSuccessor', target: 'x', ...SPENT },
    ]);
  });

  test('keeps its cluster degraded until it has left, and is not blamed on the tenant', () => {
    const joined = serving(1)
      .with(RECORDED)
      .machine('x', 'ready', { history: { ...healthy, memberId: 'x' }, hasWorkingRelease: true });
    expect(planCluster(joined.build()).state).toBe('Degraded');
    expect(adviceOf(serving(1).with(RECORDED).request('x'))).toContain('its Talos release has failed');
  });

  test('is replaced like a faulty machine if the release works on another member', () => {
    const given = serving(3)
      .with({ failedChanges: {}, workingRelease: undefined })
      .seen('b', { talosVersion: BAD });
    expect(stepsOf(given)).toEqual(['Remediate a']);
  });

  test('is not replaced by a machine with the same release, also if it has gone silent', () => {
    const silenced = (): SnapshotBuilder =>
      stranded(3)
        .members(also('a'))
        .marked('a', {
          facts: { contact: 'unreachable' },
          ...silent(19 * MINUTE_MS, 'a'),
          upgrade: TIMED_OUT,
        })
        .seen('b', { etcd: { memberId: 'b', members: [], leaderId: 'b', isLearner: false, alarms: [] } })
        .seen('c', { etcd: { memberId: 'c', members: [], leaderId: 'b', isLearner: false, alarms: [] } });
    expect(stepsOf(silenced())).toContain('Remediate a');
    for (const given of [stranded(3), silenced()]) {
      const { explain } = planCluster(given.with({ workingRelease: undefined }).build());
      expect(explain.refused).toMatchObject([{ action: 'Remediate', reason: 'NoWorkingRelease' }]);
    }
  });
});

describe('such an only member that does not serve', () => {
  const backedUp = (takenAt: Date): SnapshotBuilder =>
    withSpare(stranded(1)).with({ backup: { failures: 0, newest: { id: 'b1', takenAt } } });
  const REBUILD = {
    backupId: 'b1',
    clusterId: 'cluster',
    takenAt: LATE,
    formerNodes: ['a'],
    by: 'platform',
    at: LATE,
    reason: '',
    isFromSurvivor: true,
    leavesRelease: true,
  } as const;
  const rebuilding = (more: object = {}): SnapshotBuilder =>
    backedUp(LATE).with({ restore: { ...REBUILD, ...more } });

  test('is rebuilt from a backup that was taken once the new machine existed', () => {
    expect(stepsOf(stranded(1).with(RECORDED).request('x'))).toEqual([]);
    expect(stepsOf(backedUp(ago(2 * MINUTE_MS)))).toEqual(['AskForBackup demo']);
    expect(stepsOf(backedUp(LATE))).toEqual(['RebuildOnSuccessor a']);
  });

  test('stays if its provider would keep no disk', () => {
    expect(stepsOf(stranded(1).marked('a', { power: undefined }))).toEqual([]);
  });

  test('is given up only after the whole backup has been verified', () => {
    expect(stepsOf(rebuilding())).toEqual(['CheckRestoreBackup demo']);
    expect(stepsOf(rebuilding({ checkedAt: LATE }))).toEqual(['BeginRestore demo']);
  });

  test('stays if it serves again, or the new machine is lost', () => {
    const checked = (): SnapshotBuilder => rebuilding({ checkedAt: LATE });
    expect(stepsOf(checked().seen('a', { kubernetesReady: true }))).toEqual(['WithdrawRestore demo']);
    expect(stepsOf(checked().seen('x', { contact: 'unreachable' }))).toEqual(['WithdrawRestore demo']);
  });

  test('stays while it does not answer, because it may have taken writes since the backup', () => {
    const silenced = (given: SnapshotBuilder): SnapshotBuilder =>
      given.marked('a', { facts: { contact: 'unreachable' }, ...silent(19 * MINUTE_MS, 'a') });
    expect(stepsOf(silenced(backedUp(LATE)))).not.toContain('RebuildOnSuccessor a');
    expect(stepsOf(silenced(rebuilding({ checkedAt: LATE })))).toEqual(['WithdrawRestore demo']);
  });

  test('goes to its provider without a wipe', () => {
    const begun = (): SnapshotBuilder =>
      rebuilding({ checkedAt: LATE, begunAt: LATE }).with({ bootstrappedAt: undefined });
    expect(stepsOf(begun())).toEqual(['RequestDeprovision a']);
    const leaving = begun()
      .leaving('a', { deprovisionRequestedAt: LATE })
      .marked('a', { removal: { leftAt: LATE } });
    expect(planCluster(leaving.build()).steps).toMatchObject([{ type: 'OpenGate', reason: 'ResetSkipped' }]);
  });

  test('is no reason to advise a restore while its etcd works', () => {
    expect(adviceOf(stranded(1))).toContain(`replacing a with a machine that has Talos ${GOOD}`);
    const halted = adviceOf(stranded(1).with({ workingRelease: undefined }));
    expect(halted).toContain(`a Talos release newer than ${BAD}`);
    expect(halted).not.toContain('backup restore');
  });
});
