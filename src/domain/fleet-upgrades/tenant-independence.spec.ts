/** One tenant's cluster is in trouble, and another tenant's cluster waits for the same rollout. */
import type { GivenCluster } from '../../../test/support/a-report';
import { planRollout, type GivenMember, type GivenRollout } from '../../../test/support/a-rollout';
import type { Condition } from '../shared/condition';
import type { FleetUpgradePlan } from './plan-fleet-upgrade';

const NOW = new Date('2026-06-01T12:00:00Z');
const ago = (minutes: number): Date => new Date(NOW.getTime() - minutes * 60_000);

const lacks = (type: Condition['type'], reason: Condition['reason'], minutes = 1): Condition => ({
  type,
  status: 'False',
  reason,
  message: reason,
  lastTransitionTime: ago(minutes).toISOString(),
});
const READY: GivenCluster = {
  talosVersion: '1.13.5',
  kubernetesVersion: '1.36.3',
  state: 'Ready',
  conditions: [],
  isDeleting: false,
  isObserved: true,
};
const UPGRADING = { state: 'Upgrading', conditions: [lacks('TalosUpToDate', 'Upgrading')] };
const ROLLED_BACK = { conditions: [lacks('TalosUpToDate', 'RolledBack')] };
const degraded = (reason: Condition['reason']): Partial<GivenCluster> => ({
  state: 'Degraded',
  conditions: [lacks('Ready', reason, 6)],
});

const BLOCKED = lacks('LeadersElected', 'BlockedByWebhook');

const OVERLOADED = lacks('APIServerAvailable', 'Overloaded');

const begun = (name: string, cluster: Partial<GivenCluster>, minutes = 10): GivenMember => ({
  clusterId: name,
  name,
  state: 'Upgrading',
  message: cluster.conditions?.[0]?.message ?? '',
  progressedAt: ago(minutes),
  cluster: { ...READY, talosVersion: '1.13.6', begunAt: ago(minutes).toISOString(), ...cluster },
});
const good = (name: string): GivenMember => ({
  clusterId: name,
  name,
  state: 'Waiting',
  message: '',
  cluster: READY,
});

const TERMS = { stages: ['1'], soakMs: 3_600_000, atOnce: 1, stopAfter: 1, forgiven: 0 };
const plan = (members: GivenMember[], more: Partial<GivenRollout> = {}): FleetUpgradePlan =>
  planRollout(
    {
      ...TERMS,
      state: 'Running',
      automatic: true,
      members: [...members, good('good/a'), good('good/b')],
      ...(more.platformConfigId === undefined && { talosVersion: '1.13.6' }),
      ...more,
    },
    NOW,
  );
const GOES_ON = { state: 'Running', begin: ['good/a'] };

