import { z } from 'zod';
import { isAgentSettling } from '../../domain/konnectivity/agent-settling';
import { AGENT } from '../../domain/konnectivity/konnectivity';
import { callKubernetes, type KubernetesTarget } from './kubernetes-call';
import { listItems } from './list-items';

const PODS = `/api/v1/namespaces/${AGENT.namespace}/pods`;
const Condition = z.object({ type: z.string(), lastTransitionTime: z.string().nullish() });
const Pod = z.object({ status: z.object({ conditions: z.array(Condition).default([]) }).optional() });

/** Whether no konnectivity agent has just gained or lost its connection. */
export async function haveAgentsSettled(get: (path: string) => Promise<string>, now: Date): Promise<boolean> {
  for await (const { status } of listItems(get, PODS, Pod, { labelSelector: `k8s-app=${AGENT.name}` })) {
    const changedAt = status?.conditions.find(({ type }) => type === 'Ready')?.lastTransitionTime;
    if (changedAt && isAgentSettling(new Date(changedAt), now)) {
      return false;
    }
  }
  return true;
}

/** False if the API server does not say. */
export function areAgentsSettled(target: KubernetesTarget, deadline: number): Promise<boolean> {
  const get = async (path: string): Promise<string> => {
    const { status, body } = await callKubernetes(target, { method: 'GET', path }, deadline);
    return status === 200 ? body : Promise.reject(new Error(`HTTP ${status}`));
  };
  return haveAgentsSettled(get, new Date()).catch(() => false);
}
