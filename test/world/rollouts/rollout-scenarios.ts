/** Each kind of staged rollout with a bad change, and with a tenant who troubles the canary. */
import type { IncidentKind } from '../incidents';
import type { NamedScenario } from '../scenario';
import type { RolloutCase } from './roll-out';

const CANARY = { size: 'xs', workers: 0 };

const scenarioOf = (name: string, rollout: RolloutCase): NamedScenario => ({
  name,
  scenario: { seed: 1, lagMs: 30_000, clusters: [CANARY, CANARY], incidents: [], rollout },
});

const troubled = (kind: RolloutCase['kind'], act: IncidentKind, at: number): NamedScenario =>
  scenarioOf(`${act} in one tenant's canary does not halt a ${kind} rollout`, {
    kind,
    tenantActs: [{ at, kind: act, luck: 0.01 }],
  });

export const BAD_CONFIG = scenarioOf('a bad config halts in its first stage', {
  kind: 'config',
  breakage: 'apiServer',
});
export const BLOCKED_NODES = troubled('config', 'blockControlPlaneNodes', 300_000);

export const STAGED_ROLLOUT_SCENARIOS: readonly NamedScenario[] = [
  BAD_CONFIG,
  scenarioOf('a bad patch release halts in its first stage', { kind: 'patch', breakage: 'boot' }),
  BLOCKED_NODES,
  troubled('patch', 'fillEtcd', 5_000),
  troubled('versions', 'badPatch', 5_000),
  {
    name: 'a canary whose server is suspended before the config with kube-proxy is not done',
    scenario: {
      seed: 187,
      lagMs: 30_000,
      clusters: [CANARY, CANARY, CANARY],
      incidents: [
        { at: 496_203, kind: 'freezes', luck: 0.6488244922365993 },
        { at: 526_620, kind: 'deaths', luck: 0.3258051231969148 },
      ],
      rollout: { kind: 'patch' },
    },
  },
];
