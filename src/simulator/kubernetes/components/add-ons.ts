/** The system add-ons that a cluster has. A node runs pods only for these. */
import { listAt, textAt, type KubeObject } from '../kube-object';
import type { Registry } from '../registry';
import { resourceKind } from '../resource-kinds';
import { ignoreNotFound } from '../status-error';

export interface AddOns {
  /** Undefined without kube-proxy. */
  readonly proxyImage: string | undefined;
  readonly hasFlannel: boolean;
  readonly hasCoreDns: boolean;
}

/** Undefined until the cluster's initial objects exist, of which the `kubernetes` Service is the last. */
export async function readAddOns(registry: Registry): Promise<AddOns | undefined> {
  const find = (resource: string, namespace: string, name: string): Promise<KubeObject | undefined> =>
    registry.get(resourceKind(resource), namespace, name).catch(ignoreNotFound);
  if ((await find('services', 'default', 'kubernetes')) === undefined) {
    return undefined;
  }
  const proxy = await find('daemonsets', 'kube-system', 'kube-proxy');
  const [container] = listAt(proxy, 'spec.template.spec.containers');
  return {
    proxyImage: textAt(container, 'image'),
    hasFlannel: (await find('daemonsets', 'kube-system', 'kube-flannel')) !== undefined,
    hasCoreDns: (await find('deployments', 'kube-system', 'coredns')) !== undefined,
  };
}
