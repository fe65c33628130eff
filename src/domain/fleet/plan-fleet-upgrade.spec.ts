import type { Condition } from '../shared/condition';
import {
  isBehind,
  planFleetUpgrade,
  DEGRADED_LIMIT_MS,
  type FleetMember,
  type FleetUpgradeState,
  type FleetUpgradeView,
  type MemberCluster,
  type MemberState,
} from './plan-fleet-upgrade';

const NOW = new Date('2026-06-01T12:00:00Z');
const ago = (ms: number): Date => new Date(NOW.getTime() - ms);
const HOUR = 3_600_000;

const condition = (type: Condition['type'], reason: Condition['reason'], since = ago(HOUR)): Condition => ({
  type,
  status: reason === 'Healthy' ? 'True' : 'False',
  reason,
  message: `${reason} in words`,
  lastTransitionTime: since.toISOString(),
});
const old: MemberCluster = {
  talosVersion: '1.13.5',
  kubernetesVersion: '1.36.3',
  state: 'Ready',
  isDeleting: false,
  isObserved: true,
  conditions: [condition('Ready', 'Healthy'), condition('TalosUpToDate', 'Healthy')],
};
const asked: MemberCluster = { ...old, talosVersion: '1.13.6' };
const lacking = (reason: Condition['reason']): MemberCluster => ({
  ...asked,
  state: 'Upgrading',
  conditions: [condition('Ready', 'Healthy'), condition('TalosUpToDate', reason)],
});
const degraded = (forMs: number): MemberCluster => ({
  ...asked,
  state: 'Degraded',
  conditions: [condition('Ready', 'QuorumLost', ago(forMs))],
});

const member = (name: string, state: MemberState, more: Partial<FleetMember> = {}): FleetMember => ({
  clusterId: name,
  name: `acme/${name}`,
  state,
  message: '',
  cluster: state === 'Waiting' ? old : asked,
  ...more,
});
const waiting = (count: number): FleetMember[] =>
  Array.from({ length: count }, (_, index) => member(`w${index}`, 'Waiting'));
const done = (name: string, endedMs = HOUR): FleetMember => member(name, 'Done', { endedAt: ago(endedMs) });
const run = (members: readonly FleetMember[], over: Partial<FleetUpgradeView> = {}): FleetUpgradeView => ({
  talosVersion: '1.13.6',
  stages: ['1', '50%'],
  soakMs: HOUR,
  atOnce: 3,
  stopAfter: 1,
  state: 'Running',
  forgiven: 0,
  members,
  ...over,
});

describe('who begins', () => {
  test.each<{ name: string; given: FleetUpgradeView; begin: string[] }>([
    { name: 'one cluster is the test of all others', given: run(waiting(8)), begin: ['w0'] },
    {
      name: 'nobody else while it is upgraded',
      given: run([member('a', 'Upgrading', { cluster: lacking('Upgrading') }), ...waiting(7)]),
      begin: [],
    },
    {
      name: 'nor until it has stayed well for a while',
      given: run([done('a', HOUR - 1), ...waiting(7)]),
      begin: [],
    },
    {
      name: 'then half of them, so many at once',
      given: run([done('a'), ...waiting(7)]),
      begin: ['w0', 'w1', 'w2'],
    },
    {
      name: 'no more than the stage has',
      given: run([done('a'), done('b'), ...waiting(6)], { atOnce: 9 }),
      begin: ['w0', 'w1'],
    },
    {
      name: 'and the rest when these have stayed well too',
      given: run([done('a'), done('b'), done('c'), done('d'), ...waiting(4)], { atOnce: 9 }),
      begin: ['w0', 'w1', 'w2', 'w3'],
    },
    {
      name: 'a skipped one was the test of nothing',
      given: run([member('a', 'Skipped', { endedAt: ago(HOUR) }), ...waiting(3)]),
      begin: ['w0'],
    },
    {
      name: 'whoever is held, or not ready, lets others go first',
      given: run([
        member('a', 'Waiting', { cluster: { ...old, held: 'paused by ann' } }),
        member('b', 'Waiting', { cluster: { ...old, state: 'Scaling' } }),
        ...waiting(2),
      ]),
      begin: ['w0'],
    },
    ...(['Paused', 'Halted', 'Aborted'] as const).map((state) => ({
      name: `nobody while it is ${state}`,
      given: run(waiting(2), { state }),
      begin: [],
    })),
  ])('$name', ({ given, begin }) => {
    expect(planFleetUpgrade(given, NOW).begin).toEqual(begin);
  });
});

