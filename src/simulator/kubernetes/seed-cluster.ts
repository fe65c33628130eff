import { setTimeout as delay } from 'node:timers/promises';
import { SYSTEM_NAMESPACES } from './delete-objects';
import type { KubeObject } from './kube-object';
import { timestamp, type Registry } from './registry';
import { RESOURCE_KINDS, resourceKind } from './resource-kinds';
import { keepAccount } from './server-side-apply';

const RETRY_MS = 500;

const namespace = (name: string): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name, labels: { 'kubernetes.io/metadata.name': name } },
  spec: { finalizers: ['kubernetes'] },
  status: { phase: 'Active' },
});

const KUBERNETES_SERVICE: KubeObject = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: {
    name: 'kubernetes',
    namespace: 'default',
    labels: { component: 'apiserver', provider: 'kubernetes' },
  },
  spec: {
    type: 'ClusterIP',
    clusterIP: '10.96.0.1',
    clusterIPs: ['10.96.0.1'],
    ports: [{ name: 'https', port: 443, protocol: 'TCP', targetPort: 6443 }],
  },
  status: { loadBalancer: {} },
};

/** Like Talos at each boot, creates only missing objects. */
async function seedOnce(registry: Registry, manifests: readonly KubeObject[]): Promise<void> {
  for (const name of SYSTEM_NAMESPACES) {
    await registry.createIfAbsent(resourceKind('namespaces'), namespace(name));
  }
  const write = { manager: 'talos', now: timestamp(registry.now()) };
  for (const kind of RESOURCE_KINDS) {
    for (const object of manifests.filter((one) => one.kind === kind.kind)) {
      await registry.createIfAbsent(kind, keepAccount(undefined, object, write));
    }
  }
  await registry.createIfAbsent(resourceKind('services'), KUBERNETES_SERVICE);
}

/** Creates the cluster's initial objects, retrying until etcd has quorum or the signal is aborted. */
export async function seedCluster(
  registry: Registry,
  manifests: readonly KubeObject[],
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      await seedOnce(registry, manifests);
      return;
    } catch {
      await delay(RETRY_MS, undefined, { signal }).catch(() => undefined);
    }
  }
}
