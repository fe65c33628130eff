/** Lets a host drain evict one member of a control plane at a time. */
import type { NamespaceClient } from './namespace-client';
import { LABELS, type Manifest } from './resources';

/**
 * Sets the budget to all members but one. Kubernetes supports no `maxUnavailable` for KubeVirt's pods, because their owner
 * has no replica count.
 * @param leaving the name of a machine that is about to be deleted.
 */
export async function syncDisruptionBudget(
  client: NamespaceClient,
  clusterId: string,
  signal: AbortSignal,
  leaving?: string,
): Promise<void> {
  const name = `control-plane-${clusterId}`;
  const members = (await client.list('VirtualMachine', `${LABELS.controlPlane}=${clusterId}`, signal)).filter(
    ({ metadata }) => metadata.name !== leaving && metadata.deletionTimestamp === undefined,
  );
  if (members.length === 0) {
    return client.delete('PodDisruptionBudget', name, signal);
  }
  const budget: Manifest = {
    kind: 'PodDisruptionBudget',
    metadata: { name },
    spec: {
      selector: { matchLabels: { [LABELS.controlPlane]: clusterId } },
      minAvailable: members.length - 1,
      unhealthyPodEvictionPolicy: 'AlwaysAllow',
    },
  };
  await client.create(budget, signal);
  await client.patch(budget, signal);
}
