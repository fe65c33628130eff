import { aCluster, later, T0 } from '../../../../test/support/a-cluster';
import type { MachineFacts } from '../../machines/machine-facts';
import { remember, type Known } from '../../machines/machine-history';
import type { ClusterView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';

const POLICY = 'validatingwebhookconfiguration/policy';
const EXPIRED = { expiredLeases: ['kube-scheduler'] };
const AGENTLESS = { lacksAgents: true, konnectivityAgents: 1 } as const;
const blocking = (...blocks: ('leases' | 'drains' | 'system pods' | 'its own pods')[]) => ({
  blockingWebhooks: [{ configuration: POLICY, blocks }],
});

/** Plans a cluster whose API server reported each of `probes`, a minute apart. */
function planAfter(probes: readonly Partial<MachineFacts>[], values: Partial<ClusterView> = {}) {
  const given = aCluster(1)
    .with({ wasReady: true, bootstrappedAt: T0, konnectivity: true, ...values })
    .machine('a', 'ready')
    .set({ id: 'pool', name: 'pool', role: 'worker', sourceKind: 'class', replicas: 1 })
    .machine('w', 'ready', { setId: 'pool' })
    .seen('w', { nodeReady: true });
  const healthy = given.build().machines[0]?.facts as MachineFacts;
  let known: Known = { history: {} };
  probes.forEach((seen, minute) => {
    const facts = { ...healthy, ...seen };
    const factsAt = later(minute * 60_000);
    known = { facts, factsAt, history: remember(known, facts, 'control-plane', factsAt) };
  });
  return planCluster(
    given
      .marked('a', known)
      .at(known.factsAt ?? T0)
      .build(),
  );
}

const thrice = (facts: Partial<MachineFacts>) => [facts, facts, facts];
const conditionOf = (plan: ReturnType<typeof planCluster>, type: string) =>
  plan.conditions.find((condition) => condition.type === type);

test.each([
  ['an expired lease', EXPIRED, {}, 'ControllersStalled', 'platform'],
  ["an expired lease on one's own machines", EXPIRED, { managed: false }, 'ControllersStalled', 'tenant'],
  [
    'an expired lease under a webhook for leases',
    { ...EXPIRED, ...blocking('leases') },
    {},
    'ControllersStalled',
    'tenant',
  ],
  ['a server without agents', AGENTLESS, {}, 'WorkersUnreachable', 'tenant'],
])('%s for two minutes is at-risk, stays Ready and is not repaired', (_, facts, values, reason, actor) => {
  const plan = planAfter(thrice(facts), values);
  expect(plan.verdict).toMatchObject({ status: 'at-risk', alarm: 'at-risk', reason, actor });
  expect(plan.state).toBe('Ready');
  expect(plan.steps.filter(({ type }) => /Repair|Remediate|Restart/.test(type))).toEqual([]);
});

test.each([
  ['a lease that expired a minute ago', [EXPIRED, EXPIRED]],
  ['a lease that was held in between', [EXPIRED, {}, EXPIRED]],
  ['a lease that cannot be read', thrice({ leaderless: ['kube-scheduler'] })],
  ['agents that have returned', [...thrice(AGENTLESS), {}]],
])('%s leaves the cluster available', (_, probes) => {
  const plan = planAfter(probes);
  expect(plan.verdict.status).toBe('available');
  expect(conditionOf(plan, 'LeadersElected')).toBeUndefined();
});

test('a server without agents is not ready, whatever the status of their DaemonSet says', () => {
  expect(conditionOf(planAfter([AGENTLESS]), 'KonnectivityReady')).toMatchObject({ status: 'False' });
});

test.each([
  ['LeadersElected', { ...EXPIRED, ...blocking('leases') }, /policy intercepts leases: exclude kube-system/],
  [
    'KonnectivityReady',
    { ...AGENTLESS, ...blocking('system pods') },
    /policy can block the agents.*exclude kube-system/,
  ],
  ['WebhooksSafe', blocking('its own pods'), /policy blocks its own pods .*: exclude its own namespace/],
  ['WebhooksSafe', blocking('drains'), /policy blocks drains .*two Nodes/],
  [
    'WebhooksSafe',
    blocking('system pods', 'leases'),
    /policy blocks system pods and leases .*exclude kube-system/,
  ],
])('the condition %s names the webhook and the fix', (type, facts, message) => {
  expect(conditionOf(planAfter(thrice(facts)), type)).toMatchObject({
    status: 'False',
    message: expect.stringMatching(message),
  });
});

test('a webhook that could block a working cluster does not change its verdict', () => {
  expect(planAfter(thrice(blocking('leases'))).verdict.status).toBe('available');
});

test.each([
  ['leases that have stayed expired', false, thrice(EXPIRED), {}],
  ['a lease that is expired after an incident', false, [EXPIRED], { alarm: 'at-risk' }],
  ['leases that have returned', true, [...thrice(EXPIRED), {}], { alarm: 'at-risk' }],
] as const)('a cluster with %s is idle: %s', (_, isIdle, probes, values) => {
  const plan = planAfter(probes, {
    ...values,
    konnectivity: false,
    discovery: { lookedAt: later(600_000), stale: [] },
  });
  expect([plan.complete, plan.watchedForMs !== undefined]).toEqual([true, isIdle]);
});
