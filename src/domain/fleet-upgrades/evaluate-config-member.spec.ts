import { memberOf, reportOf, type GivenCluster } from '../../../test/support/a-report';
import type { HeldPeriod } from '../planner/model/verdict';
import { awaitsAgents } from '../planner/status/report/report-config';
import type { Condition } from '../shared/condition';
import { evaluateConfigMember, isConfigParked, whyConfigWaits } from './evaluate-config-member';

const NOW = new Date('2026-06-01T12:00:00Z');
const ago = (minutes: number): string => new Date(NOW.getTime() - minutes * 60_000).toISOString();

/** A cluster that got the config 20 minutes ago, and has had this false condition for the given minutes. */
const lacking = (type: Condition['type'], reason: Condition['reason'], minutes: number): GivenCluster => ({
  talosVersion: '1.13.5',
  kubernetesVersion: '1.36.3',
  state: 'Ready',
  isDeleting: false,
  isObserved: true,
  begunAt: ago(20),
  conditions: [{ type, status: 'False', reason, message: reason, lastTransitionTime: ago(minutes) }],
});

const isFree = (cluster: GivenCluster): boolean => whyConfigWaits(memberOf(cluster, NOW)) === undefined;
const isParked = (cluster: GivenCluster): boolean => isConfigParked(memberOf(cluster, NOW), NOW);

const evaluate = (cluster: GivenCluster): ReturnType<typeof evaluateConfigMember> =>
  evaluateConfigMember({
    state: 'Upgrading',
    message: '',
    cluster: memberOf(cluster, NOW),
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
  [0, { state: 'Upgrading', message: expect.stringContaining('killed for lack of memory') }],
  [9, { state: 'Upgrading' }],
  [10, { state: 'Failed', isTenantFailure: true }],
])(
  'a cluster that has lacked agents for 19 minutes, and whose server was killed %d minutes ago, is %j',
  (minutes, outcome) => {
    const cluster = lacking('KonnectivityReady', 'AgentsDisconnected', 19);
    expect(evaluate({ ...cluster, konnectivityKilledAt: ago(minutes) })).toMatchObject(outcome);
  },
);

describe('a cluster with a webhook on leases that has been degraded since it got the config', () => {
  const { conditions: blocked } = lacking('LeadersElected', 'BlockedByWebhook', 19);
  const degraded = (conditions: readonly Condition[], killedMinutesAgo: number): GivenCluster => {
    const cluster = lacking('Ready', 'MembersUnhealthy', 19);
    return {
      ...cluster,
      state: 'Degraded',
      conditions: [...cluster.conditions, ...conditions],
      konnectivityKilledAt: ago(killedMinutesAgo),
      hasLeaseWebhook: true,
    };
  };

  test.each([
    ['keeps the config while kills block its leases', degraded(blocked, 1), 'Upgrading', undefined],
    ['keeps the config when its leases return after a kill', degraded([], 1), 'Upgrading', undefined],
    [
      "is its tenant's failure if its leases are blocked without a kill",
      degraded(blocked, 10),
      'Failed',
      true,
    ],
    [
      "is the config's failure once that webhook is gone",
      { ...degraded([], 1), hasLeaseWebhook: false },
      'Failed',
      false,
    ],
  ])('%s', (_, cluster, state, isTenantFailure) => {
    const outcome = evaluate(cluster);
    expect([outcome?.state, outcome?.isTenantFailure]).toEqual([state, isTenantFailure]);
  });

  test('can get a corrected config while its leases are blocked', () => {
    expect(isFree(degraded(blocked, 1))).toBe(true);
  });

  test('does not count as long degraded in any rollout until 10 minutes after a kill', () => {
    expect([1, 10].map((minutes) => 'outage' in reportOf(degraded([], minutes), NOW))).toEqual([false, true]);
  });
});

test.each([
  [{ isObserved: false }, 'Upgrading'],
  [{ resumedAt: ago(4) }, 'Upgrading'],
  [{ resumedAt: ago(5) }, 'Failed'],
])(
  'a cluster that became degraded just before an outage of Quorate, with the probes %j, is %s',
  (probes, state) => {
    const cluster = { ...lacking('Ready', 'MembersUnhealthy', 19), state: 'Degraded', ...probes };
    expect(evaluate(cluster)?.state).toBe(state);
  },
);

