/** Reads kube-root-ca.crt, the ConfigMap from which pods get the CA of the Kubernetes API. */
import { z } from 'zod';
import { callKubernetes, type KubernetesTarget } from './kubernetes-call';
import { unavailable } from './kubernetes-response';
import { listItems } from './list-items';

export const ROOT_CA_NAME = 'kube-root-ca.crt';
export const RootCa = z.object({ data: z.record(z.string(), z.string()).optional() });

export const hasCa = ({ data }: z.output<typeof RootCa>, ca: string): boolean =>
  data?.['ca.crt']?.includes(ca.trim()) === true;

/** Whether the ConfigMap lacks `ca` in any namespace. Rejects if the API server does not say. */
export async function hasStaleRootCa(
  target: KubernetesTarget,
  ca: string,
  deadline: number,
): Promise<boolean> {
  const get = async (path: string): Promise<string> => {
    const { status, body } = await callKubernetes(target, { method: 'GET', path }, deadline);
    if (status !== 200) {
      throw unavailable(`returned HTTP ${status} for ${ROOT_CA_NAME}`);
    }
    return body;
  };
  const selector = { fieldSelector: `metadata.name=${ROOT_CA_NAME}` };
  for await (const published of listItems(get, '/api/v1/configmaps', RootCa, selector)) {
    if (!hasCa(published, ca)) {
      return true;
    }
  }
  return false;
}
