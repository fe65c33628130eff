import type { HeldPeriod } from '../planner/model/verdict';
import type { Condition } from '../shared/condition';
import { evaluateConfigMember, isConfigParked, isFree, mayBlameConfig } from './evaluate-config-member';
import type { MemberCluster } from './fleet-member';

const NOW = new Date('2026-06-01T12:00:00Z');
const ago = (minutes: number): string => new Date(NOW.getTime() - minutes * 60_000).toISOString();

/** A cluster that got the config 20 minutes ago, and has had this false condition for the given minutes. */
const lacking = (type: Condition['type'], reason: Condition['reason'], minutes: number): MemberCluster => ({
  talosVersion: '1.13.5',
  kubernetesVersion: '1.36.3',
  state: 'Ready',
  isDeleting: false,
  isObserved: true,
  begunAt: ago(20),
  conditions: [{ type, status: 'False', reason, message: reason, lastTransitionTime: ago(minutes) }],
});

const evaluate = (cluster: MemberCluster): ReturnType<typeof evaluateConfigMember> =>
  evaluateConfigMember({
    state: 'Upgrading',
    message: '',
    cluster,
    isParked: false,
    isAborted: false,
    isHalted: false,
    startedAt: NOW,
    now: NOW,
  });

test.each([
  [1, { state: 'Upgrading' }],
  [10, { state: 'Failed', isTenantFailure: true }],
  [21, { state: 'Done' }],
])(
  'a cluster that lost a konnectivity agent %d minutes ago, 20 after it got the config, is %j',
  (minutes, outcome) => {
    expect(evaluate(lacking('KonnectivityReady', 'AgentsDisconnected', minutes))).toMatchObject(outcome);
  },
);

test.each([
  [{ latestAt: ago(18), resumedAt: null }, 'Upgrading'],
  [{ latestAt: ago(0), resumedAt: ago(4) }, 'Upgrading'],
  [{ latestAt: ago(0), resumedAt: ago(5) }, 'Failed'],
])(
  'a cluster that became degraded just before an outage of Quorate, with the probes %j, is %s',
  (probes, state) => {
    const cluster = { ...lacking('Ready', 'MembersUnhealthy', 19), state: 'Degraded', probes };
    expect(evaluate(cluster)?.state).toBe(state);
  },
);

test('a cluster whose webhook holds its agents is parked with the reason, and can get a later config', () => {
  const cluster = lacking('KonnectivityUpToDate', 'WebhookCanBlock', 19);
  expect(evaluate(cluster)).toEqual({ state: 'Upgrading', message: 'WebhookCanBlock' });
  expect([isConfigParked(cluster, NOW), isFree(cluster)]).toEqual([true, true]);
});

test.each(['Applying', 'Waiting', 'OutsideWindow'] as const)(
  "a cluster whose agents' restart is %s can get a later config",
  (reason) => {
    expect(isFree(lacking('KonnectivityUpToDate', reason, 19))).toBe(true);
  },
);

test('a cluster whose agents are restarting keeps its place', () => {
  const cluster = lacking('KonnectivityUpToDate', 'Applying', 19);
  expect([evaluate(cluster)?.state, isConfigParked(cluster, NOW)]).toEqual(['Upgrading', false]);
});

