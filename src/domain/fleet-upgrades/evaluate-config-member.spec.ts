import type { Condition } from '../shared/condition';
import { evaluateConfigMember, isConfigParked, isFree } from './evaluate-config-member';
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
