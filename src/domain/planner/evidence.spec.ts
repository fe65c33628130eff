/** One probe decides nothing, and what a tenant does in Kubernetes is not a machine failure. */
import { A_SPEC, aCluster, T0, type SnapshotBuilder } from '../../../test/support/a-cluster';
import { ago, also, LATE, living, stepsOf, word } from '../../../test/support/a-running-control-plane';
import { probed, UNREACHABLE, type Phase } from '../../../test/support/probe-history';
import type { MachineFacts } from '../machines/machine-facts';
import type { RepairAction } from '../machines/repair';
import { RUNNING_LIMIT_MS } from './disruption/await-backup';
import type { MachineView } from './model/cluster-snapshot';
import { planCluster } from './plan-cluster';
import type { BackupView } from './model/stored/backups';

const MINUTE = 60_000;
const spec = { ...A_SPEC, features: { ...A_SPEC.features, backupIntervalSeconds: 3600 } };
const backup: BackupView = { failures: 0, newest: { id: 'old', takenAt: ago(48 * MINUTE) } };
const backedUp = (replicas: number): SnapshotBuilder => living(replicas).with({ spec, backup });
const plan = (given: SnapshotBuilder) => planCluster(given.build());
const actions = (given: SnapshotBuilder): string[] =>
  plan(given).steps.map((s) => (s.type === 'RepairMachine' ? s.action : s.type));
const skipped = (given: SnapshotBuilder): unknown[] =>
  plan(given).steps.flatMap((s) => ('skippedBackup' in s ? [s.skippedBackup] : []));
const tried = (action: RepairAction): Partial<MachineView> => ({ repair: { action, at: ago(6 * MINUTE) } });
const power = (state: 'absent' | 'running'): Partial<MachineView> => ({
  power: { askedAt: LATE, report: { state, at: LATE } },
});
const NO_NODE: Partial<MachineFacts> = { ready: false, unmetConditions: ['nodeReady'] };
const NO_ETCD: Partial<MachineFacts> = { etcd: undefined };

describe('the final backup of a deleted cluster', () => {
  const deleted = (more: Partial<BackupView> = {}): SnapshotBuilder =>
    backedUp(1).with({ deleteRequestedAt: ago(5 * MINUTE), backup: { ...backup, ...more } });

  test.each<[string, Phase[]]>([
    ['one missed probe', [[UNREACHABLE, 0]]],
    ['four minutes of silence', [[UNREACHABLE, 240]]],
    ['a probe in which only etcd timed out', [[NO_ETCD, 0]]],
    [
      'a missed probe after an hour without a Node',
      [
        [NO_NODE, 3500],
        [NO_ETCD, 0],
      ],
    ],
  ])('is awaited through %s', (_, phases) => {
    expect(actions(probed(deleted(), 'a', ...phases))).toEqual([]);
  });

  test('is skipped, with a reason, after five minutes of silence', () => {
    expect(skipped(probed(deleted(), 'a', [UNREACHABLE, 300]))).toEqual([
      expect.stringMatching(/before the deletion, because no etcd member is available; the newest is from /),
    ]);
  });

  test('is still taken if the machine returns before it is wiped', () => {
    const given = deleted().with({ teardownStartedAt: ago(MINUTE) });
    expect(actions(probed(given, 'a', [UNREACHABLE, 400], [{}, 0]))).toEqual(['AskForBackup']);
  });

  test('is requested again if it failed only while the machine was unreachable', () => {
    const given = deleted({ failures: 2, askedAt: ago(4 * MINUTE) });
    expect(actions(probed(given, 'a', [UNREACHABLE, 200], [{}, 0]))).toEqual(['AskForBackup']);
  });

  test('is requested although a scheduled backup failed earlier', () => {
    expect(actions(deleted({ failures: 1 }))).toEqual(['AskForBackup']);
  });

  test('is skipped, with a reason, when it has failed for three minutes and no attempt is running', () => {
    const failing = { failures: 2, askedAt: ago(3 * MINUTE) };
    expect(skipped(deleted(failing))).toEqual([expect.stringContaining('because the backup failed')]);
    expect(actions(deleted({ ...failing, runningSince: ago(MINUTE) }))).toEqual([]);
  });

  test('is awaited while it runs, however large it is', () => {
    const running = { failures: 1, askedAt: ago(4 * MINUTE), runningSince: ago(90 * MINUTE) };
    expect(actions(deleted(running))).toEqual([]);
  });

  test('is not reported as skipped when it exists, or when backups are off', () => {
    for (const given of [
      deleted({ newest: { id: 'new', takenAt: LATE } }),
      deleted().with({ spec: A_SPEC }),
    ]) {
      expect(actions(given)).toContain('BeginTeardown');
      expect(skipped(given)).toEqual([]);
    }
  });
});

