import { z } from 'zod';
import { AGENT, DIALS_MEMBERS } from '../../domain/konnectivity/konnectivity';
import type { MachineFacts } from '../../domain/machines/machine-facts';
import { callKubernetes, type KubernetesTarget } from './kubernetes-call';
import { parseResponse } from './kubernetes-response';

type AgentCounts = Pick<MachineFacts, 'konnectivityAgents' | 'outdatedAgents' | 'agentsMissing'>;

const MISSING: AgentCounts = { konnectivityAgents: 0, agentsMissing: true };
const PATH = `/apis/apps/v1/namespaces/${AGENT.namespace}/daemonsets/${AGENT.name}`;
const count = z.int().min(0).default(0);
const DaemonSet = z.object({
  metadata: z.object({ generation: count, annotations: z.record(z.string(), z.string()).default({}) }),
  status: z.object({
    numberReady: z.int().min(0),
    observedGeneration: count,
    currentNumberScheduled: count,
    updatedNumberScheduled: count,
  }),
});

/** A ready agent is connected to a server. The result is empty if the API server does not say. */
export function countKonnectivityAgents(target: KubernetesTarget, deadline: number): Promise<AgentCounts> {
  return callKubernetes(target, { method: 'GET', path: PATH }, deadline)
    .then(({ status, body }) => (status === 404 ? MISSING : countsOf(body)))
    .catch(() => ({}));
}

function countsOf(body: string): AgentCounts {
  const { metadata, status } = parseResponse(DaemonSet, body);
  const isCurrent =
    metadata.annotations[DIALS_MEMBERS] === 'true' && status.observedGeneration >= metadata.generation;
  const outdatedAgents = status.currentNumberScheduled - (isCurrent ? status.updatedNumberScheduled : 0);
  return { konnectivityAgents: status.numberReady, ...(outdatedAgents > 0 && { outdatedAgents }) };
}