describe.each([true, false])(
  'with automatic: %s, the next tenant takes the place of a canary',
  (automatic) => {
    test.each<[string, Partial<GivenCluster>]>([
      ['that is short of control-plane machines', { ...UPGRADING, state: 'Scaling' }],
      ['that its tenant has paused', { ...UPGRADING, held: 'paused by ann' }],
      ['that its tenant has changed since', { ...UPGRADING, hasChanged: true }],
      ['that is being restored', { ...UPGRADING, isRestoring: true }],
      ['whose upgrade its tenant started', { ...UPGRADING, isStartedByTenant: true }],
      ['whose health check fails', { ...UPGRADING, failsHealthCheck: true }],
      ['that waits for a worker which is down', { ...UPGRADING, remainingWorkers: 'blocked' }],
      ['with a blocking disruption budget', { conditions: [lacks('TalosUpToDate', 'DisruptionBudget')] }],
      ['with a locked machine', { conditions: [lacks('TalosUpToDate', 'Locked')] }],
      ['whose clients use a removed API', { conditions: [lacks('KubernetesUpToDate', 'DroppedApisInUse')] }],
      ["that rolled back on its tenant's worker", { ...ROLLED_BACK, failedOn: ['tenant'] }],
      ['that is self-hosted and rolled back', { ...ROLLED_BACK, isSelfHosted: true }],
      ['that is self-hosted and degraded', { ...degraded('QuorumLost'), isSelfHosted: true }],
      ['whose tenant has filled etcd', degraded('NoSpace')],
      ['whose tenant has overloaded it', degraded('Overloaded')],
      [
        'whose API server ran out of memory when it restarted',
        { conditions: [lacks('TalosUpToDate', 'UpgradeTimedOut'), OVERLOADED], failedOn: ['managed'] },
      ],
      [
        'that rolled back while a webhook blocks its leases',
        { conditions: [...ROLLED_BACK.conditions, BLOCKED] },
      ],
      [
        'that rolled back while kills of konnectivity cut off its webhook',
        {
          conditions: ROLLED_BACK.conditions,
          hasLeaseWebhook: true,
          konnectivityKilledAt: ago(1).toISOString(),
        },
      ],
      ["that rolled back after its tenant's change", { ...ROLLED_BACK, hasChanged: true }],
      [
        'that rolled back with a full etcd',
        { conditions: [...ROLLED_BACK.conditions, lacks('Ready', 'NoSpace')] },
      ],
      ["that is degraded after its tenant's change", { ...degraded('NotAvailable'), hasChanged: true }],
    ])('%s', (_, cluster) => {
      expect(plan([begun('bad/a', cluster)], { automatic })).toMatchObject(GOES_ON);
    });

    test.each<[string, Partial<GivenCluster>]>([
      ['that is self-hosted', { isSelfHosted: true }],
      [
        'whose webhook on leases is cut off by kills',
        { hasLeaseWebhook: true, konnectivityKilledAt: ago(1).toISOString() },
      ],
      ['with only workers left', { remainingWorkers: 'upgrading' }],
    ])('%s, once it has made no progress for 30 minutes', (_, cluster) => {
      const after = (minutes: number): FleetUpgradePlan =>
        plan([begun('bad/a', { ...UPGRADING, ...cluster }, minutes)], { automatic });
      expect([after(29), after(30)]).toMatchObject([{ begin: [] }, { ...GOES_ON, isStalled: false }]);
    });
  },
);

test('a cluster that has the versions and is Scaling is Done', () => {
  expect(plan([begun('bad/a', { state: 'Scaling' })]).changes).toMatchObject([{ state: 'Done' }]);
});

test('a cluster that has the versions and never becomes Ready makes room after 6 hours', () => {
  expect(plan([begun('bad/a', { state: 'Updating' }, 360)])).toMatchObject(GOES_ON);
});

test('an aborted fleet upgrade ends although a cluster waits for its tenant', () => {
  const paused = begun('bad/a', { ...UPGRADING, held: 'paused by ann' });
  expect(plan([paused], { state: 'Aborted', automatic: false }).isOver).toBe(true);
});

test.each([
  [59, 'good/a'],
  [60, 'busy/a'],
])('with a config change that began %d minutes ago in the first cluster, %s goes first', (minutes, first) => {
  const cluster = { ...READY, conditions: [lacks('ConfigUpToDate', 'Applying', minutes)] };
  expect(plan([{ ...good('busy/a'), cluster }]).begin).toEqual([first]);
});

describe('failures', () => {
  const own = (name: string): GivenMember => begun(name, { ...ROLLED_BACK, isSelfHosted: true });

  test.each<[string, GivenMember[], Partial<GivenRollout>, string]>([
    [
      'on a managed machine',
      [begun('a/a', { ...ROLLED_BACK, failedOn: ['managed', 'tenant'] })],
      {},
      'Halted',
    ],
    [
      "on one tenant's offered worker",
      [begun('a/a', { ...ROLLED_BACK, failedOn: ['offered'] })],
      {},
      'Running',
    ],
    [
      "on two tenants' offered workers",
      ['a/a', 'b/a'].map((name) => begun(name, { ...ROLLED_BACK, failedOn: ['offered'] })),
      {},
      'Halted',
    ],
    ["on one tenant's machines in two clusters", [own('a/a'), own('a/b')], {}, 'Running'],
    ["on two tenants' machines", [own('a/a'), own('b/a')], {}, 'Halted'],
    ["on two tenants' machines, after a resume", [own('a/a'), own('b/a')], { forgivenTenants: 2 }, 'Running'],
  ])('a rollback %s leaves the fleet upgrade in the expected state', (_, members, more, state) => {
    expect(plan(members, more).state).toBe(state);
  });

  test("a failure on a tenant's machines does not end the first stage", () => {
    const failed = { ...own('bad/a'), state: 'Failed', isTenantFailure: true, endedAt: ago(120) } as const;
    expect(plan([failed], { atOnce: 9 })).toMatchObject(GOES_ON);
  });
});

