import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { withFailedRelease } from '../../../../test/support/a-failed-change';
import { planCluster } from '../plan-cluster';
import { UPGRADE_LOST_MS } from './plan-talos-upgrade';
import { UPGRADE_LIMIT_MS } from '../../shared/upgrade-limit';
import { UNHEALTHY_LIMIT_MS } from '../observe/health/unhealthy-machines';
import type { SentUpgrade } from '../model/stored/machine-upgrade';

const OLD = '1.12.11';
const NEW = A_SPEC.talosVersion;

const stepsOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).steps.map(({ type, target, disruptive }) =>
    disruptive ? `${type} ${target} !` : `${type} ${target}`,
  );
const conditionOf = (given: SnapshotBuilder, type = 'TalosUpToDate'): string => {
  const found = planCluster(given.build()).conditions.find((c) => c.type === type);
  return `${found?.status} ${found?.reason}`;
};
const waitingOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).explain.waiting.map(({ on, message }) => `${on}: ${message}`);

const sent = (over: Partial<SentUpgrade> = {}): { upgrade: SentUpgrade } => ({
  upgrade: { kind: 'upgrade', target: NEW, sentAt: T0, bootId: 'boot', ...over },
});

/** Three etcd members, of which `a` is the leader. The named machines run the old Talos version. */
const three = (...old: string[]): SnapshotBuilder => behind(threeReady(), old);
const threeReady = (): SnapshotBuilder =>
  aCluster(3)
    .with({ bootstrappedAt: T0, wasReady: true })
    .machine('a', 'ready')
    .machine('b', 'ready')
    .machine('c', 'ready');
const behind = (given: SnapshotBuilder, old: readonly string[]): SnapshotBuilder =>
  old.reduce((builder, name) => builder.seen(name, { talosVersion: OLD }), given);

const ill = {
  history: { healthyAt: later(-UNHEALTHY_LIMIT_MS), unhealthySince: later(-UNHEALTHY_LIMIT_MS) },
};

interface Row {
  name: string;
  given: SnapshotBuilder;
  steps: string[];
}

