import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { WAITING } from '../../../../test/support/probe-history';
import { allAt } from '../../kubernetes/components';
import { MINUTE_MS } from '../../shared/units';
import type { ClusterView } from '../model/cluster-snapshot';
import type { MoveState, MoveView } from '../model/move-view';
import { planCluster } from '../plan-cluster';

const NOW = later(60 * MINUTE_MS);
const SECRET = { to: 'rack-two', providerId: 'p2', reason: 'rack one burns', by: 'operator' };
/** It is closed at NOW, a Thursday at 01:00. */
const WINDOW = { days: ['sun'], start: '03:00', durationSeconds: 3600, timeZone: 'UTC', excludedDates: [] };

const ago = (minutes: number): Date => new Date(NOW.getTime() - minutes * MINUTE_MS);
/** A move whose time limits have counted for an hour. */
const OLD = { clock: { state: 'running', since: T0 } } as const;
/** A move whose time limits have counted for a minute. */
const A_MOVE = {
  ...SECRET,
  at: T0,
  clock: { state: 'running', since: ago(1) },
  newMachinesAt: 'target',
} as const;

/** Three healthy members, which are all at the old provider. */
function moving(
  state: MoveState,
  { isClosed = false, overridesWindow = false } = {},
  more: Partial<MoveView> = {},
): SnapshotBuilder {
  const features = { ...A_SPEC.features, backupIntervalSeconds: 3600 };
  const spec = { ...A_SPEC, features, ...(isClosed && { maintenanceWindow: WINDOW }) } as typeof A_SPEC;
  const move = { ...A_MOVE, state, overridesWindow, ...more };
  return ['a', 'b', 'c'].reduce(
    (cluster, name) =>
      cluster
        .machine(name, 'ready')
        .requested(name, { machineId: name, moveSide: 'source', outdated: state === 'running' }),
    aCluster(3).at(NOW).with({ wasReady: true, bootstrappedAt: T0, spec, move }),
  );
}

const network = (address: string) => ({ network: { addresses: [address], dependsOn: [] } });
const withLearner = (given: SnapshotBuilder, minutes: number): SnapshotBuilder =>
  given
    .machine('n', 'waiting', { configAppliedAt: ago(minutes) })
    .members({ id: 'n', hostname: 'n', isLearner: true });

function stepsOf(given: SnapshotBuilder): string[] {
  return planCluster(given.build()).steps.flatMap((step) => {
    if (step.type === 'AdvanceMove') {
      return [step.state];
    }
    return ['CreateRequests', 'AskForBackup'].includes(step.type)
      ? [step.type]
      : ['RequestDeprovision', 'ApplyConfig', 'ReissueRequest'].includes(step.type)
        ? [`${step.type} ${step.target}`]
        : [];
  });
}

describe('a move that waits', () => {
  const backedUp = (takenAt: Date) => ({ backup: { newest: { id: 'b', takenAt }, failures: 0 } });

  test.each([
    ['begins after a fresh backup', moving('waiting').with(backedUp(NOW)), ['running']],
    ['asks for a backup first', moving('waiting').with(backedUp(T0)), ['AskForBackup']],
    ['waits for the window', moving('waiting', { isClosed: true }), []],
    [
      'begins outside the window if overridden',
      moving('waiting', { isClosed: true, overridesWindow: true }),
      ['running'],
    ],
    ['waits for an unhealthy member', moving('waiting').seen('b', { contact: 'unreachable' }), []],
    ['waits for a CA rotation', moving('waiting').with({ caRotation: { by: 'a', at: T0, reason: '' } }), []],
    [
      'does nothing while the cluster is paused',
      moving('waiting').with({ pause: { by: 'a', at: T0, reason: '' } }),
      [],
    ],
    ['does nothing during a freeze', moving('waiting').with({ freeze: { by: 'a', at: T0, reason: '' } }), []],
  ])('%s', (_, given, steps) => {
    expect(stepsOf(given)).toEqual(steps);
  });

  const { talosVersion, kubernetesVersion } = A_SPEC;
  const versions = allAt('control-plane', '1.36.2');
  const upgrading = (): SnapshotBuilder =>
    moving('waiting').with(backedUp(NOW)).marked('b', { kubernetes: { versions } });
  const sent = {
    component: 'apiServer',
    target: kubernetesVersion,
    sentAt: T0,
    failure: 'ComponentRefused',
  } as const;
  const abort = { kind: 'aborted', by: 'a', at: T0, reason: '', talosVersion, kubernetesVersion } as const;
  const release = {
    talosVersion,
    at: T0,
    generation: 1,
    symptom: 'RolledBack',
    cause: 'platform',
    message: '',
  } as const;

  test.each([
    ['waits for a Kubernetes upgrade that advances', upgrading(), []],
    ['passes a halted one', upgrading().marked('a', { kubernetes: { versions, sent } }), ['running']],
    ['passes an aborted one', upgrading().with({ upgradeHold: abort }), ['running']],
    [
      'passes one behind a halted Talos upgrade',
      upgrading().with({ failedChanges: { release } }),
      ['running'],
    ],
  ])('%s', (_, given, steps) => {
    expect(stepsOf(given)).toEqual(steps);
  });
});