describe('how a cluster comes out', () => {
  test.each<{ name: string; before: MemberState; cluster?: MemberCluster; after: MemberState }>([
    { name: 'it has what was asked for', before: 'Upgrading', cluster: asked, after: 'Done' },
    {
      name: 'nobody has looked at it since it was asked',
      before: 'Upgrading',
      cluster: { ...asked, isObserved: false },
      after: 'Upgrading',
    },
    { name: 'it is on its way', before: 'Upgrading', cluster: lacking('Upgrading'), after: 'Upgrading' },
    { name: 'a machine went back', before: 'Upgrading', cluster: lacking('RolledBack'), after: 'Failed' },
    { name: 'its tenant called it off', before: 'Upgrading', cluster: lacking('Aborted'), after: 'Skipped' },
    { name: 'its tenant wants another version', before: 'Upgrading', cluster: old, after: 'Skipped' },
    {
      name: 'a reboot is no illness',
      before: 'Done',
      cluster: degraded(DEGRADED_LIMIT_MS - 1),
      after: 'Done',
    },
    { name: 'it is ill since', before: 'Done', cluster: degraded(DEGRADED_LIMIT_MS), after: 'Failed' },
    { name: 'it was asked, and the process died', before: 'Waiting', cluster: asked, after: 'Done' },
    { name: 'the cluster was deleted', before: 'Waiting', after: 'Skipped' },
    { name: 'it was deleted later', before: 'Done', after: 'Done' },
  ])('$name: $before, then $after', ({ before, cluster, after }) => {
    const { cluster: _, ...gone } = member('a', before);
    const given = run([cluster === undefined ? gone : { ...gone, cluster }, ...waiting(1)]);
    const { changes } = planFleetUpgrade(given, NOW);
    const change = changes.find(({ clusterId }) => clusterId === 'a');
    expect(change?.state ?? before).toBe(after);
  });

  test('a cluster degraded before its tenant upgraded it is not a failure', () => {
    const ill = { ...old, state: 'Degraded', conditions: [condition('Ready', 'QuorumLost')] };
    const before = member('a', 'Waiting', { cluster: ill });
    const [told] = planFleetUpgrade(run([before, ...waiting(1)]), NOW).changes;
    const then = { ...before, ...told, cluster: { ...ill, talosVersion: '1.13.6' } };
    const { state, changes } = planFleetUpgrade(run([then, ...waiting(1)]), NOW);
    expect([state, changes]).toMatchObject(['Running', [{ clusterId: 'a', state: 'Skipped' }]]);
  });

  test('an abort leaves waiting clusters unchanged', () => {
    const given = run([...waiting(1), member('a', 'Upgrading', { cluster: lacking('Upgrading') })], {
      state: 'Aborted',
    });
    const { changes, isOver } = planFleetUpgrade(given, NOW);
    expect([changes.map(({ clusterId, state }) => [clusterId, state]), isOver]).toEqual([
      [
        ['w0', 'Skipped'],
        ['a', 'Upgrading'],
      ],
      false,
    ]);
  });
});

describe('how the run comes out', () => {
  const failed = member('f', 'Failed', { message: 'it went back', endedAt: ago(HOUR) });
  test.each<{
    name: string;
    given: FleetUpgradeView;
    state: FleetUpgradeState;
    isOver: boolean;
    says: string;
  }>([
    {
      name: 'a failure halts it, and is named',
      given: run([failed, ...waiting(3)]),
      ...{ state: 'Halted', isOver: false, says: '0 of 4 clusters upgraded; acme/f: it went back' },
    },
    {
      name: 'and stays so until somebody lets it go on',
      given: run([failed, ...waiting(3)], { state: 'Halted' }),
      ...{ state: 'Halted', isOver: false, says: '0 of 4 clusters upgraded; acme/f: it went back' },
    },
    {
      name: 'of several the newest is, also when it had been well at first',
      given: run(
        [member('a', 'Done', { cluster: degraded(DEGRADED_LIMIT_MS), endedAt: ago(2 * HOUR) }), failed],
        {
          forgiven: 1,
        },
      ),
      ...{
        state: 'Halted',
        isOver: false,
        says: '0 of 2 clusters upgraded; acme/a: unhealthy since the upgrade: QuorumLost in words',
      },
    },
    {
      name: 'also the last one',
      given: run([failed, done('a')]),
      ...{ state: 'Halted', isOver: false, says: '1 of 2 clusters upgraded; acme/f: it went back' },
    },
    {
      name: 'one that was forgiven does not',
      given: run([failed, ...waiting(3)], { forgiven: 1 }),
      ...{ state: 'Running', isOver: false, says: 'stage 2 of 3: 0 of 4 clusters upgraded' },
    },
    {
      name: 'it says when the next ones begin',
      given: run([done('a', 0), ...waiting(3)]),
      ...{
        state: 'Running',
        isOver: false,
        says: 'stage 1 of 3: 1 of 4 clusters upgraded; the next stage starts at 2026-06-01T13:00:00Z',
      },
    },
    {
      name: 'it is over with its last cluster',
      given: run([done('a'), done('b', 0)]),
      ...{ state: 'Succeeded', isOver: true, says: '2 of 2 clusters upgraded' },
    },
  ])('$name', ({ given, state, isOver, says }) => {
    expect(planFleetUpgrade(given, NOW)).toMatchObject({ state, isOver, message: says });
  });
});

test.each([
  [{ talosVersion: '1.13.6' }, true],
  [{ talosVersion: '1.14.0', kubernetesVersion: '1.36.3' }, true],
  [{ talosVersion: '1.15.0' }, false],
  [{ talosVersion: '1.13.5' }, false],
  [{ talosVersion: '1.13.6', kubernetesVersion: '1.36.2' }, false],
])('%j is for a cluster with 1.13.5 and 1.36.3: %s', (versions, expected) => {
  expect(isBehind(versions, { talosVersion: '1.13.5', kubernetesVersion: '1.36.3' })).toBe(expected);
});
