/** Reports a restart of konnectivity's agents that waits for long. They lack the fixes of their new image meanwhile. */
import { AGENT } from '../../konnectivity/konnectivity';
import type { ConditionDraft } from '../../shared/condition';
import type { StuckObject } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';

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
  const action = adviseOn(reason, name);
  return [{ kind: 'Cluster', name, waitsFor: 'AgentRestart', since, message, action, forceable: false }];
}

function adviseOn(reason: string, cluster: string): string {
  if (reason === 'WebhookCanBlock') {
    return `Exclude ${AGENT.namespace} from the webhook. The restart then begins by itself.`;
  }
  return reason === 'Applying'
    ? `Find the agent that is not ready: kubectl get pods -n ${AGENT.namespace} -l k8s-app=${AGENT.name} -o wide`
    : `See what is blocking it: quorate cluster explain ${cluster}`;
}