test('a cluster whose webhook holds its agents is parked with the reason, and can get a later config', () => {
  const cluster = lacking('KonnectivityUpToDate', 'WebhookCanBlock', 19);
  expect(evaluate(cluster)).toEqual({ state: 'Upgrading', message: 'WebhookCanBlock' });
  expect([isParked(cluster), isFree(cluster)]).toEqual([true, true]);
});

test.each(['Applying', 'Waiting', 'OutsideWindow'] as const)(
  "a cluster whose agents' restart is %s can get a later config",
  (reason) => {
    expect(isFree(lacking('KonnectivityUpToDate', reason, 19))).toBe(true);
  },
);

test('a cluster whose agents are restarting keeps its place', () => {
  const cluster = lacking('KonnectivityUpToDate', 'Applying', 19);
  expect([evaluate(cluster)?.state, isParked(cluster)]).toEqual(['Upgrading', false]);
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
    expect(isParked(cluster)).toBe(true);
    expect(isParked({ ...cluster, heldPeriods: [held(119, 0)] })).toBe(false);
  });
});

describe('a cluster that began 20 minutes ago, and whose config waited until 12 minutes ago', () => {
  const configWait = { from: ago(20), until: ago(12) };
  const agentless = (minutes: number) => lacking('KonnectivityReady', 'AgentsDisconnected', minutes);
  const degraded = (minutes: number) => ({
    ...lacking('Ready', 'MembersUnhealthy', minutes),
    state: 'Degraded',
  });

  describe.each([
    ['lost its agents', agentless],
    ['became degraded', degraded],
  ])('and that %s', (_, faulty) => {
    test.each([
      ['during the wait', 'Done', faulty(13)],
      ['in the plan that ended the wait', 'Done', faulty(12)],
      ['after the wait', 'Failed', faulty(11)],
    ])('%s, is %s', (_, state, cluster) => {
      expect(evaluate({ ...cluster, configWait })?.state).toBe(state);
    });
  });
});

test('a config that still waits is not blamed for a fault, and one that never waited is', () => {
  const cluster = { ...lacking('Ready', 'MembersUnhealthy', 11), state: 'Degraded' };
  expect(reportOf({ ...cluster, configWait: { from: ago(20) } }, NOW).config.fault).toBeUndefined();
  expect(reportOf(cluster, NOW).config.fault).toMatchObject({ blame: 'change' });
});

test('a config is not done while no machine answers, although the cluster was unready before it', () => {
  const unready = lacking('Ready', 'MembersUnhealthy', 30);
  const [applying] = lacking('ConfigUpToDate', 'NotSeenYet', 1).conditions;
  const conditions = [...unready.conditions, { ...applying!, status: 'Unknown' } as const];
  expect([evaluate(unready)?.state, evaluate({ ...unready, conditions })?.state]).toEqual([
    'Done',
    'Upgrading',
  ]);
});

test.each([
  [59, false],
  [60, true],
])(
  'an unfinished cluster that began a day ago, and got its config %d minutes ago, is parked: %s',
  (minutes, expected) => {
    const configWait = { from: ago(1440), until: ago(minutes) };
    const cluster = {
      ...lacking('KonnectivityReady', 'AgentsDisconnected', 30),
      begunAt: ago(1440),
      configWait,
    };
    expect(isParked(cluster)).toBe(expected);
  },
);

test.each([
  ['lost an agent after its config', lacking('KonnectivityReady', 'AgentsDisconnected', 1), true],
  ['lost an agent before its config', lacking('KonnectivityReady', 'AgentsDisconnected', 21), false],
  ['is past the limit for its agents', lacking('KonnectivityReady', 'AgentsDisconnected', 10), false],
  ['waits in the queue for its upgrade', lacking('TalosUpToDate', 'Upgrading', 1), false],
])('a cluster that %s needs full reconciles only while the limit runs', (_, cluster, expected) => {
  expect(awaitsAgents(cluster.conditions, memberOf(cluster, NOW).report)).toBe(expected);
});