describe('after a pause or a freeze that withheld steps', () => {
  const agentless = lacking('KonnectivityReady', 'AgentsDisconnected', 19);
  const degraded = { ...lacking('Ready', 'MembersUnhealthy', 19), state: 'Degraded' };
  const held = (from: number, until?: number): HeldPeriod => ({
    from: ago(from),
    ...(until !== undefined && { until: ago(until) }),
  });

  test.each([
    ['lacks agents', 'still lasts', agentless, [held(18)], 'Upgrading'],
    ['lacks agents', 'ended 8 minutes ago', agentless, [held(18, 8)], 'Upgrading'],
    ['lacks agents', 'ended 9 minutes ago', agentless, [held(18, 9)], 'Failed'],
    ['lacks agents', 'was repeated', agentless, [held(18, 13), held(6, 1)], 'Upgrading'],
    ['lacks agents', 'ended before the loss', agentless, [held(60, 19)], 'Failed'],
    ['is degraded', 'still lasts', degraded, [held(18)], 'Upgrading'],
    ['is degraded', 'ended 3 minutes ago', degraded, [held(18, 3)], 'Upgrading'],
    ['is degraded', 'ended 4 minutes ago', degraded, [held(18, 4)], 'Failed'],
  ])(
    'a cluster that %s is judged without the time of a hold that %s',
    (_, __, cluster, heldPeriods, state) => {
      expect(evaluate({ ...cluster, heldPeriods })?.state).toBe(state);
    },
  );

  test('a cluster that is unready during a hold has not finished', () => {
    const { conditions } = lacking('Ready', 'MembersUnhealthy', 40);
    const cluster = { ...agentless, conditions, begunAt: ago(50) };
    expect(evaluate(cluster)?.state).toBe('Failed');
    expect(evaluate({ ...cluster, heldPeriods: [held(45)] })?.state).toBe('Upgrading');
  });

  test('a cluster keeps its place in the stage, however long the hold was', () => {
    const cluster = { ...lacking('ConfigUpToDate', 'Applying', 120), begunAt: ago(120) };
    expect(isConfigParked(cluster, NOW)).toBe(true);
    expect(isConfigParked({ ...cluster, heldPeriods: [held(119, 0)] }, NOW)).toBe(false);
  });
});

describe('a cluster that began 20 minutes ago, and whose maintenance window opened 12 minutes ago', () => {
  const window = {
    days: ['mon'],
    start: '11:48',
    timeZone: 'UTC',
    durationSeconds: 7200,
    excludedDates: [],
  } as const;
  const agentless = (minutes: number) => lacking('KonnectivityReady', 'AgentsDisconnected', minutes);
  const degraded = (minutes: number) => ({
    ...lacking('Ready', 'MembersUnhealthy', minutes),
    state: 'Degraded',
  });

  const applied = (cluster: MemberCluster, minutes: number): MemberCluster => ({
    ...cluster,
    conditions: [
      ...cluster.conditions.filter(({ type }) => type !== 'ConfigUpToDate'),
      {
        type: 'ConfigUpToDate',
        status: 'True',
        reason: 'AllApplied',
        message: '',
        lastTransitionTime: ago(minutes),
      },
    ],
  });

  describe.each([
    ['lost its agents', agentless],
    ['became degraded', degraded],
  ])('and that %s', (_, faulty) => {
    test.each([
      ['before the opening', 'Done', faulty(13)],
      ['after the opening', 'Failed', faulty(11)],
      ['after a request to start before the opening', 'Failed', { ...faulty(13), requestedAt: ago(14) }],
      ['before the latest request to start', 'Waiting', { ...faulty(14), requestedAt: ago(13) }],
      ['after the opening and before a request to start', 'Failed', { ...faulty(11), requestedAt: ago(1) }],
      ['before the opening of a window that may be new', 'Waiting', { ...faulty(13), hasChanged: true }],
      ['before the opening, when its machines had the config', 'Failed', applied(faulty(13), 14)],
      ['before the opening, and then got the config', 'Done', applied(faulty(14), 13)],
      ['before the opening, with configs unchanged since before it began', 'Done', applied(faulty(13), 21)],
    ])('%s, is %s', (_, state, cluster) => {
      expect(evaluate({ ...cluster, timing: { window } })?.state).toBe(state);
    });
  });

  test.each([
    [15, true],
    [13, false],
  ])(
    'and that became degraded 14 minutes ago, with a request %i minutes ago, blames the config: %s',
    (minutes, expected) => {
      const cluster = { ...degraded(14), timing: { window }, requestedAt: ago(minutes) };
      expect(mayBlameConfig(cluster)).toBe(expected);
    },
  );
});