describe('the control plane', () => {
  test.each<Row>([
    { name: 'needs nothing when it runs the target version', given: three(), steps: [] },
    { name: 'upgrades one follower first', given: three('a', 'b', 'c'), steps: ['UpgradeTalos b !'] },
    { name: 'then upgrades the next follower', given: three('a', 'c'), steps: ['UpgradeTalos c !'] },
    { name: 'upgrades the leader last', given: three('a'), steps: ['UpgradeTalos a !'] },
    {
      name: 'drains a Node first',
      given: three('a', 'b').seen('b', { nodeReady: true }),
      steps: ['DrainNode b'],
    },
    {
      name: 'upgrades a drained machine before any other',
      given: three('a', 'b', 'c')
        .seen('c', { nodeReady: true })
        .marked('c', { drain: { startedAt: T0, triedAt: T0, left: [], endedAt: T0 } }),
      steps: ['UpgradeTalos c !'],
    },
    {
      name: 'never downgrades a newer machine',
      given: three().seen('b', { talosVersion: '1.14.0' }),
      steps: [],
    },
    {
      name: 'leaves a machine with an unknown version alone',
      given: three().seen('b', { talosVersion: undefined }),
      steps: [],
    },
    {
      name: 'waits while a voter is unreachable',
      given: behind(
        aCluster(3)
          .with({ bootstrappedAt: T0, wasReady: true })
          .machine('a', 'ready')
          .machine('b', 'ready')
          .machine('c', 'down'),
        ['a', 'b'],
      ),
      steps: [],
    },
    {
      name: 'upgrades an unhealthy machine first, because the new version may fix it',
      given: three('a', 'b', 'c')
        .seen('c', { ready: false })
        .marked('c', { ...ill, requestId: undefined }),
      steps: ['UpgradeTalos c !'],
    },
    {
      name: 'does not upgrade a machine that only just became unhealthy',
      given: three('a', 'b', 'c')
        .seen('c', { ready: false })
        .marked('c', { history: { healthyAt: T0, unhealthySince: T0 }, requestId: undefined }),
      steps: [],
    },
    {
      name: "waits while an unhealthy machine's etcd is down",
      given: three('a', 'b', 'c')
        .seen('c', { ready: false, etcd: undefined })
        .members({ id: 'c', hostname: 'c', isLearner: false })
        .marked('c', { ...ill, requestId: undefined }),
      steps: [],
    },
    {
      name: 'remediates a replaceable unhealthy machine instead',
      given: three('a', 'b', 'c').seen('c', { ready: false, kubernetesReady: false }).marked('c', ill),
      steps: ['RepairMachine c !'],
    },
    {
      name: 'waits while an API server is unreachable',
      given: three('b').seen('c', { kubernetesReady: false }),
      steps: [],
    },
    {
      name: 'waits for a fresh member list',
      given: three('b').at(later(60_000)),
      steps: [],
    },
    {
      name: 'waits for the boot ID, which is needed to detect a rollback',
      given: three('b').seen('b', { bootId: undefined }),
      steps: [],
    },
    {
      name: 'never skips a minor version, whatever the spec asks for',
      given: three().seen('b', { talosVersion: '1.11.6' }),
      steps: [],
    },
    {
      name: 'upgrades neither member of a two-member etcd',
      given: behind(aCluster(2).with({ bootstrappedAt: T0 }).machine('a', 'ready').machine('b', 'ready'), [
        'a',
        'b',
      ]),
      steps: [],
    },
  ])('$name', ({ given, steps }) => {
    expect(stepsOf(given)).toEqual(steps);
  });

  const withImage = (wanted: string, ...observed: string[]): SnapshotBuilder =>
    ['a', 'b', 'c'].reduce(
      (builder, name, index) =>
        builder.seen(name, { schematicId: observed[index] }).marked(name, { wantedSchematic: wanted }),
      three(),
    );
  test.each<Row>([
    {
      name: 'machines with the desired image need no upgrade',
      given: withImage('x', 'x', 'x', 'x'),
      steps: [],
    },
    {
      name: 'a different image needs an upgrade',
      given: withImage('x', 'x', 'y', ''),
      steps: ['UpgradeTalos b !'],
    },
    {
      name: 'the leader gets its new image last',
      given: withImage('x', 'y', 'x', 'x'),
      steps: ['UpgradeTalos a !'],
    },
    {
      name: 'a machine that does not report its image is left alone',
      given: withImage('x', 'x', 'x'),
      steps: [],
    },
    {
      name: 'the upgrade waits for the Image Factory',
      given: withImage('x', 'x', 'y', 'x').marked('b', { awaitsImage: true }),
      steps: [],
    },
    {
      name: 'a machine that is back with the new image is recorded as upgraded',
      given: withImage('x', 'y', 'x', 'x').marked('b', sent({ schematicId: 'x', bootId: 'before' })),
      steps: ['EndUpgrade b'],
    },
    {
      name: 'a machine that returns with its old image halts the upgrade',
      given: withImage('x', 'y', 'y', 'x').marked(
        'b',
        sent({ schematicId: 'x', bootId: 'before', failure: 'RolledBack' }),
      ),
      steps: [],
    },
    {
      name: 'a failure of one image does not block a different one',
      given: withImage('z', 'z', 'y', 'z').marked(
        'b',
        sent({ schematicId: 'x', bootId: 'before', failure: 'RolledBack' }),
      ),
      steps: ['UpgradeTalos b !'],
    },
  ])('images: $name', ({ given, steps }) => {
    expect(stepsOf(given)).toEqual(steps);
  });

  test('unknown schematics are registered with the Image Factory, and retried after a delay', () => {
    const failure = { at: T0, message: 'it does not answer' };
    expect(stepsOf(three().unknownImage())).toEqual(['RegisterSchematic the Image Factory']);
    expect(stepsOf(three().unknownImage(failure).at(later(1_000)))).toEqual([]);
    expect(waitingOf(three().unknownImage(failure).at(later(1_000)))).toEqual([
      'the Image Factory: it does not answer',
    ]);
    expect(stepsOf(three().unknownImage(failure).at(later(60_000)))).toContain(
      'RegisterSchematic the Image Factory',
    );
  });

  test('an Image Factory failure is shown once for all schematics', () => {
    const failure = { at: T0, message: 'timed out' };
    const unregistered = ['a', 'b'].map((key) => ({ key, text: '', failure }));
    expect(planCluster({ ...three().at(T0).build(), unregistered }).explain.waiting).toEqual([
      { on: 'the Image Factory', cause: 'ImageFactory', message: 'timed out' },
    ]);
  });

  test('leadership is transferred before the leader is upgraded', () => {
    const [step] = planCluster(three('a').build()).steps;
    expect(step).toMatchObject({ forfeitLeadership: true, from: OLD, to: NEW, bootId: 'boot' });
    const [follower] = planCluster(three('b').build()).steps;
    expect(follower).toMatchObject({ forfeitLeadership: false });
  });

  test('a single-member etcd is not upgraded until the user accepts the risk', () => {
    const one = behind(aCluster(1).with({ bootstrappedAt: T0 }).machine('a', 'ready'), ['a']);
    expect(stepsOf(one)).toEqual([]);
    expect(planCluster(one.build()).explain.refused).toMatchObject([
      {
        action: 'UpgradeTalos',
        target: 'a',
        reason: 'BackupRequired',
        arithmetic: { n: 1, healthy: 1, quorum: 1 },
      },
    ]);
    expect(stepsOf(one.with({ unprotectedUpgrade: true }))).toEqual(['UpgradeTalos a !']);
  });
});

