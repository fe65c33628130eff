import { A_SPEC, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { A_FAILURE, withFailedRelease } from '../../../../test/support/a-failed-change';
import { ago, healthy, LATE, living, stepsOf, word } from '../../../../test/support/a-running-control-plane';
import { MINUTE_MS } from '../../shared/units';
import { MAX_RETRIES } from '../observe/health/unhealthy-machines';
import { planCluster } from '../plan-cluster';

const TARGET = '1.13.10';
const NEW_RELEASE = { spec: { ...A_SPEC, talosVersion: TARGET } };
const CRASHING = {
  ready: false,
  staticPodSpecs: { 'kube-scheduler': 'spec' },
  staticPods: { 'kube-scheduler': false },
};

/** `a` has an earlier size. The scheduler of its successor `b` has never been ready. */
const resizing = (minutes = 11): SnapshotBuilder =>
  living(1)
    .seen('a', { staticPodSpecs: { 'kube-scheduler': 'spec' }, staticPods: { 'kube-scheduler': true } })
    .requested('a', { outdated: true })
    .machine('b', 'ready', { history: { memberId: 'b' }, configAppliedAt: ago(minutes * MINUTE_MS) })
    .requested('b', { createdAt: ago(minutes * MINUTE_MS) })
    .seen('b', CRASHING);

const withNewRelease = (given: SnapshotBuilder): SnapshotBuilder =>
  given.with(NEW_RELEASE).seen('b', { talosVersion: TARGET });
const firstStepOf = (given: SnapshotBuilder) => planCluster(given.build()).steps[0];

describe("a resize whose successor's scheduler is down", () => {
  test('keeps both machines for ten minutes', () => {
    expect(stepsOf(resizing(9))).toEqual([]);
  });

  test('then gives up the successor, and counts the attempt', () => {
    expect(firstStepOf(resizing())).toMatchObject({
      type: 'GiveUpSuccessor',
      requestId: 'request-b',
      keptRequestIds: ['request-a'],
      event: 'SuccessorFailed',
      failedChanges: { resize: { attempts: 1, symptom: 'ComponentDown', cause: 'platform' } },
    });
  });

  test('halts after the last attempt, and keeps one machine', () => {
    const given = resizing().with({ failedChanges: { resize: { ...A_FAILURE, attempts: MAX_RETRIES } } });
    expect(firstStepOf(given)).toMatchObject({
      event: 'ResizeHalted',
      failedChanges: { resize: { halt: { replicas: 1 } } },
    });
  });

  test.each([
    [1, 2],
    [5 * MINUTE_MS, 1],
  ])('that was requested %i ms before the first failure was dated is attempt %i', (ms, attempts) => {
    const at = ago(20 * MINUTE_MS);
    const given = resizing()
      .with({ failedChanges: { resize: { ...A_FAILURE, at, attempts: 1 } } })
      .requested('b', { createdAt: new Date(at.getTime() - ms) });
    expect(firstStepOf(given)).toMatchObject({ failedChanges: { resize: { attempts } } });
  });

  test('counts from one again after a retry', () => {
    const given = resizing().with({
      failedChanges: { resize: { ...A_FAILURE, attempts: MAX_RETRIES } },
      upgradeRetriedAt: ago(20 * MINUTE_MS),
    });
    expect(firstStepOf(given)).toMatchObject({ failedChanges: { resize: { attempts: 1 } } });
  });

  test('halts a new release at its first failure, and records the last working one', () => {
    expect(firstStepOf(withNewRelease(resizing()))).toMatchObject({
      event: 'RolledBack',
      failedChanges: {
        release: { talosVersion: TARGET, workingVersion: A_SPEC.talosVersion, onSuccessor: true },
      },
    });
  });

  test('blames the tenant if the successor needed the new patches', () => {
    const given = withNewRelease(resizing()).marked('b', { newPatches: 'needed' });
    expect(firstStepOf(given)).toMatchObject({ failedChanges: { release: { cause: 'tenant' } } });
  });

  test("blames the tenant if the old machine's scheduler is down too", () => {
    const given = withNewRelease(resizing())
      .seen('a', CRASHING)
      .marked('a', { history: { ...healthy, memberId: 'a', unhealthySince: ago(30 * MINUTE_MS) } });
    expect(firstStepOf(given)).toMatchObject({ failedChanges: { release: { cause: 'tenant' } } });
  });

  describe("while the old machine's API server is down", () => {
    const bothBroken = (rebootedAt?: Date): SnapshotBuilder =>
      withNewRelease(resizing(20))
        .seen('a', { ready: false, kubernetesReady: false })
        .marked('a', {
          history: { ...healthy, memberId: 'a', unhealthySince: ago(15 * MINUTE_MS) },
          repair: rebootedAt && { action: 'Reboot', at: rebootedAt },
        });

    test('reboots the old machine, and gives it time', () => {
      expect(planCluster(bothBroken().build()).steps).toMatchObject([
        { type: 'RepairMachine', target: 'a', action: 'Reboot' },
      ]);
      expect(stepsOf(bothBroken(ago(4 * MINUTE_MS)))).toEqual([]);
    });

    test('keeps the successor if that has not helped, and does not blame the tenant', () => {
      expect(firstStepOf(bothBroken(ago(6 * MINUTE_MS)))).toMatchObject({
        type: 'RecordFailedChanges',
        failedChanges: { release: { cause: 'platform' } },
      });
    });
  });

  test('records the failure of a new release although the resize is being undone', () => {
    const given = withNewRelease(resizing(6))
      .requested('a', { outdated: false })
      .leaving('b', { deprovisionRequestedAt: LATE });
    expect(firstStepOf(given)).toMatchObject({
      type: 'RecordFailedChanges',
      failedChanges: { release: { onSuccessor: true } },
    });
  });

  test('does not replace the old machine, whose API server is down too, beside a successor with a new release', () => {
    const given = withNewRelease(resizing(9))
      .seen('a', { kubernetesReady: false, ready: false })
      .seen('b', { kubernetesReady: false })
      .marked('a', { history: { ...healthy, memberId: 'a', unhealthySince: ago(8 * MINUTE_MS) } });
    expect(stepsOf(given)).toEqual([]);
  });

  test('takes a protected successor out of etcd without deleting its data', () => {
    const given = resizing()
      .leaving('b', { deprovisionRequestedAt: LATE })
      .marked('b', { kept: word, removal: { failedAt: LATE } });
    expect(stepsOf(given)).toContain('RemoveMember b');
  });
});

test('an only member that has never worked with a new release is not given up', () => {
  const given = living(1, '')
    .with({
      ...NEW_RELEASE,
      maintenance: { requested: 0, settled: 0, platformVersions: [], reachedTalos: A_SPEC.talosVersion },
    })
    .machine('b', 'ready', { history: { memberId: 'b' }, configAppliedAt: ago(11 * MINUTE_MS) })
    .seen('b', { ...CRASHING, kubernetesReady: false, talosVersion: TARGET });
  expect(firstStepOf(given)).toMatchObject({ type: 'RecordFailedChanges', target: 'b' });
});

describe('a retry of a release that failed on the successor of an only machine', () => {
  const retried = (): SnapshotBuilder =>
    living(1).with({
      spec: { ...NEW_RELEASE.spec, features: { ...A_SPEC.features, backupIntervalSeconds: 300 } },
      ...withFailedRelease({ talosVersion: TARGET, onSuccessor: true }),
      upgradeRetriedAt: ago(30 * MINUTE_MS),
      backup: { failures: 0, newest: { id: 'b1', takenAt: ago(MINUTE_MS) } },
      hiddenNodes: true,
    });
  const claims = { holders: ['a'], triedAt: LATE.getTime() };

  test.each<[string, SnapshotBuilder, string]>([
    [
      'there is no room',
      retried().marked('a', { upgradeReplacement: { state: 'running', target: TARGET, at: T0 } }),
      'platform',
    ],
    ['the machine is protected', retried().marked('a', { kept: word }), 'platform'],
    [
      'its Node has a claimed local volume',
      retried()
        .with({ hiddenNodes: false })
        .seen('a', { nodeReady: true })
        .set({ id: 'cps', name: 'control-planes', replicas: 1, turnover: { claims } }),
      'tenant',
    ],
  ])('waits if %s, and says who must act', (_, given, actor) => {
    const { steps, stuck } = planCluster({ ...given.build(), providerRoom: 'none' });
    expect(steps).toEqual([]);
    expect(stuck).toMatchObject([{ waitsFor: 'NewMachine', actor }]);
  });
});
