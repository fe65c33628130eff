/** Reports a restart of konnectivity's agents that waits for long. They lack the fixes of their new image meanwhile. */
import { AGENT } from '../../konnectivity/konnectivity';
import type { ConditionDraft } from '../../shared/condition';
import type { StuckObject } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import type { Remedy } from '../model/remedy';
import { KUBECTL_COMMANDS, TENANT_COMMANDS } from './advised-commands';
import { tenantActs } from './remedies';

/** At 20 seconds for each Node, a restart of 150 agents takes less than this. */
const AGENT_RESTART_LIMIT_MS = 60 * 60_000;

export function stuckAgents(snapshot: ClusterSnapshot, conditions: readonly ConditionDraft[]): StuckObject[] {
  const { name, pause, agentsOutdatedSince: since } = snapshot.cluster;
  const outdated = conditions.find(({ type }) => type === 'KonnectivityUpToDate');
  if (since === undefined || outdated === undefined || pause !== undefined) {
    return [];
  }
  const { reason, message } = outdated;
  if (reason === 'OutsideWindow' || snapshot.now.getTime() - since.getTime() < AGENT_RESTART_LIMIT_MS) {
    return [];
  }
  return [
    {
      kind: 'Cluster',
      name,
      waitsFor: 'AgentRestart',
      since,
      message,
      ...adviseOn(reason, name),
      forceable: false,
    },
  ];
}

function adviseOn(reason: string, cluster: string): Remedy {
  if (reason === 'WebhookCanBlock') {
    return tenantActs(`Exclude ${AGENT.namespace} from the webhook. The restart then begins by itself.`);
  }
  return reason === 'Applying'
    ? tenantActs('Find the agent that is not ready:', KUBECTL_COMMANDS.listPods(AGENT.namespace, AGENT.name))
    : tenantActs('See what is blocking it:', TENANT_COMMANDS.explain(cluster));
}