describe('a machine whose upgrade was sent', () => {
  const RECORDED = withFailedRelease();
  const flight = (
    is: 'ready' | 'down' | 'waiting' | 'gone',
    over: Partial<SentUpgrade> = {},
  ): SnapshotBuilder =>
    behind(
      aCluster(3)
        .with({ bootstrappedAt: T0, wasReady: true })
        .machine('a', 'ready')
        .machine('b', is, sent(over))
        .machine('c', 'ready'),
      ['a', 'c'],
    );

  test.each<Row>([
    { name: 'blocks other machines while it is down', given: flight('down'), steps: [] },
    {
      name: 'blocks other machines while it boots',
      given: flight('waiting').seen('b', { bootId: 'next' }),
      steps: [],
    },
    {
      name: 'is not sent the upgrade twice before it goes down',
      given: flight('ready').seen('b', { talosVersion: OLD }),
      steps: [],
    },
    {
      name: 'completes when it is back with the new version',
      given: flight('ready').seen('b', { bootId: 'next' }),
      steps: ['EndUpgrade b'],
    },
    {
      name: 'completes with the version it was sent, even if the target has changed since',
      given: flight('ready', { target: '1.13.8' }).seen('b', { bootId: 'next', talosVersion: '1.13.8' }),
      steps: ['EndUpgrade b'],
    },
    {
      name: 'is waited for until its API server is ready',
      given: flight('ready').seen('b', { bootId: 'next', kubernetesReady: false }),
      steps: [],
    },
    {
      name: 'is waited for until Talos has a status for each static pod',
      given: flight('ready').seen('b', { bootId: 'next', staticPodSpecs: { 'kube-scheduler': 'spec' } }),
      steps: [],
    },
    {
      name: 'ends its upgrade if it returns with the old version',
      given: flight('ready').seen('b', { bootId: 'next', talosVersion: OLD }),
      steps: ['EndUpgrade b'],
    },
    {
      name: 'has its lost call recorded before the upgrade is sent again',
      given: flight('ready', { sentAt: later(-UPGRADE_LOST_MS) }).seen('b', { talosVersion: OLD }),
      steps: ['EndUpgrade b'],
    },
    {
      name: 'has its lost call cleared if it no longer needs the upgrade',
      given: threeReady().marked('b', sent({ target: '1.14.0', sentAt: later(-UPGRADE_LOST_MS) })),
      steps: ['EndUpgrade b'],
    },
    {
      name: 'ends its upgrade if it is not back in time',
      given: flight('down', { sentAt: later(-UPGRADE_LIMIT_MS) }),
      steps: ['EndUpgrade b'],
    },
    {
      name: 'is replaced if it disappears',
      given: flight('gone')
        .marked('b', { history: { healthyAt: T0 } })
        .members({ id: 'b', hostname: 'b', isLearner: false }),
      steps: ['Remediate b !'],
    },
    {
      name: 'has its failure recorded on the cluster',
      given: flight('ready', { failure: 'RolledBack' }).seen('b', { talosVersion: OLD }),
      steps: ['RecordFailedChanges b'],
    },
    {
      name: 'halts the upgrade if it failed',
      given: flight('ready', { failure: 'RolledBack' }).seen('b', { talosVersion: OLD }).with(RECORDED),
      steps: [],
    },
    {
      name: 'halts the upgrade after it has been replaced',
      given: flight('ready')
        .marked('b', { upgrade: undefined })
        .seen('b', { talosVersion: OLD })
        .with(RECORDED),
      steps: [],
    },
    {
      name: 'does not halt the upgrade if it failed for another target version',
      given: flight('ready', { failure: 'RolledBack', target: '1.13.8' }).seen('b', { talosVersion: OLD }),
      steps: ['UpgradeTalos b !'],
    },
    {
      name: 'does not halt the upgrade after a retry',
      given: flight('ready', { failure: 'RolledBack' })
        .seen('b', { talosVersion: OLD })
        .with({ ...RECORDED, upgradeRetriedAt: later(1) }),
      steps: ['UpgradeTalos b !'],
    },
    {
      name: 'has its failure cleared if it recovers late',
      given: flight('ready', { failure: 'UpgradeTimedOut' }).seen('b', { bootId: 'next' }),
      steps: ['EndUpgrade b'],
    },
    {
      name: 'blocks other machines if it returns late without a ready API server',
      given: flight('ready', { failure: 'UpgradeTimedOut', sentAt: later(-UPGRADE_LIMIT_MS) })
        .seen('b', {
          bootId: 'next',
          kubernetesReady: false,
        })
        .with(RECORDED),
      steps: [],
    },
    {
      name: 'lets the upgrade continue if it recovers late',
      given: flight('ready', { failure: 'UpgradeTimedOut' }),
      steps: ['UpgradeTalos c !'],
    },
  ])('$name', ({ given, steps }) => {
    expect(stepsOf(given)).toEqual(steps);
  });

  test.each([
    [{ bootId: 'next' }, null],
    [{ bootId: 'next', talosVersion: OLD }, 'RolledBack'],
    [{}, null, UPGRADE_LOST_MS],
  ])('with the facts %j, ends with the failure %s', (facts, failure, sentForMs = 0) => {
    const given = flight('ready', { sentAt: later(-sentForMs) }).seen('b', facts);
    expect(planCluster(given.build()).steps).toMatchObject([{ failure }]);
  });

  test.each([
    [flight('down'), 'False Upgrading', 'Upgrading'],
    [
      flight('ready', { failure: 'RolledBack' }).seen('b', { talosVersion: OLD }),
      'False RolledBack',
      'Ready',
    ],
    [three(), 'True AllAtVersion', 'Ready'],
    [three().seen('b', { talosVersion: '1.14.0' }), 'False VersionAhead', 'Ready'],
  ])('is reflected in TalosUpToDate and the cluster state (case %#)', (given, condition, state) => {
    expect(conditionOf(given)).toBe(condition);
    expect(planCluster(given.build()).state).toBe(state);
  });
});

