/** Tests CA rotation: each phase waits until every machine is healthy on the previous one. */
import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { planCluster } from '../plan-cluster';
import { planCaRotation } from './plan-ca-rotation';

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

it('CA rotation waits for a restore that has yet to begin in a cluster without etcd', () => {
  const restore = { ...asked, backupId: 'backup', clusterId: 'cluster', takenAt: T0, formerNodes: [] };
  const given = aCluster(1).with({ wasReady: true, restore, caRotation: { ...asked, turnsLeft: 2 } });
  expect(planCaRotation(given.build())).toMatchObject({
    steps: [],
    waiting: [{ cause: 'RotationAwaitsRestore' }],
  });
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
      cause: 'RotationGrace',
      message:
        'the new CAs start signing at 2026-01-01T00:11:00Z: give the new CA to clients that have the old one before then, and restart pods afterwards',
    },
  ]);
});

it('a CA rotation names the machine that it waits for', () => {
  const plan = planCluster(rotating(2).marked('b', { configHash: 'old', locked: true }).build());
  expect(plan.explain.waiting).toContainEqual({
    on: 'demo',
    cause: 'RotationAwaitsMachines',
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

describe.each([2, 1, 0])('with %i phases left, a worker', (turnsLeft) => {
  const outdated = (...updated: string[]): SnapshotBuilder =>
    ['a', 'b', 'c', 'w'].reduce(
      (cluster, name) =>
        cluster.marked(name, {
          desiredConfigHash: 'next',
          ...(updated.includes(name) && { configHash: 'next' }),
        }),
      rotating(turnsLeft),
    );
  const joining = (given: SnapshotBuilder): SnapshotBuilder =>
    given
      .set({ id: 'new', name: 'new', role: 'worker', replicas: 1 })
      .machine('x', 'maintenance', { setId: 'new' });
  const configured = (given: SnapshotBuilder): string[] =>
    planCluster(given.build()).steps.flatMap(({ type, target }) => (type === 'ApplyConfig' ? [target] : []));

  it.each([
    ['waits for the control plane', outdated(), ['a']],
    ['follows the last control-plane machine', outdated('a', 'b', 'c'), ['w']],
    [
      'waits for an unreachable control-plane machine, which may return with the old CAs',
      outdated('a', 'b').seen('c', { contact: 'unreachable' }),
      [],
    ],
    ['that is new waits for the control plane', joining(outdated()), ['a']],
    ['that is new joins after the control plane', joining(outdated('a', 'b', 'c', 'w')), ['x']],
  ])('%s', (_what, given, hostnames) => {
    expect(configured(given)).toEqual(hostnames);
  });
});

describe('once the new CA signs, a worker behind konnectivity', () => {
  const POLICY = 'validatingwebhookconfiguration/policy';
  const intercepting = {
    blockingWebhooks: [{ configuration: POLICY, blocks: ['certificate requests' as const] }],
  };
  const given = (facts: object, switchedAt = T0): SnapshotBuilder =>
    ['a', 'b', 'c'].reduce(
      (cluster, name) => cluster.seen(name, facts).marked(name, { factsAt: later(10 * MINUTE) }),
      rotating()
        .with({
          konnectivity: true,
          caRotation: {
            ...asked,
            turnsLeft: 1,
            restart: { since: switchedAt, triedAt: switchedAt, done: true },
          },
        })
        .marked('w', { desiredConfigHash: 'next' }),
    );
  const connected = { ...intercepting, konnectivityAgents: 1 };

  it.each([
    [
      'gets its config at once without a webhook',
      given({ blockingWebhooks: [], konnectivityAgents: 0 }),
      true,
    ],
    ['gets its config when its agent is connected', given(connected), true],
    ['waits for its agent', given({ ...intercepting, konnectivityAgents: 0 }), false],
    ['waits while one server has no agent', given(connected).seen('b', { lacksAgents: true }), false],
    ['waits while the count may be older than the CA', given(connected, later(9.5 * MINUTE)), false],
    ['waits for its agent while the webhooks are unknown', given({ konnectivityAgents: 0 }), false],
  ])('%s', (_what, cluster, isConfigured) => {
    const { steps } = planCluster(cluster.build());
    expect(steps.some(({ type, target }) => type === 'ApplyConfig' && target === 'w')).toBe(isConfigured);
  });

  it('names the webhook while it waits', () => {
    const { explain } = planCluster(given({ ...intercepting, konnectivityAgents: 0 }).build());
    expect(JSON.stringify(explain)).toContain(`because ${POLICY} intercepts certificate requests`);
  });
});

it('waits for a failed machine that is shut down and protected, and names it', () => {
  const setAside = [{ requestId: 'request-d', hostname: 'd', since: T0 }];
  const { steps, explain } = planCluster({ ...rotating().build(), setAside });
  expect(steps).toEqual([]);
  expect(explain.waiting).toContainEqual({
    on: 'demo',
    cause: 'RotationAwaitsKept',
    message: expect.stringMatching(/removal of failed machines.*: d/),
  });
});
