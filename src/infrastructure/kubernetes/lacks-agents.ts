import { callKubernetes, type KubernetesTarget } from './kubernetes-call';

/** A server without agents answers at once. A slow answer means that an agent is dialing. */
const ANSWER_MS = 1_500;

/**
 * Whether this API server's konnectivity server has no agent. The agents' DaemonSet cannot tell, because its status is
 * only as recent as the last write that the cluster accepted.
 */
export function lacksAgents(target: KubernetesTarget, nodeName: string, deadline: number): Promise<boolean> {
  const path = `/api/v1/nodes/${encodeURIComponent(nodeName)}/proxy/healthz`;
  return callKubernetes(target, { method: 'GET', path }, Math.min(deadline, Date.now() + ANSWER_MS)).then(
    ({ status, body }) => status >= 500 && body.includes('No agent available'),
    () => false,
  );
}