describe('workers', () => {
  const workers = (parallel: number): SnapshotBuilder =>
    threeReady()
      .set({ id: 'gpu', name: 'gpu', role: 'worker', replicas: 2, upgradeParallelism: parallel })
      .set({ id: 'batch', name: 'batch', role: 'worker', replicas: 1 })
      .machine('g1', 'ready', { setId: 'gpu' })
      .machine('g2', 'ready', { setId: 'gpu' })
      .machine('w1', 'ready', { setId: 'batch' });

  test.each<Row>([
    {
      name: 'wait for the control plane',
      given: behind(workers(1), ['b', 'g1', 'w1']),
      steps: ['UpgradeTalos b !'],
    },
    {
      name: 'are upgraded set by set, in name order',
      given: behind(workers(2), ['g1', 'g2', 'w1']),
      steps: ['UpgradeTalos w1'],
    },
    {
      name: "are upgraded within their set's parallelism",
      given: behind(workers(2), ['g1', 'g2']),
      steps: ['UpgradeTalos g1', 'UpgradeTalos g2'],
    },
    {
      name: 'are upgraded one at a time by default',
      given: behind(workers(1), ['g1', 'g2']),
      steps: ['UpgradeTalos g1'],
    },
    {
      name: 'that are unhealthy go first, without blocking another',
      given: behind(workers(1).with({ availableSince: later(-UNHEALTHY_LIMIT_MS) }), ['g1', 'g2'])
        .seen('g2', { ready: false })
        .marked('g2', { ...ill, requestId: undefined }),
      steps: ['UpgradeTalos g2'],
    },
    {
      name: "start in the same reconcile that records the previous one's return",
      given: behind(workers(1), ['g2']).marked('g1', sent({ bootId: 'before' })),
      steps: ['EndUpgrade g1', 'UpgradeTalos g2'],
    },
    {
      name: 'wait while the previous one is down',
      given: behind(workers(1), ['g2'])
        .marked('g1', sent({ bootId: 'before' }))
        .seen('g1', { ready: false }),
      steps: [],
    },
    {
      name: 'halt when the previous one returns with the old version',
      given: behind(workers(1), ['g1', 'g2']).marked('g1', sent({ bootId: 'before' })),
      steps: ['EndUpgrade g1'],
    },
    {
      name: 'wait while others in their set are down',
      given: behind(workers(1), ['g1']).seen('g2', { ready: false }),
      steps: [],
    },
  ])('$name', ({ given, steps }) => {
    expect(stepsOf(given)).toEqual(steps);
  });

  test('a locked worker keeps its version, blocks no other, and is reported', () => {
    const given = behind(
      threeReady()
        .set({ id: 'gpu', name: 'gpu', role: 'worker', replicas: 2 })
        .machine('g1', 'ready', { setId: 'gpu', locked: true })
        .machine('g2', 'ready', { setId: 'gpu' }),
      ['g1', 'g2'],
    );
    expect(stepsOf(given)).toEqual(['UpgradeTalos g2']);
    expect(waitingOf(given)).toContain('g1: Talos upgrade skipped: the machine is locked');
  });
});

test('a machine gets the config for its new Talos after its upgrade, never before', () => {
  const given = (old: string[]): SnapshotBuilder =>
    behind(
      aCluster(3)
        .with({ bootstrappedAt: T0 })
        .machine('a', 'ready')
        .machine('b', 'ready', { desiredConfigHash: 'other' })
        .machine('c', 'ready'),
      old,
    );
  expect(stepsOf(given(['b']))).toEqual(['UpgradeTalos b !']);
  expect(stepsOf(given([]))).toEqual(['ApplyConfig b']);
});

test.each([
  [0, 100],
  [3_000, 300],
  [60_000, 1_000],
])('a machine upgraded %i ms ago is probed again in %i ms', (ago, dueInMs) => {
  const given = three('b', 'c').marked('b', sent()).at(later(ago));
  expect(planCluster(given.build()).requeueAfterMs).toBe(dueInMs);
});