describe('a running move', () => {
  const joined = (options = {}): SnapshotBuilder => moving('running', options).machine('n', 'ready');

  test.each([
    ['adds one machine', moving('running'), ['CreateRequests']],
    ['adds none once the window has closed', moving('running', { isClosed: true }), ['waiting']],
    ['removes no member while the new one is a learner', withLearner(moving('running'), 1), []],
    [
      'removes no member while the new API server is not ready',
      joined().seen('n', { kubernetesReady: false }),
      [],
    ],
    ['removes no member while no worker reaches the new one', joined().seen('n', { lacksAgents: true }), []],
    [
      'halts when the learner has not joined for 10 minutes',
      withLearner(moving('running', {}, OLD), 10),
      ['halted'],
    ],
    [
      'halts when the provider has given up',
      moving('running').request('n', { givenUp: true, phase: 'Failed' }),
      ['halted'],
    ],
    [
      "halts without a config when the new machine has a member's address",
      moving('running')
        .seen('b', network('10.0.0.2'))
        .machine('n', 'maintenance')
        .seen('n', network('10.0.0.2')),
      ['halted'],
    ],
    [
      "halts without a config when the new machine's address is inside the Service subnet",
      moving('running').machine('n', 'maintenance').seen('n', network('10.100.0.2')),
      ['halted'],
    ],
    [
      'configures a new machine that has its own address',
      moving('running')
        .seen('b', network('10.0.0.2'))
        .machine('n', 'maintenance')
        .seen('n', network('10.0.1.2')),
      ['ApplyConfig n'],
    ],
  ])('%s', (_, given, steps) => {
    expect(stepsOf(given)).toEqual(steps);
  });

  test.each([false, true])('removes an old member other than the leader (window closed: %s)', (isClosed) => {
    const given = joined({ isClosed });
    const leader = given
      .build()
      .machines.find(({ facts }) => facts?.etcd?.memberId === facts?.etcd?.leaderId);
    expect(leader?.hostname).toBe('a');
    expect(stepsOf(given)).toEqual(['RequestDeprovision b']);
  });

  test('removes no old member for a new one that waits for an extension service', () => {
    expect(stepsOf(joined({}).seen('n', WAITING))).toEqual([]);
  });

  test('ends when no machine is left at another provider', () => {
    const given = ['a', 'b', 'c'].reduce(
      (cluster, name) => cluster.machine(name, 'ready'),
      aCluster(3)
        .at(NOW)
        .with({
          wasReady: true,
          bootstrappedAt: T0,
          move: { ...A_MOVE, clock: { state: 'stopped' }, state: 'running', overridesWindow: false },
        }),
    );
    expect(stepsOf(given)).toEqual(['done']);
  });
});

test('a halted move removes the machine that did not join, and no voter', () => {
  expect(stepsOf(withLearner(moving('halted'), 11))).toEqual(['RequestDeprovision n']);
});

