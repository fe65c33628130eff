import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { AGENTS_MANIFEST, MEMBERS_MANIFEST } from '../../konnectivity/agent-manifests';
import type { MachineFacts } from '../../machines/machine-facts';
import type { ManifestView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { areManifestsDone, planManifests } from './plan-manifests';

const NOW = later(120_000);
const AGENTS: ManifestView = { name: AGENTS_MANIFEST, mode: 'full', need: 'nothing', appliedAt: T0 };
const LISTED: ManifestView = { ...AGENTS, name: MEMBERS_MANIFEST };
const UNLISTED: ManifestView = {
  name: MEMBERS_MANIFEST,
  mode: 'full',
  need: 'application',
  restartsAgents: true,
};
const POLICY = 'validatingwebhookconfiguration/policy';
const SATURDAYS = {
  days: ['sat'],
  start: '02:00',
  timeZone: 'UTC',
  durationSeconds: 3600,
  excludedDates: [],
} as const;

/** Three members that all have KubeSpan paths to the workers v and w. */
function cluster(manifests: readonly ManifestView[], facts: Partial<MachineFacts> = {}): SnapshotBuilder {
  const built = aCluster(3)
    .with({ bootstrappedAt: T0, wasReady: true, konnectivity: true })
    .set({ id: 'pool', name: 'workers', role: 'worker', replicas: 2, sourceKind: 'class' })
    .machine('v', 'ready', { setId: 'pool' })
    .machine('w', 'ready', { setId: 'pool' });
  for (const name of ['a', 'b', 'c']) {
    built.machine(name, 'ready').marked(name, { factsAt: NOW });
    built.seen(name, {
      blockingWebhooks: [],
      konnectivityAgents: 2,
      agentsSettled: true,
      peersUp: ['v', 'w'],
      ...facts,
    });
  }
  return built.applies(...manifests).at(NOW);
}

function condition(given: SnapshotBuilder, type: string): string | undefined {
  const found = planCluster(given.build()).conditions.find((one) => one.type === type);
  return found && `${found.status} ${found.reason}: ${found.message}`;
}

const OUTDATED: ManifestView = { ...AGENTS, need: 'application', restartsAgents: true };
const BLOCKING = { blockingWebhooks: [{ configuration: POLICY, blocks: ['system pods'] }] } as const;

describe.each([
  ['direct routes', [UNLISTED, AGENTS], MEMBERS_MANIFEST],
  ['other images', [LISTED, OUTDATED], AGENTS_MANIFEST],
])('a restart of the agents for %s', (_what, manifests, applied) => {
  const waiting = (facts?: Partial<MachineFacts>): SnapshotBuilder => cluster(manifests, facts);
  const closed = { spec: { ...A_SPEC, maintenanceWindow: SATURDAYS } };

  test.each([
    ['no webhook', waiting()],
    [
      'a webhook that blocks only drains',
      waiting({ blockingWebhooks: [{ configuration: POLICY, blocks: ['drains'] }] }),
    ],
    [
      'a closed window, if no agent can pull its image',
      waiting({ agentLacksImage: true, konnectivityAgents: 0 }).with(closed),
    ],
  ])('begins with %s', (_, given) => {
    expect(planManifests(given.build()).steps).toMatchObject([{ name: applied }]);
    expect(condition(given, 'KonnectivityUpToDate')).toMatch(/^False Applying/);
  });

  test.each([
    [
      'a webhook on system pods',
      waiting({ blockingWebhooks: [{ configuration: POLICY, blocks: ['system pods'] }] }),
      /^False WebhookCanBlock: .*policy would block their new pods: exclude kube-system/,
    ],
    [
      'a closed window',
      waiting().with({ spec: { ...A_SPEC, maintenanceWindow: SATURDAYS } }),
      /^False OutsideWindow: .*opens at 2026-01-03T02/,
    ],
    [
      'unknown webhooks',
      waiting({ blockingWebhooks: undefined }),
      /^False Waiting: .*list the admission webhooks/,
    ],
    [
      'agents that have just reconnected',
      waiting({ agentsSettled: undefined }),
      /^False Waiting: .*to be stable/,
    ],
    [
      'a report of the agents that is 40 seconds old',
      waiting().at(later(160_000)),
      /^False Waiting: .*to be stable/,
    ],
    [
      'a webhook while all agents are disconnected',
      waiting({ ...BLOCKING, konnectivityAgents: 0 }),
      /^False WebhookCanBlock/,
    ],
    [
      'a webhook while one new worker cannot pull the image',
      waiting({ ...BLOCKING, agentLacksImage: true, konnectivityAgents: 1 }),
      /^False WebhookCanBlock/,
    ],
    [
      "a member's new config",
      waiting().marked('b', { desiredConfigHash: 'new-server' }),
      /^False Waiting: .*to have its config/,
    ],
    ['an unready member', waiting().seen('b', { contact: 'unreachable' }), /^False Waiting: .*to be ready/],
  ])('waits for %s, says why, and holds up no operation', (_, given, expected) => {
    expect(planManifests(given.build()).steps).toEqual([]);
    expect(condition(given, 'KonnectivityUpToDate')).toMatch(expected);
    expect([areManifestsDone(given.build()), condition(given, 'ManifestsApplied')]).toEqual([
      true,
      expect.stringMatching(/^True/),
    ]);
  });

  const hold = { by: 'ann', at: T0, reason: 'sale' };
  const restore = { ...hold, backupId: 'b', clusterId: 'c', takenAt: T0, formerNodes: [] };

  test.each([
    ['a pause', { pause: hold }, true],
    ['a freeze', { freeze: hold }, true],
    ['a restore', { restore }, undefined],
    ['a deletion', { deleteRequestedAt: T0 }, undefined],
  ])('does not begin during %s', (_, change, isWithheld) => {
    const restart = expect.objectContaining({ type: 'ApplyManifest', name: applied });
    const plan = planCluster(waiting().with(change).build());
    expect(planCluster(waiting().build()).steps).toContainEqual(restart);
    expect(plan.steps).not.toContainEqual(restart);
    expect(plan.isWithheld).toBe(isWithheld);
  });

  test("a webhook that holds the agents does not hold the servers' new config", () => {
    const { steps } = planCluster(waiting(BLOCKING).marked('b', { desiredConfigHash: 'new-server' }).build());
    expect(steps).toMatchObject([{ type: 'ApplyConfig', machineId: 'b' }]);
  });

  test.each([
    ['a webhook', 59, waiting(BLOCKING), undefined],
    ['a webhook', 60, waiting(BLOCKING), /^Exclude kube-system from the webhook/],
    ['unstable agents', 60, waiting({ agentsSettled: undefined }), /quorate cluster explain/],
    ['its window', 60, waiting().with(closed), undefined],
  ])('after waiting for %s for %d minutes, it is stuck or not', (_, minutes, given, action) => {
    const since = new Date(NOW.getTime() - minutes * 60_000);
    expect(planCluster(given.with({ agentsOutdatedSince: since }).build()).stuck).toMatchObject(
      action === undefined
        ? []
        : [{ waitsFor: 'AgentRestart', since, action: expect.stringMatching(action) }],
    );
  });
});

describe("the agents' manifests", () => {
  test.each([
    ['is applied again', [LISTED, AGENTS], [{ name: AGENTS_MANIFEST }]],
    ['is applied under a webhook that holds its new image', [LISTED, OUTDATED], [{ name: AGENTS_MANIFEST }]],
    ['waits for a probe after its last application', [LISTED, { ...AGENTS, appliedAt: NOW }], []],
  ])('a deleted DaemonSet %s', (_, manifests, steps) => {
    const given = cluster(manifests, { ...BLOCKING, agentsMissing: true, konnectivityAgents: 0 });
    expect(planManifests(given.build()).steps).toMatchObject(steps);
  });

  test('a changed list is applied outside the window and under any webhook', () => {
    const given = cluster([{ ...LISTED, need: 'application' }, AGENTS], {
      blockingWebhooks: [{ configuration: POLICY, blocks: ['system pods'] }],
    }).with({ spec: { ...A_SPEC, maintenanceWindow: SATURDAYS } });
    expect(planManifests(given.build()).steps).toMatchObject([{ name: MEMBERS_MANIFEST }]);
  });

  test('a restart lasts until Kubernetes has replaced the last agent, and keeps the cluster from being idle', () => {
    const rolling = cluster([LISTED, AGENTS], { outdatedAgents: 1 });
    expect(condition(rolling, 'KonnectivityUpToDate')).toMatch(
      /^False Applying: 1 konnectivity agent has yet/,
    );
    expect(planCluster(rolling.build()).explain.waiting).toMatchObject([{ on: 'konnectivity' }]);
    expect(condition(cluster([LISTED, AGENTS]), 'KonnectivityUpToDate')).toBeUndefined();
  });
});

describe('DirectRoutesReady', () => {
  const direct = (facts?: Partial<MachineFacts>): SnapshotBuilder => cluster([LISTED, AGENTS], facts);
  const partial = (): SnapshotBuilder => direct().seen('b', { peersUp: ['v'] });
  const failure = { at: T0, message: 'denied by policy', final: true };

  test.each([
    ['all paths up', direct(), /^True RoutesUp/],
    [
      'a worker that one member lacks',
      partial(),
      /^False PeersDown: .* machine and w, .*open UDP 51820 on w,/,
    ],
    ["that worker's own report of the path", partial().seen('w', { peersUp: ['b'] }), /^True/],
    ['that worker without konnectivity', partial().with({ konnectivity: false }), /^True/],
    [
      'no path without konnectivity',
      direct({ peersUp: ['v'] }).with({ konnectivity: false }),
      /^False PeersDown/,
    ],
    [
      'a worker that returned a moment ago',
      partial().marked('w', { history: { returnedAt: later(90_000) } }),
      /^Unknown NoAnswer: .* from w to/,
    ],
    [
      'an earlier platform config',
      cluster([AGENTS]),
      /^False AgentsIndirect: .* on v.*w depend on Quorate, because the platform has not/,
    ],
    ['a rollout that waits', cluster([UNLISTED, AGENTS]), /^False AgentsIndirect: .*Konnectivity up to date/],
    ['agents that have yet to restart', direct({ outdatedAgents: 1 }), /^False AgentsIndirect: .*some of/],
    [
      'a refused list',
      cluster([{ ...LISTED, failure }, AGENTS]),
      /^False AgentsIndirect: .*denied by policy/,
    ],
  ])('judges %s', (_, given, expected) => {
    expect(condition(given, 'DirectRoutesReady')).toMatch(expected);
  });
});