describe('a managed canary without progress', () => {
  test('is reported by name after 30 minutes, and keeps its place', () => {
    expect([29, 30].map((minutes) => plan([begun('slow/a', UPGRADING, minutes)]))).toMatchObject([
      { isStalled: false },
      {
        isStalled: true,
        begin: [],
        message: expect.stringContaining('slow/a has made no progress since 2026-06-01T11:30:00Z: Upgrading'),
      },
    ]);
  });

  test.each<[string, Partial<GivenRollout>]>([
    ['during a freeze', { isFrozen: true }],
    ['while the fleet upgrade is paused', { state: 'Paused' }],
  ])('is not reported %s', (_, more) => {
    expect(plan([begun('slow/a', UPGRADING, 60)], more).isStalled).toBe(false);
  });
});

describe('the rollout of a platform config', () => {
  const config = { platformConfigId: 'new' };
  const rolledBack = { conditions: [lacks('ConfigUpToDate', 'ConfigRolledBack')] };

  test.each<[string, Partial<GivenCluster>]>([
    ["whose worker rolled back its tenant's config", { ...rolledBack, failedOn: ['offered'] }],
    ['whose tenant has filled etcd', degraded('NoSpace')],
    [
      'that rolled back while a webhook blocks its leases',
      { conditions: [...rolledBack.conditions, BLOCKED], failedOn: ['managed'] },
    ],
    ['with a blocking disruption budget', { conditions: [lacks('ConfigUpToDate', 'DisruptionBudget')] }],
    [
      'that rolled back while it is overloaded',
      { conditions: [...rolledBack.conditions, OVERLOADED], failedOn: ['managed'] },
    ],
    ['that rotates its CAs', { conditions: [lacks('ConfigUpToDate', 'Applying')], isRotating: true }],
  ])('goes on to the next tenant past a canary %s', (_, cluster) => {
    expect(plan([begun('bad/a', cluster)], config)).toMatchObject(GOES_ON);
  });

  test('halts at a rollback on a managed machine', () => {
    expect(plan([begun('a/a', { ...rolledBack, failedOn: ['managed'] })], config).state).toBe('Halted');
  });

  test("halts when it has overloaded two tenants' clusters", () => {
    const members = ['a/a', 'b/a'].map((name) => begun(name, degraded('Overloaded')));
    expect(plan(members.slice(1), config).state).toBe('Running');
    expect(plan(members, config).state).toBe('Halted');
  });

  test('names a canary that has made no progress for 30 minutes', () => {
    const slow = begun('slow/a', { conditions: [lacks('ConfigUpToDate', 'Applying')] }, 30);
    expect(plan([slow], config)).toMatchObject({
      isStalled: true,
      message: expect.stringContaining('slow/a'),
    });
  });
});

test.each([
  [true, ['half/a']],
  [false, ['good/a']],
])(
  'with overridesWindow: %s, a half-upgraded cluster outside its window leads to %j',
  (overridesWindow, begin) => {
    const half = begun('half/a', { conditions: [lacks('TalosUpToDate', 'OutsideWindow')] });
    const member = { ...half, state: 'Waiting', message: '' } as const;
    expect(plan([member], { automatic: false, overridesWindow }).begin).toEqual(begin);
  },
);

test.each([
  [['a', 'b'], ['good/a']],
  [['a', 'b', 'c'], []],
])('with kills of konnectivity at the tenants %j, a config goes on to %j', (tenants, next) => {
  const killed = {
    conditions: [lacks('KonnectivityReady', 'NotAvailable', 80)],
    konnectivityKilledAt: ago(1).toISOString(),
  };
  const members = tenants.map((tenant) => begun(`${tenant}/shop`, killed, 90));
  expect(plan(members, { platformConfigId: 'config' })).toMatchObject({ state: 'Running', begin: next });
});

test('a finished cluster whose repair its tenant has paused halts no rollout', () => {
  const paused = { ...degraded('MembersUnhealthy'), heldPeriods: [{ from: ago(5).toISOString() }] };
  const finished = (cluster: Partial<GivenCluster>): string =>
    plan([{ ...begun('bad/a', cluster), state: 'Done', endedAt: ago(8) }]).state;
  expect([finished(degraded('MembersUnhealthy')), finished(paused)]).toEqual(['Halted', 'Running']);
});
