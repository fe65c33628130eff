import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { MINUTE_MS } from '../../shared/units';
import type { MoveState } from '../model/move-view';
import { planCluster } from '../plan-cluster';

const NOW = later(60 * MINUTE_MS);
const SECRET = { to: 'rack-two', providerId: 'p2', reason: 'rack one burns', by: 'operator' };
/** It is closed at NOW, a Thursday at 01:00. */
const WINDOW = { days: ['sun'], start: '03:00', durationSeconds: 3600, timeZone: 'UTC', excludedDates: [] };

/** Three healthy members, which are all at the old provider. */
function moving(state: MoveState, { isClosed = false, overridesWindow = false } = {}): SnapshotBuilder {
  const features = { ...A_SPEC.features, backupIntervalSeconds: 3600 };
  const spec = { ...A_SPEC, features, ...(isClosed && { maintenanceWindow: WINDOW }) } as typeof A_SPEC;
  const move = { ...SECRET, at: T0, state, overridesWindow };
  return ['a', 'b', 'c'].reduce(
    (cluster, name) =>
      cluster.machine(name, 'ready').requested(name, { isElsewhere: true, outdated: state === 'running' }),
    aCluster(3).at(NOW).with({ wasReady: true, bootstrappedAt: T0, spec, move }),
  );
}

const network = (address: string) => ({ network: { addresses: [address], dependsOn: [] } });
const withLearner = (given: SnapshotBuilder, minutes: number): SnapshotBuilder =>
  given
    .machine('n', 'waiting', { configAppliedAt: new Date(NOW.getTime() - minutes * MINUTE_MS) })
    .members({ id: 'n', hostname: 'n', isLearner: true });

function stepsOf(given: SnapshotBuilder): string[] {
  return planCluster(given.build()).steps.flatMap((step) => {
    if (step.type === 'AdvanceMove') {
      return [step.state];
    }
    return ['CreateRequests', 'AskForBackup'].includes(step.type)
      ? [step.type]
      : ['RequestDeprovision', 'ApplyConfig'].includes(step.type)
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
    ['halts when the learner has not joined for 10 minutes', withLearner(moving('running'), 10), ['halted']],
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

  test('ends when no machine is left at another provider', () => {
    const given = ['a', 'b', 'c'].reduce(
      (cluster, name) => cluster.machine(name, 'ready'),
      aCluster(3)
        .at(NOW)
        .with({
          wasReady: true,
          bootstrappedAt: T0,
          move: { ...SECRET, at: T0, state: 'running', overridesWindow: false },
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
    withLearner(moving('running'), 10).build(),
  );
  expect(JSON.stringify(steps)).toContain('2380');
  expect(JSON.stringify([explain, conditions, stuck, verdict])).not.toMatch(/rack|2380|site/);
});
