import { A_SPEC, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { withFailedRelease } from '../../../../test/support/a-failed-change';
import {
  ABORT,
  BAD,
  breakMember,
  GOOD,
  INSTALLED,
  TIMED_OUT,
  wanting,
} from '../../../../test/support/a-given-up-upgrade';
import { ago, also, LATE, silent, stepsOf } from '../../../../test/support/a-running-control-plane';
import { allAt } from '../../kubernetes/components';
import { MINUTE_MS } from '../../shared/units';
import type { TalosRollback } from '../model/stored/machine-upgrade';
import { planCluster } from '../plan-cluster';

const recorded = (given: SnapshotBuilder, talosVersion = BAD): SnapshotBuilder =>
  given.with(withFailedRelease({ talosVersion, workingVersion: GOOD, at: TIMED_OUT.sentAt }));
const broken = (replicas: number, name = 'a'): SnapshotBuilder =>
  recorded(breakMember(wanting(replicas), name));
const SENT: TalosRollback = { version: BAD, to: GOOD, bootId: 'second', sentAt: ago(MINUTE_MS), calls: 1 };
const sent = (values: Partial<TalosRollback> = {}): SnapshotBuilder =>
  broken(3, 'b').marked('b', { talosRollback: { ...SENT, ...values } });
const rollsBack = (given: SnapshotBuilder): boolean =>
  stepsOf(given).some((step) => step.startsWith('RollBackTalos'));

describe('a member that a release has broken', () => {
  test.each([1, 3])('returns to the earlier release, with %d members', (replicas) => {
    expect(planCluster(broken(replicas).build()).steps).toMatchObject([
      { type: 'RollBackTalos', target: 'a', version: BAD, to: GOOD, bootId: 'second', disruptive: true },
    ]);
  });

  test('gets no config for that release meanwhile', () => {
    expect(stepsOf(broken(3).marked('a', { desiredConfigHash: 'for the new release' }))).toEqual([
      'RollBackTalos a',
    ]);
  });

  test('is backed up first if it has the only copy of etcd', () => {
    const backup = { failures: 0, newest: { id: 'b1', takenAt: ago(50 * MINUTE_MS) } };
    const spec = {
      ...A_SPEC,
      talosVersion: BAD,
      features: { ...A_SPEC.features, backupIntervalSeconds: 3600 },
    };
    expect(stepsOf(broken(1).with({ backup, spec }))).toEqual(['AskForBackup demo']);
  });

  test('returns alone, while a member on which the release works stays', () => {
    expect(stepsOf(breakMember(wanting(3), 'b').seen('c', { talosVersion: BAD }))).toEqual([
      'RollBackTalos b',
    ]);
  });

  test('goes before a second one', () => {
    expect(stepsOf(breakMember(broken(3, 'c'), 'b'))).toEqual(['RollBackTalos b']);
    expect(stepsOf(breakMember(sent(), 'c'))).toEqual([]);
  });

  test('returns before it gets a corrected release, which would overwrite the earlier one', () => {
    expect(stepsOf(recorded(breakMember(wanting(3, { talosVersion: '1.13.11' }), 'b')))).toEqual([
      'RollBackTalos b',
    ]);
  });

  test('waits while etcd needs its vote, and not once its own etcd member is down', () => {
    const withoutC = (): SnapshotBuilder =>
      broken(3, 'b')
        .seen('c', { contact: 'unreachable', etcd: undefined, kubernetesReady: undefined })
        .marked('c', silent(MINUTE_MS, 'c'))
        .members(also('c'));
    expect(rollsBack(withoutC())).toBe(false);
    expect(rollsBack(withoutC().seen('b', { etcd: undefined }).members(also('b')))).toBe(true);
  });

  test('stays if the other slot is unknown, or has a release that never worked', () => {
    expect(rollsBack(recorded(breakMember(wanting(3), 'b', { from: undefined })))).toBe(false);
    const twice = breakMember(wanting(3, { talosVersion: '1.13.11' }), 'b', { from: BAD, target: '1.13.11' });
    expect(rollsBack(recorded(twice, '1.13.11'))).toBe(false);
  });

  describe('after a minor upgrade', () => {
    const NEXT = '1.14.0';
    const upgraded = (replicas: number): SnapshotBuilder =>
      recorded(breakMember(wanting(replicas, { talosVersion: NEXT }), 'a', { target: NEXT }), NEXT);

    test('returns only while an older member keeps the format of etcd', () => {
      expect([3, 1].map((replicas) => rollsBack(upgraded(replicas)))).toEqual([true, false]);
    });

    test('stays if it has a config for the new release', () => {
      expect(rollsBack(upgraded(3).marked('a', { configAppliedAt: LATE }))).toBe(false);
    });

    test('stays if the earlier release does not support its Kubernetes', () => {
      expect(
        rollsBack(upgraded(3).marked('a', { kubernetes: { versions: allAt('control-plane', '1.37.0') } })),
      ).toBe(false);
    });
  });

  test('is not one that lacks only its Node', () => {
    expect(rollsBack(broken(3).seen('a', { ready: true, kubernetesReady: true, nodeReady: false }))).toBe(
      false,
    );
  });
});

describe('after the call', () => {
  const LONG_AGO = { sentAt: ago(3 * MINUTE_MS) };
  const outcomeOf = (given: SnapshotBuilder): unknown[] =>
    planCluster(given.build()).steps.map((step) =>
      step.type === 'EndTalosRollback' ? step.outcome : step.type,
    );

  test('a machine that stays up gets one plain reboot, and no second call', () => {
    expect(stepsOf(sent())).toEqual([]);
    expect(stepsOf(sent(LONG_AGO))).toEqual(['RebootAfterRollback b']);
    expect(stepsOf(sent({ ...LONG_AGO, rebootedAt: ago(MINUTE_MS) }))).toEqual([]);
    expect(rollsBack(sent({ ...LONG_AGO, outcome: 'failed' }))).toBe(false);
  });

  test('the version that returns decides', () => {
    const ready = { bootId: 'third', ready: true, kubernetesReady: true };
    expect(outcomeOf(sent().seen('b', { ...ready, talosVersion: GOOD }))).toEqual(['returned']);
    expect(outcomeOf(sent().seen('b', { bootId: 'third' }))).toEqual(['started']);
    expect(outcomeOf(sent().seen('b', { ...ready, talosVersion: '1.13.8' }))).toEqual(['failed']);
    expect(outcomeOf(sent({ answer: 'refused' }))).toEqual(['failed']);
  });

  test.each([
    [{}, true],
    [{ calls: 3 }, false],
    [{ answer: 'accepted' }, false],
  ] as const)('with the record %j, the next boot on the bad release gets another: %s', (values, expected) => {
    expect(rollsBack(sent({ ...values, outcome: 'started' }).seen('b', { bootId: 'third' }))).toBe(expected);
  });
});

describe('an image that awaits its reboot', () => {
  const installed = (spec = {}): SnapshotBuilder => wanting(3, spec).marked('b', { installerRun: INSTALLED });

  test('is undone after an abort, a withdrawal or a change of the version', () => {
    expect(stepsOf(installed())).toEqual(['UpgradeTalos b']);
    expect(stepsOf(installed().with({ upgradeHold: ABORT }))).toEqual(['RollBackTalos b']);
    expect(stepsOf(installed().with({ isTalosWithdrawn: true }))).toEqual(['RollBackTalos b']);
    expect(stepsOf(installed({ talosVersion: '1.13.11' }))).toEqual(['RollBackTalos b']);
  });

  test('that release 0.8.0 left on an up-to-date machine stays until a person acts', () => {
    const given = (): SnapshotBuilder => installed({ talosVersion: GOOD });
    expect(stepsOf(given())).toEqual(['RollBackTalos b']);
    expect(stepsOf(given().with({ takesBackSince: undefined }))).toEqual([]);
  });

  test('stays after an abort of release 0.8.0, during a pause, and if its installer has not reported its end', () => {
    expect(stepsOf(installed().with({ upgradeHold: ABORT, takesBackSince: undefined }))).toEqual([]);
    expect(
      stepsOf(installed().with({ upgradeHold: { ...ABORT, kind: 'paused' }, isTalosWithdrawn: true })),
    ).toEqual([]);
    const unknown = { installerRun: { ...INSTALLED, state: 'started' } } as const;
    expect(stepsOf(installed().with({ upgradeHold: ABORT }).marked('b', unknown))).toEqual([]);
  });
});
