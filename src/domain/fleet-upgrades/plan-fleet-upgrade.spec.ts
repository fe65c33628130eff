import type { GivenCluster } from '../../../test/support/a-report';
import { planRollout, type GivenMember, type GivenRollout } from '../../../test/support/a-rollout';
import type { Condition } from '../shared/condition';
import type { MemberState } from './fleet-member';
import { isBehind, type FleetUpgradeState } from './plan-fleet-upgrade';

const NOW = new Date('2026-06-01T12:00:00Z');
const ago = (ms: number): Date => new Date(NOW.getTime() - ms);
const HOUR = 3_600_000;
const DEGRADED_LIMIT_MS = 5 * 60_000;

const condition = (type: Condition['type'], reason: Condition['reason'], since = ago(HOUR)): Condition => ({
  type,
  status: reason === 'Healthy' ? 'True' : 'False',
  reason,
  message: `${reason} in words`,
  lastTransitionTime: since.toISOString(),
});
const old: GivenCluster = {
  talosVersion: '1.13.5',
  kubernetesVersion: '1.36.3',
  state: 'Ready',
  isDeleting: false,
  isObserved: true,
  conditions: [condition('Ready', 'Healthy'), condition('TalosUpToDate', 'Healthy')],
};
const asked: GivenCluster = { ...old, talosVersion: '1.13.6' };
const lacking = (reason: Condition['reason']): GivenCluster => ({
  ...asked,
  state: 'Upgrading',
  conditions: [condition('Ready', 'Healthy'), condition('TalosUpToDate', reason)],
});
const degraded = (forMs: number): GivenCluster => ({
  ...asked,
  state: 'Degraded',
  conditions: [condition('Ready', 'QuorumLost', ago(forMs))],
});

const member = (name: string, state: MemberState, more: Partial<GivenMember> = {}): GivenMember => ({
  clusterId: name,
  name: `acme/${name}`,
  state,
  message: '',
  cluster: state === 'Waiting' ? old : asked,
  ...more,
});
const waiting = (count: number): GivenMember[] =>
  Array.from({ length: count }, (_, index) => member(`w${index}`, 'Waiting'));