test('what the tenant reads of a halt names no provider, reason or cause', () => {
  const { explain, conditions, stuck, verdict, steps } = planCluster(
    withLearner(moving('running', {}, OLD), 10).build(),
  );
  expect(JSON.stringify(steps)).toContain('2380');
  expect(JSON.stringify([explain, conditions, stuck, verdict])).not.toMatch(/rack|2380|site/);
});

const changeOf = (given: SnapshotBuilder): object | undefined =>
  planCluster(given.build()).steps.find(({ type }) => type === 'AdvanceMove' || type === 'TimeMove');

const HOLD = { by: 'a', at: T0, reason: '' };
const RESTORE = {
  ...HOLD,
  backupId: 'b',
  clusterId: 'cluster',
  takenAt: T0,
  formerNodes: [],
  begunAt: ago(1),
};
const RESTORING = { restore: RESTORE, bootstrappedAt: undefined } as unknown as Partial<ClusterView>;

describe('the provider of the next machine', () => {
  const named = (options = {}): SnapshotBuilder => moving('waiting', options, { newMachinesAt: 'source' });

  test.each([
    ['outside the window', named({ isClosed: true })],
    ['with an unhealthy member', named().seen('b', { contact: 'unreachable' })],
    ['during a restore', named().with(RESTORING)],
  ])('changes at once %s', (_, given) => {
    expect(changeOf(given)).toMatchObject({ state: 'waiting', placeWith: 'target' });
  });

  test('gets a request that the former one has not served', () => {
    const given = aCluster(3)
      .at(NOW)
      .with({ wasReady: true, bootstrappedAt: T0 })
      .machine('a', 'ready')
      .machine('b', 'ready')
      .request('n', { placement: 'former' })
      .requested('a', { placement: 'former' });
    expect(stepsOf(given)).toEqual(['ReissueRequest n']);
  });

  test('follows a repeated declaration, also after a halt', () => {
    expect(changeOf(moving('halted', {}, { isRedirected: true }))).toMatchObject({ placeWith: 'successor' });
  });

  test.each<MoveState>(['waiting', 'running'])(
    'is the former one again if the target of a %s move is lost',
    (state) => {
      expect(changeOf(moving(state, {}, { isTargetLost: true }))).toMatchObject({
        state: 'halted',
        placeWith: 'former',
      });
    },
  );
});

describe('a restore during a move', () => {
  const single = (state: MoveState): SnapshotBuilder =>
    aCluster(1)
      .at(NOW)
      .with({
        wasReady: true,
        move: { ...A_MOVE, state, overridesWindow: false },
        ...RESTORING,
      })
      .machine('a', 'ready')
      .requested('a', { machineId: 'a', moveSide: 'source', outdated: state === 'running' })
      .request('n', { createdAt: ago(2) });

  test('suspends the move, and does not give up the only machine', () => {
    expect(stepsOf(single('running'))).toEqual(['waiting']);
  });

  test('then gives up the request that has no machine', () => {
    expect(stepsOf(single('waiting'))).toEqual(['RequestDeprovision n']);
  });

  test('keeps a machine of an outdated size, too, until its successor has answered', () => {
    const resized = (): SnapshotBuilder =>
      aCluster(1)
        .at(NOW)
        .with({ wasReady: true, ...RESTORING })
        .machine('a', 'ready')
        .requested('a', { outdated: true });
    expect(stepsOf(resized().request('n'))).toEqual([]);
    expect(stepsOf(resized().machine('n', 'maintenance'))).toEqual(['RequestDeprovision a']);
  });

  test('takes back a leaving machine whose successor does not exist', () => {
    const { begunAt: _, ...restore } = { ...RESTORE, by: 'platform' };
    const given = moving('waiting')
      .with({ restore })
      .requested('c', { deprovisionRequestedAt: ago(1) })
      .request('n');
    expect(planCluster(given.build()).steps).toContainEqual(
      expect.objectContaining({ type: 'BeginRestore', keptRequestIds: ['request-c'] }),
    );
  });
});

