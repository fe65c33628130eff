import { z } from 'zod';
import { ObjectError } from '../../domain/manifest/object-error';
import { DomainError } from '../../domain/shared/errors';
import { parseResponse } from './kubernetes-response';
import { listMetadata, type ObjectMetadata } from './list-metadata';
import type { ObjectApi } from './object-api';
import { RELOADS_CA } from '../../domain/konnectivity/konnectivity';

const NAMESPACE = 'kube-system';
/** Restart DaemonSets first, because they provide the network that the others need. */
const KINDS: readonly string[] = ['DaemonSet', 'Deployment', 'StatefulSet'];
const ROOT_CA = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  namespace: NAMESPACE,
  name: 'kube-root-ca.crt',
} as const;

const RootCa = z.object({ data: z.record(z.string(), z.string()).optional() });
const Workload = z.object({
  spec: z.object({
    paused: z.boolean().optional(),
    updateStrategy: z.object({ type: z.string().optional() }).optional(),
  }),
});

export async function restartSystemWorkloads(api: ObjectApi, ca: string, stamp: Date): Promise<string[]> {
  await requirePublishedCa(api, ca);
  const annotations = { 'kubectl.kubernetes.io/restartedAt': stamp.toISOString() };
  const patch = {
    method: 'PATCH',
    type: 'application/merge-patch+json',
    body: { spec: { template: { metadata: { annotations } } } },
  } as const;
  const manual: string[] = [];
  let failure: ObjectError | undefined;
  for (const kind of KINDS) {
    const all = { apiVersion: 'apps/v1', kind, namespace: NAMESPACE, name: '*' };
    const { collection } = await api.requirePaths(all);
    for (const { name } of await listMetadata((call) => api.call(all, call), collection, {
      where: needsRestart,
    })) {
      const path = `${collection}/${encodeURIComponent(name)}?fieldManager=quorate-ca-rotation`;
      try {
        const { body } = await api.call({ ...all, name }, { ...patch, path });
        manual.push(...(rollsAutomatically(body) ? [] : [`${kind} ${name}`]));
      } catch (error) {
        failure ??= asObjectError(error);
      }
    }
  }
  if (failure !== undefined) {
    throw failure;
  }
  return manual;
}

const needsRestart = ({ annotations }: ObjectMetadata): boolean => annotations[RELOADS_CA] !== 'true';

function asObjectError(error: unknown): ObjectError {
  if (error instanceof ObjectError) {
    return error;
  }
  throw error;
}

function rollsAutomatically(body: string): boolean {
  const { spec } = parseResponse(Workload, body);
  return spec.paused !== true && spec.updateStrategy?.type !== 'OnDelete';
}

/** Pods mount this ConfigMap. If it is missing, the kubelet holds them back until the controller manager recreates it. */
async function requirePublishedCa(api: ObjectApi, ca: string): Promise<void> {
  const { item: path } = await api.requirePaths(ROOT_CA);
  const { status, body } = await api.call(ROOT_CA, { method: 'GET', path }, [404]);
  if (status !== 404 && parseResponse(RootCa, body).data?.['ca.crt']?.includes(ca.trim()) !== true) {
    const message = `kube-controller-manager has not published the new CA in ${ROOT_CA.name}`;
    throw new DomainError('unavailable', 'KUBERNETES_UNAVAILABLE', message);
  }
}
