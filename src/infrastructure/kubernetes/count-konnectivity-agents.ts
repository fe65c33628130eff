import { z } from 'zod';
import { AGENT } from '../../domain/konnectivity/konnectivity';
import { callKubernetes, type KubernetesTarget } from './kubernetes-call';
import { parseResponse } from './kubernetes-response';

const PATH = `/apis/apps/v1/namespaces/${AGENT.namespace}/daemonsets/${AGENT.name}`;
const DaemonSet = z.object({ status: z.object({ numberReady: z.int().min(0) }) });

/** Counts ready agents, which are those connected to a server. Undefined if the API server does not say. */
export function countKonnectivityAgents(
  target: KubernetesTarget,
  deadline: number,
): Promise<number | undefined> {
  return callKubernetes(target, { method: 'GET', path: PATH }, deadline)
    .then(({ status, body }) => (status === 404 ? 0 : parseResponse(DaemonSet, body).status.numberReady))
    .catch(() => undefined);
}