describe('a move without progress for 30 minutes', () => {
  const stalled = (state: MoveState = 'running'): SnapshotBuilder =>
    moving(state, {}, OLD).machine('n', 'ready');
  const withoutAgents = (given: SnapshotBuilder, names: string): SnapshotBuilder =>
    names.split('').reduce((cluster, name) => cluster.seen(name, { lacksAgents: true }), given);

  test.each<[string, SnapshotBuilder, object]>([
    [
      'its new voter has no konnectivity agent',
      withoutAgents(stalled(), 'n'),
      { message: 'the API server of n got no konnectivity agent within 30 minutes', placeWith: 'former' },
    ],
    [
      "its new voter's konnectivity server is being killed",
      withoutAgents(stalled(), 'n').marked('n', { history: { healthyAt: T0, konnectivityKilledAt: ago(1) } }),
      { isTenantCause: true },
    ],
    ["the tenant's agents reach no member", withoutAgents(stalled(), 'abcn'), { isTenantCause: true }],
    [
      'its new machine never answers',
      moving('running', {}, OLD).machine('n', 'maintenance').seen('n', { contact: 'unreachable' }),
      { message: expect.stringContaining('no member was replaced') },
    ],
    [
      'the former provider does not destroy a machine',
      stalled()
        .requested('c', { deprovisionRequestedAt: T0, gateOpenedAt: T0 })
        .seen('c', { contact: 'maintenance' }),
      { message: expect.stringMatching(/^c was not (removed|destroyed)/) },
    ],
  ])('halts if %s', (_, given, change) => {
    expect(changeOf(given)).toMatchObject({ state: 'halted', ...change });
  });

  test.each(['n', 'abcn'])('then removes the voter that it added (without agents: %s)', (names) => {
    expect(stepsOf(withoutAgents(stalled('halted'), names))).toEqual(['RequestDeprovision n']);
  });

  test.each([{ pause: HOLD }, { freeze: HOLD }])('does not count the time of a hold (%j)', (hold) => {
    expect(changeOf(stalled().with(hold))).toMatchObject({ type: 'TimeMove', isHeld: true });
    const resumed = withoutAgents(
      moving('running', {}, { clock: { state: 'stopped' } }).machine('n', 'ready'),
      'n',
    );
    expect(changeOf(resumed)).toMatchObject({ type: 'TimeMove', isHeld: false });
  });
});

test('a move halts when only protected machines are left at the former provider', () => {
  const given = moving('running');
  ['a', 'b'].forEach((name) => given.requested(name, { moveSide: 'target', outdated: false }));
  expect(changeOf(given.requested('c', { outdated: false }))).toMatchObject({
    state: 'halted',
    message: 'c is locked or excluded from replacement',
  });
});

test('a move whose provider has supplied nothing is not done, although nothing is left elsewhere', () => {
  const move = { ...A_MOVE, state: 'waiting', overridesWindow: false } as const;
  const given = aCluster(1)
    .at(NOW)
    .with({ wasReady: true, move, ...RESTORING });
  expect(changeOf(given.request('n', { createdAt: ago(1) }))).toBeUndefined();
});

test('a restore whose provider is offline names the platform as the actor, and the command for operators', () => {
  const restore = { ...RESTORE, at: ago(1) };
  const given = aCluster(1)
    .at(NOW)
    .with({ wasReady: true, managed: true, ...RESTORING, restore });
  const { verdict, stuck } = planCluster(given.request('n', { providerHealth: 'Offline' }).build());
  expect(verdict).toMatchObject({ status: 'restoring', actor: 'platform' });
  expect(stuck.map(({ operatorAction }) => operatorAction).join()).toContain(
    'quorate fleet move demo --tenant',
  );
});

test.each([
  [0, 'Backup', []],
  [2, 'BackupFailing', ['platform']],
])('a move whose backup has failed %i times waits as %s, and needs %j', (failures, cause, actors) => {
  const { explain, neededActions } = planCluster(moving('waiting').with({ backup: { failures } }).build());
  expect(explain.waiting).toMatchObject([{ cause, message: expect.stringContaining('maintenance') }]);
  expect(neededActions.map(({ actor }) => actor)).toEqual(actors);
});
