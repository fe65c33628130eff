/** Tests CA rotation: each phase waits until every machine is healthy on the previous one. */
import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { planCluster } from '../plan-cluster';

const MINUTE = 60_000;
const asked = {
  by: 'ada',
  at: T0,
  reason: 'a kubeconfig leaked',
  restart: { since: T0, triedAt: T0, done: true },
};

/** Three control-plane machines and a worker, all healthy, with `turnsLeft` rotation phases remaining. */
const rotating = (turnsLeft?: number): SnapshotBuilder =>
  aCluster(3)
    .at(later(10 * MINUTE))
    .with({
      wasReady: true,
      bootstrappedAt: T0,
      caRotation: { ...asked, ...(turnsLeft !== undefined && { turnsLeft }) },
    })
    .set({ id: 'workers', name: 'workers', role: 'worker', replicas: 1 })
    .machine('a', 'ready')
    .machine('b', 'ready')
    .machine('c', 'ready')
    .machine('w', 'ready', { setId: 'workers' });

const turnsOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).steps.flatMap(({ type }) =>
    /Ca|Authorities|Workloads/.test(type) ? [type] : [],
  );

it.each([
  ['begins when the cluster is healthy', rotating(), ['BeginCaRotation']],
  ['advances with three phases left', rotating(3), ['TurnAuthorities']],
  ['advances with one phase left', rotating(1), ['TurnAuthorities']],
  ['ends after the last phase', rotating(0), ['EndCaRotation']],
  ['waits for a machine with an older config', rotating(2).marked('b', { configHash: 'old' }), []],
  ['waits for an unreachable machine', rotating(2).machine('d', 'down'), []],
  ['waits for a departing machine until it is wiped', rotating(2).leaving('c'), []],
  ['waits for a worker with an older config', rotating(2).marked('w', { configHash: 'old' }), []],
  ['waits for an etcd member that its provider reports as gone', rotating(2).machine('d', 'gone'), []],
  [
    'does not wait for a machine that was destroyed',
    rotating(2).machine('d', 'gone', { destroyed: true }),
    ['TurnAuthorities'],
  ],
  [
    'waits for a worker that its provider reports as gone',
    rotating(2).machine('x', 'gone', { setId: 'workers' }),
    [],
  ],
  ['is not done to a cluster that is being deleted', rotating(2).with({ deleteRequestedAt: T0 }), []],
])('CA rotation %s', (_what, given, steps) => {
  expect(turnsOf(given)).toEqual(steps);
});

describe('kube-system', () => {
  const { restart: _, ...hold } = asked;
  const pending = (
    turnsLeft: number,
    triedAt?: Date,
    last: object = { failure: 'denied' },
  ): SnapshotBuilder =>
    rotating().with({
      caRotation: {
        ...hold,
        turnsLeft,
        ...(triedAt && { restart: { since: T0, triedAt, done: false, ...last } }),
      },
    });

  it.each([
    ['is not restarted while the old CA signs', pending(2), ['TurnAuthorities']],
    ['waits for the whole control plane', pending(1).marked('b', { configHash: 'old' }), []],
    ['is restarted before the last phase', pending(1), ['RestartSystemWorkloads']],
    ['does not wait for workers', pending(1).marked('w', { configHash: 'old' }), ['RestartSystemWorkloads']],
    ['is not restarted again right after a failure', pending(1, later(10 * MINUTE)), []],
    [
      'is not checked again at once while a stage rolls',
      pending(1, later(10 * MINUTE), { rolling: ['DaemonSet a'] }),
      [],
    ],
    [
      'goes on to its next stage at once',
      pending(1, later(10 * MINUTE), { stage: 'rest' }),
      ['RestartSystemWorkloads'],
    ],
    ['is restarted again 10 minutes after a failure', pending(1, T0), ['RestartSystemWorkloads']],
  ])('%s', (_what, given, steps) => {
    expect(turnsOf(given)).toEqual(steps);
  });
});

it('gives clients time to fetch the new CAs before they issue certificates', () => {
  const given = (turnsLeft: number, minutes: number): SnapshotBuilder =>
    rotating().with({ caRotation: { ...asked, turnsLeft, issueAfter: later(minutes * MINUTE) } });
  expect([3, 2, 1].map((turnsLeft) => turnsOf(given(turnsLeft, 11)))).toEqual([
    ['TurnAuthorities'],
    [],
    ['TurnAuthorities'],
  ]);
  expect(turnsOf(given(2, 10))).toEqual(['TurnAuthorities']);
  // Other operations complete without waiting for the rotation's grace period.
  expect(planCluster(given(2, 11).build()).complete).toBe(true);
  expect(planCluster(given(2, 11).build()).explain.waiting).toEqual([
    {
      on: 'demo',
      message:
        'the new CAs start signing at 2026-01-01T00:11:00Z: fetch kubeconfigs before then, and restart pods afterwards',
    },
  ]);
});

it('names the machine that it waits for', () => {
  const plan = planCluster(rotating(2).marked('b', { configHash: 'old', locked: true }).build());
  expect(plan.explain.waiting).toContainEqual({
    on: 'demo',
    message: 'CA rotation is waiting for machines to be healthy with their config, or removed: b',
  });
  expect(plan.conditions.find(({ type }) => type === 'AuthoritiesReplaced')?.message).toBe(
    'CA rotation: both old and new CAs are trusted; waiting for 1 machine',
  );
});

it('configures workers after the control plane, which signs their certificates', () => {
  const given = ['a', 'b', 'c', 'w'].reduce(
    (cluster, name) => cluster.marked(name, { desiredConfigHash: 'next' }),
    rotating(1),
  );
  const targets = (snapshot: SnapshotBuilder): string[] =>
    planCluster(snapshot.build()).steps.map(({ target }) => target);
  expect(targets(given)).toEqual(['a']);
  expect(planCluster(given.build()).explain.summary).toBe(
    'the control plane is ready; waiting for demo, w, b and 1 more',
  );
  for (const name of ['a', 'b', 'c']) {
    given.marked(name, { configHash: 'next' });
  }
  expect(targets(given)).toEqual(['w']);
});

describe('in the last phase', () => {
  const outdated = (): SnapshotBuilder =>
    ['a', 'b', 'c', 'w'].reduce(
      (cluster, name) => cluster.marked(name, { desiredConfigHash: 'next' }),
      rotating(0),
    );
  const configured = (given: SnapshotBuilder): string[] =>
    planCluster(given.build()).steps.flatMap(({ type, target }) => (type === 'ApplyConfig' ? [target] : []));

  it.each([
    ['a worker with the old CA goes before the control plane', outdated(), ['w']],
    ['the control plane follows the last worker', outdated().marked('w', { configHash: 'next' }), ['a']],
    [
      'an unreachable worker does not block the control plane',
      outdated().seen('w', { contact: 'unreachable' }),
      ['a'],
    ],
    [
      'a control-plane machine whose API server is down does not wait',
      outdated().seen('b', { kubernetesReady: false }),
      ['w', 'b'],
    ],
  ])('%s', (_what, given, hostnames) => {
    expect(configured(given).sort()).toEqual(hostnames.sort());
  });

  it('the control plane names the worker that it waits for', () => {
    expect(planCluster(outdated().build()).explain.waiting).toContainEqual({
      on: 'a',
      message: 'the config change is waiting for w to get a kubelet certificate from the new CA',
    });
  });
});