describe('a machine that its provider reports absent', () => {
  test.each([
    [1, 0, []],
    [1, 110, []],
    [1, 120, ['Remediate']],
    [3, 110, []],
    [3, 120, ['Remediate']],
  ])('in a control plane of %i, silent for %i s, gets %j', (replicas, seconds, expected) => {
    const given = backedUp(replicas).marked('a', power('absent'));
    probed(given, 'a', [UNREACHABLE, seconds]).members(...(replicas > 1 ? [also('a')] : []));
    expect(actions(given)).toEqual(expected);
  });

  test('is not handed to its provider unwiped after one missed probe', () => {
    const given = living(1).with({ deleteRequestedAt: T0, teardownStartedAt: T0 }).leaving('a');
    expect(actions(probed(given.marked('a', power('absent')), 'a', [UNREACHABLE, 0]))).toEqual([]);
  });
});

describe('a restore in which etcd has started', () => {
  const restore = { ...word, backupId: 'old', clusterId: 'cluster', takenAt: T0, begunAt: ago(MINUTE) };
  const restoring = (formerNodes: string[], bootstrapSentAt?: Date): SnapshotBuilder =>
    aCluster(1)
      .at(LATE)
      .with({
        wasReady: true,
        restore: { ...restore, formerNodes },
        bootstrapMachineId: 'new',
        bootstrapSentAt,
      })
      .machine('new', 'ready', { configAppliedAt: ago(1000) });

  test.each<[string, string, SnapshotBuilder]>([
    ['Recover was sent and the member list is new', 'RecordBootstrapped', restoring(['old'], LATE)],
    ['the same machine was wiped and recovered', 'RecordBootstrapped', restoring(['new'], LATE)],
    ['Recover was never sent', 'AbandonRestore', restoring(['old'])],
    [
      'the lost machine is still a member',
      'AbandonRestore',
      restoring(['old'], LATE).members(also('x', 'old')),
    ],
  ])('where %s gets %s', (_, expected, given) => {
    expect(actions(given)).toEqual([expected]);
  });
});

test('a new machine that joined the old etcd has the former member removed, and is not reported as stuck', () => {
  const given = backedUp(1)
    .members(also('x', 'old'))
    .with({ strays: [{ memberId: 'x', since: T0 }] });
  const { conditions, stuck } = plan(given);
  expect(conditions.find(({ type }) => type === 'EtcdHealthy')?.reason).toBe('MembersUnhealthy');
  expect(stuck).toEqual([]);
  expect(stepsOf(given)).toEqual(['RemoveMember old']);
});

describe.each<[string, Partial<MachineFacts>]>([
  ['has no Node', NO_NODE],
  ['has a Node that is not ready', { ready: false, nodeReady: false }],
  ['has a scheduler that is not ready', { staticPods: { 'kube-apiserver': true, 'kube-scheduler': false } }],
])('a healthy machine that %s for an hour', (_, fault) => {
  const restarted = { ...tried('RestartKubelet'), ...power('running') };
  const repairs = (given: SnapshotBuilder): string[] =>
    actions(given).filter((one) => one !== 'RestartKubelet');

  test.each([1, 3])(
    'in a control plane of %i gets only kubelet restarts, and no advice to restore',
    (replicas) => {
      const given = probed(backedUp(replicas).marked('a', restarted), 'a', [fault, 3500]);
      expect(repairs(given)).toEqual([]);
      expect(plan(given).stuck).toMatchObject([
        { waitsFor: 'NotMachineFault', action: expect.stringContaining('admission webhook') as string },
      ]);
    },
  );

  test('is not rebooted when one probe then fails', () => {
    const given = probed(backedUp(3).marked('c', restarted), 'c', [fault, 3500], [UNREACHABLE, 0]);
    expect(repairs(given.members(also('c')))).toEqual([]);
  });

  test('does not keep a machine that really failed from being replaced', () => {
    const given = probed(probed(backedUp(3), 'a', [fault, 3500]), 'b', [fault, 3500]);
    given.marked('a', restarted).marked('b', restarted);
    expect(repairs(probed(given, 'c', [UNREACHABLE, 300]).members(also('c')))).toEqual(['Remediate']);
  });

  test('is not replaced again if it is a replacement that was never ready', () => {
    const given = living(3)
      .marked('c', { history: {} })
      .remediated({ hostname: 'x', replacementRequestId: 'request-c' });
    expect(repairs(probed(given, 'c', [fault, 3500]))).toEqual(['EndRemediation']);
  });
});