const done = (name: string, endedMs = HOUR): GivenMember => member(name, 'Done', { endedAt: ago(endedMs) });
const run = (members: readonly GivenMember[], over: Partial<GivenRollout> = {}): GivenRollout => ({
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

describe('choosing the next clusters', () => {
  test.each<{ name: string; given: GivenRollout; begin: string[] }>([
    { name: 'starts with one canary cluster', given: run(waiting(8)), begin: ['w0'] },
    {
      name: 'starts no other while the canary upgrades',
      given: run([member('a', 'Upgrading', { cluster: lacking('Upgrading') }), ...waiting(7)]),
      begin: [],
    },
    {
      name: "starts no other during the canary's soak time",
      given: run([done('a', HOUR - 1), ...waiting(7)]),
      begin: [],
    },
    {
      name: 'starts the second stage up to the concurrency limit',
      given: run([done('a'), ...waiting(7)]),
      begin: ['w0', 'w1', 'w2'],
    },
    {
      name: 'starts no more clusters than the stage contains',
      given: run([done('a'), done('b'), ...waiting(6)], { atOnce: 9 }),
      begin: ['w0', 'w1'],
    },
    {
      name: 'starts the rest after the soak time of the second stage',
      given: run([done('a'), done('b'), done('c'), done('d'), ...waiting(4)], { atOnce: 9 }),
      begin: ['w0', 'w1', 'w2', 'w3'],
    },
    {
      name: 'starts a new canary if the first was skipped',
      given: run([member('a', 'Skipped', { endedAt: ago(HOUR) }), ...waiting(3)]),
      begin: ['w0'],
    },
    {
      name: 'passes over clusters that are paused or not ready',
      given: run([
        member('a', 'Waiting', { cluster: { ...old, held: 'paused by ann' } }),
        member('b', 'Waiting', { cluster: { ...old, state: 'Scaling' } }),
        ...waiting(2),
      ]),
      begin: ['w0'],
    },
    ...(['Paused', 'Halted', 'Aborted'] as const).map((state) => ({
      name: `starts none while the fleet upgrade is ${state}`,
      given: run(waiting(2), { state }),
      begin: [],
    })),
  ])('$name', ({ given, begin }) => {
    expect(planRollout(given, NOW).begin).toEqual(begin);
  });
});

describe('the state of a cluster', () => {
  test.each<{ name: string; before: MemberState; cluster?: GivenCluster; after: MemberState }>([
    { name: 'it runs the target version', before: 'Upgrading', cluster: asked, after: 'Done' },
    {
      name: 'it was not reconciled since the request',
      before: 'Upgrading',
      cluster: { ...asked, isObserved: false },
      after: 'Upgrading',
    },
    {
      name: 'its upgrade is in progress',
      before: 'Upgrading',
      cluster: lacking('Upgrading'),
      after: 'Upgrading',
    },
    { name: 'a machine rolled back', before: 'Upgrading', cluster: lacking('RolledBack'), after: 'Failed' },
    {
      name: 'its tenant aborted the upgrade',
      before: 'Upgrading',
      cluster: lacking('Aborted'),
      after: 'Skipped',
    },
    { name: 'its tenant wants another version', before: 'Upgrading', cluster: old, after: 'Skipped' },
    {
      name: 'it is degraded for less than the limit',
      before: 'Done',
      cluster: degraded(DEGRADED_LIMIT_MS - 1),
      after: 'Done',
    },
    {
      name: 'it stays degraded up to the limit',
      before: 'Done',
      cluster: degraded(DEGRADED_LIMIT_MS),
      after: 'Failed',
    },
    {
      name: 'it was upgraded before the request was recorded',
      before: 'Waiting',
      cluster: asked,
      after: 'Done',
    },
    { name: 'the cluster was deleted', before: 'Waiting', after: 'Skipped' },
    { name: 'it was deleted after its upgrade', before: 'Done', after: 'Done' },
  ])('$name: $before becomes $after', ({ before, cluster, after }) => {
    const { cluster: _, ...gone } = member('a', before);
    const given = run([cluster === undefined ? gone : { ...gone, cluster }, ...waiting(1)]);
    const { changes } = planRollout(given, NOW);
    const change = changes.find(({ clusterId }) => clusterId === 'a');
    expect(change?.state ?? before).toBe(after);
  });

  test('a cluster degraded before its tenant upgraded it is not a failure', () => {
    const ill = { ...old, state: 'Degraded', conditions: [condition('Ready', 'QuorumLost')] };
    const before = member('a', 'Waiting', { cluster: ill });
    const [told] = planRollout(run([before, ...waiting(1)]), NOW).changes;
    const then = { ...before, ...told, cluster: { ...ill, talosVersion: '1.13.6' } };
    const { state, changes } = planRollout(run([then, ...waiting(1)]), NOW);
    expect([state, changes]).toMatchObject(['Running', [{ clusterId: 'a', state: 'Skipped' }]]);
  });

  test('an abort leaves waiting clusters unchanged', () => {
    const given = run([...waiting(1), member('a', 'Upgrading', { cluster: lacking('Upgrading') })], {
      state: 'Aborted',
    });
    const { changes, isOver } = planRollout(given, NOW);
    expect([changes.map(({ clusterId, state }) => [clusterId, state]), isOver]).toEqual([
      [
        ['w0', 'Skipped'],
        ['a', 'Upgrading'],
      ],
      false,
    ]);
  });
});

describe('the state of the fleet upgrade', () => {
  const failed = member('f', 'Failed', { message: 'it went back', endedAt: ago(HOUR) });
  test.each<{
    name: string;
    given: GivenRollout;
    state: FleetUpgradeState;
    isOver: boolean;
    says: string;
  }>([
    {
      name: 'is Halted by a failed cluster, which the message names',
      given: run([failed, ...waiting(3)]),
      state: 'Halted',
      isOver: false,
      says: '0 of 4 clusters upgraded; acme/f: it went back',
    },
    {
      name: 'stays Halted until it is resumed',
      given: run([failed, ...waiting(3)], { state: 'Halted' }),
      state: 'Halted',
      isOver: false,
      says: '0 of 4 clusters upgraded; acme/f: it went back',
    },
    {
      name: 'names the newest failure, including a cluster that degraded after its upgrade',
      given: run(
        [member('a', 'Done', { cluster: degraded(DEGRADED_LIMIT_MS), endedAt: ago(2 * HOUR) }), failed],
        {
          forgiven: 1,
        },
      ),
      state: 'Halted',
      isOver: false,
      says: '0 of 2 clusters upgraded; acme/a: unhealthy since the upgrade: QuorumLost in words',
    },
    {
      name: 'is Halted by a failure even when no cluster is left',
      given: run([failed, done('a')]),
      state: 'Halted',
      isOver: false,
      says: '1 of 2 clusters upgraded; acme/f: it went back',
    },
    {
      name: 'keeps running after an acknowledged failure',
      given: run([failed, ...waiting(3)], { forgiven: 1 }),
      state: 'Running',
      isOver: false,
      says: 'stage 2 of 3: 0 of 4 clusters upgraded',
    },
    {
      name: 'reports when the next stage starts',
      given: run([done('a', 0), ...waiting(3)]),
      state: 'Running',
      isOver: false,
      says: 'stage 1 of 3: 1 of 4 clusters upgraded; the next stage starts at 2026-06-01T13:00:00Z',
    },
    {
      name: 'is Succeeded when the last cluster is done',
      given: run([done('a'), done('b', 0)]),
      state: 'Succeeded',
      isOver: true,
      says: '2 of 2 clusters upgraded',
    },
    {
      name: 'counts an acknowledged failure when it ends',
      given: run([failed, done('b', 0)], { forgiven: 1 }),
      state: 'Succeeded',
      isOver: true,
      says: '1 of 2 clusters upgraded, 1 failed',
    },
  ])('$name', ({ given, state, isOver, says }) => {
    expect(planRollout(given, NOW)).toMatchObject({ state, isOver, message: says });
  });
});

test.each([
  [{ talosVersion: '1.13.6' }, true],
  [{ talosVersion: '1.14.0', kubernetesVersion: '1.36.3' }, true],
  [{ talosVersion: '1.15.0' }, false],
  [{ talosVersion: '1.13.5' }, false],
  [{ talosVersion: '1.13.6', kubernetesVersion: '1.36.2' }, false],
])('the target %j applies to a cluster with 1.13.5 and 1.36.3: %s', (versions, expected) => {
  expect(isBehind(versions, { talosVersion: '1.13.5', kubernetesVersion: '1.36.3' })).toBe(expected);
});

describe('maintenance windows and automatic upgrades', () => {
  const window = {
    days: ['sat'],
    start: '02:00',
    timeZone: 'UTC',
    durationSeconds: 3600,
    excludedDates: [],
  } as const;
  const TOMORROW = ago(-24 * HOUR).toISOString();
  const planOf = (members: GivenMember[], more: Partial<GivenRollout> = {}): ReturnType<typeof planRollout> =>
    planRollout(
      {
        talosVersion: '1.13.6',
        stages: ['1'],
        soakMs: 0,
        atOnce: 1,
        stopAfter: 1,
        state: 'Running',
        forgiven: 0,
        members,
        ...more,
      },
      NOW,
    );
  const automatic = { automatic: true };

  test.each<[string, GivenCluster['timing'], Partial<GivenRollout>, string]>([
    ['a closed window lets the next cluster go first', { window }, {}, 'b'],
    ['an override ignores a closed window', { window }, { overridesWindow: true }, 'a'],
    ['a postponement holds an automatic upgrade', { postponedUntil: TOMORROW }, automatic, 'b'],
    ["a postponement does not hold an operator's upgrade", { postponedUntil: TOMORROW }, {}, 'a'],
    ['a cluster without a window gets its notice', { noticeUntil: TOMORROW }, automatic, 'b'],
    [
      'an open window needs no notice',
      { noticeUntil: TOMORROW, window: { ...window, days: ['mon'], start: '12:00' } },
      automatic,
      'a',
    ],
  ])('%s', (_, timing = {}, more, first) => {
    expect(
      planOf([member('a', 'Waiting', { cluster: { ...old, timing } }), member('b', 'Waiting')], more).begin,
    ).toEqual([first]);
  });

  const stalled = { ...asked, conditions: [condition('TalosUpToDate', 'Upgrading', ago(7 * HOUR))] };

  test.each<[string, GivenCluster, Partial<GivenRollout>, string[]]>([
    ['whose window has closed makes room', lacking('OutsideWindow'), {}, ['b']],
    ['with a locked machine makes room in an automatic upgrade', lacking('Locked'), automatic, ['b']],
    ['that has stalled for hours makes room in an automatic upgrade', stalled, automatic, ['b']],
    ["that has stalled holds an operator's upgrade", stalled, {}, []],
    ['that is still upgrading holds an automatic upgrade', lacking('Upgrading'), automatic, []],
  ])('a canary %s', (_, cluster, more, begin) => {
    expect(planOf([member('a', 'Upgrading', { cluster }), member('b', 'Waiting')], more).begin).toEqual(
      begin,
    );
  });

  test('a cluster whose earlier upgrade halted is not given an automatic one', () => {
    const cluster = { ...old, conditions: [condition('KubernetesUpToDate', 'ComponentTimedOut')] };
    expect(planOf([member('a', 'Waiting', { cluster })], automatic)).toMatchObject({
      state: 'Running',
      begin: [],
    });
  });

  test.each([
    [2, 'Halted'],
    [25, 'Running'],
  ])('a cluster that degrades %d hours after an automatic upgrade leaves it %s', (hours, state) => {
    const done = member('a', 'Done', { cluster: degraded(HOUR), endedAt: ago(hours * HOUR) });
    expect(planOf([done, member('b', 'Waiting')], automatic).state).toBe(state);
  });
});

describe('the rollout of a lost site', () => {
  const down: GivenCluster = { ...old, state: 'Degraded', newestBackupId: 'b1' };
  const move = {
    providerId: 'p',
    to: 'new',
    by: 'ann',
    reason: 'fire',
    at: '',
    overridesWindow: true,
    state: 'done',
  } as const;
  const plan = (cluster: GivenCluster, ageMs: number, over: Partial<GivenRollout> = {}) =>
    planRollout(
      run([member('a', 'Waiting', { cluster, message: 'it may serve' })], {
        drain: { from: 'old', to: 'new', isLost: true },
        stages: [],
        startedAt: ago(ageMs),
        ...over,
      }),
      NOW,
    );

  test('tries a refused restore again, unless the installation is frozen', () => {
    expect([plan(down, 60_000).begin, plan(down, 60_000, { isFrozen: true }).begin]).toEqual([['a'], []]);
  });

  test.each<[string, GivenCluster, number, MemberState, string]>([
    ['is still refused after 15 minutes', down, HOUR / 4, 'Skipped', 'not restored: it may serve'],
    ['has no backup', old, 0, 'Skipped', 'not restored: the cluster has no verified backup'],
    [
      'is being restored at the new site',
      { ...down, move, isRestoring: true },
      HOUR,
      'Upgrading',
      'restoring',
    ],
    [
      'has moved to the new site',
      { ...down, move, providers: ['new'] },
      HOUR,
      'Done',
      'no restore was needed: it left the provider with all its data',
    ],
  ])('starts nothing for a cluster that %s', (_title, cluster, ageMs, state, message) => {
    expect(plan(cluster, ageMs)).toMatchObject({ begin: [], changes: [{ state, message }] });
  });
});
