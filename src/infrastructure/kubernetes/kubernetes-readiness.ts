import { callKubernetes, type KubernetesTarget } from './kubernetes-call';

/** Whether this machine's API server is ready. Any failure counts as not ready. */
export async function isKubernetesReady(target: KubernetesTarget, deadline: number): Promise<boolean> {
  try {
    const { status, body } = await callKubernetes(target, { method: 'GET', path: '/readyz' }, deadline);
    return status === 200 && body.trim() === 'ok';
  } catch {
    return false;
  }
}

/** Whether this cluster's API server responds at all. The request needs no etcd. */
export const doesKubernetesAnswer = (target: KubernetesTarget, deadline: number): Promise<boolean> =>
  callKubernetes(target, { method: 'GET', path: '/version' }, deadline).then(
    () => true,
    () => false,
  );
