import { z } from 'zod';
import { isAgentSettling } from '../../domain/konnectivity/agent-settling';
import { AGENT } from '../../domain/konnectivity/konnectivity';
import type { MachineFacts } from '../../domain/machines/machine-facts';
import { callKubernetes, type KubernetesTarget } from './kubernetes-call';
import { listItems } from './list-items';

type AgentPodFacts = Pick<MachineFacts, 'agentsSettled' | 'agentLacksImage'>;

const PODS = `/api/v1/namespaces/${AGENT.namespace}/pods`;
const PULL_FAILURES = ['ErrImagePull', 'ImagePullBackOff', 'InvalidImageName'];

const Condition = z.object({ type: z.string(), lastTransitionTime: z.string().nullish() });
const Waiting = z.object({ reason: z.string().optional() });
const Containers = z
  .array(z.object({ state: z.object({ waiting: Waiting.optional() }).optional() }))
  .default([]);
const Status = z.object({
  conditions: z.array(Condition).default([]),
  initContainerStatuses: Containers,
  containerStatuses: Containers,
});
const Pod = z.object({ status: Status.prefault({}) });

/** What the pods of konnectivity's agents say about restarting them. */
export async function judgeAgentPods(
  get: (path: string) => Promise<string>,
  now: Date,
): Promise<AgentPodFacts> {
  let isSettling = false;
  let lacksImage = false;
  for await (const { status } of listItems(get, PODS, Pod, { labelSelector: `k8s-app=${AGENT.name}` })) {
    const changedAt = status.conditions.find(({ type }) => type === 'Ready')?.lastTransitionTime;
    isSettling ||= typeof changedAt === 'string' && isAgentSettling(new Date(changedAt), now);
    lacksImage ||= [...status.initContainerStatuses, ...status.containerStatuses].some(({ state }) =>
      PULL_FAILURES.includes(state?.waiting?.reason ?? ''),
    );
  }
  return { ...(!isSettling && { agentsSettled: true }), ...(lacksImage && { agentLacksImage: true }) };
}

/** The result is empty if the API server does not say. */
export function readAgentPods(target: KubernetesTarget, deadline: number): Promise<AgentPodFacts> {
  const get = async (path: string): Promise<string> => {
    const { status, body } = await callKubernetes(target, { method: 'GET', path }, deadline);
    return status === 200 ? body : Promise.reject(new Error(`HTTP ${status}`));
  };
  return judgeAgentPods(get, new Date()).catch(() => ({}));
}