test('a worker whose Node is not ready gets a kubelet restart and nothing more', () => {
  const given = living(1)
    .with({ availableSince: T0 })
    .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 1 })
    .machine('w1', 'ready', { setId: 'w', history: { healthyAt: T0 } });
  probed(given, 'w1', [{ ready: false, nodeReady: false }, 600]);
  expect(actions(given)).toEqual(['RestartKubelet']);
  expect(actions(given.marked('w1', tried('RestartKubelet')))).toEqual([]);
});

describe('a voter that is being replaced', () => {
  const replaced = (): SnapshotBuilder =>
    living(3).leaving('c').remediated({ hostname: 'c', replacementRequestId: 'request-d', startedAt: LATE });

  test('stays in etcd while it works, and holds upgrades until its replacement works', () => {
    const given = replaced().request('d').seen('b', { talosVersion: '1.13.8' });
    expect(actions(given)).toEqual([]);
    expect(plan(given).explain.waiting).toContainEqual({
      on: 'c',
      cause: 'SuccessorJoining',
      message: 'the machine stays in etcd until its replacement can take over',
    });
    expect(stepsOf(replaced().machine('d', 'maintenance'))).toEqual(['ApplyConfig d']);
    expect(stepsOf(replaced().machine('d', 'ready'))).toContain('LeaveEtcd c');
  });

  test.each([
    [0, []],
    [120, ['RemoveMember c']],
  ])('and has been silent for %i s gets %j without a replacement', (seconds, expected) => {
    expect(stepsOf(probed(replaced().request('d'), 'c', [UNREACHABLE, seconds]).members(also('c')))).toEqual(
      expected,
    );
  });

  test('does not block the replacement of a new machine that never boots', () => {
    const given = replaced().machine('d', 'down', { configAppliedAt: undefined, configHash: undefined });
    given.remediated({ hostname: 'y', endedAt: T0 }).at(new Date(LATE.getTime() + 10 * MINUTE));
    ['a', 'b', 'c'].forEach((name) => given.marked(name, { factsAt: given.build().now }));
    expect(stepsOf(given)).toEqual(['Remediate d']);
  });
});

describe('the only control-plane machine, whose Talos API has hung for ten minutes', () => {
  const hung: Phase = [{ ...UNREACHABLE, kubernetesAnswers: true }, 600];
  const after = (...phases: Phase[]): SnapshotBuilder =>
    probed(backedUp(1).marked('a', power('running')), 'a', hung, ...phases);

  test.each<[string, Phase[]]>([
    ['misses one probe', [[UNREACHABLE, 0]]],
    [
      'answers only one probe a minute',
      [
        [UNREACHABLE, 50],
        [hung[0], 0],
        [UNREACHABLE, 50],
        [hung[0], 0],
        [UNREACHABLE, 50],
      ],
    ],
  ])('is kept, without advice to restore, if its API server %s', (_, phases) => {
    expect(actions(after(...phases))).toEqual([]);
    expect(JSON.stringify(plan(after(...phases)).stuck)).not.toContain('restore');
  });

  test('is power-cycled once its API server has been silent for two minutes, and the skipped backup is reported', () => {
    expect(actions(after([UNREACHABLE, 120]))).toEqual(['PowerCycle']);
    expect(skipped(after([UNREACHABLE, 120]))).toEqual([expect.stringContaining('before the repair')]);
  });
});

test.each([
  [MINUTE, []],
  [RUNNING_LIMIT_MS, ['Reboot']],
])('with a backup running for %i ms, a failed machine gets %j', (ms, expected) => {
  const given = backedUp(3)
    .with({ backup: { ...backup, runningSince: ago(ms) } })
    .marked('c', tried('RestartKubelet'));
  expect(actions(probed(given, 'c', [{ ready: false, kubernetesReady: false }, 600]))).toEqual(expected);
});

test.each([
  [1, 'UpgradeTalos'],
  [80, 'AskForBackup'],
])('%i minutes after a backup that outlasted its interval, an upgrade plans %s', (minutes, expected) => {
  const newest = { id: 'slow', takenAt: ago((90 + minutes) * MINUTE) };
  const given = backedUp(3)
    .with({ backup: { failures: 0, newest, tookMs: 90 * MINUTE } })
    .seen('b', { talosVersion: '1.13.8' });
  expect(actions(given)).toEqual([expected]);
});
