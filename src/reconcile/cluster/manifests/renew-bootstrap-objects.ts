/** Updates Talos's bootstrap objects in a cluster, and adds or removes what konnectivity needs beside them. */
import { AUTOSCALER_BINDING, AUTOSCALER_OBJECTS } from '../../../domain/autoscaling/autoscaler-manifest';
import { KONNECTIVITY_OBJECTS } from '../../../domain/konnectivity/agent-manifests';
import { nodeLocalDns } from '../../../domain/konnectivity/node-local-dns';
import { IPV6_SLICE, KONNECTIVITY_MARKER } from '../../../domain/konnectivity/service-endpoints';
import type { KubernetesObject } from '../../../domain/manifest/read-manifest';
import { RENEWAL_BINDING } from '../../../domain/rotation/node-credentials';
import type { KubernetesObjects, Renewal } from '../../ports/kubernetes-objects';
import type { ConfiguredTarget } from '../../ports/talos-machines';
import { reasonOf } from '../../runtime/reason-of';

export interface NodeLocalDnsState {
  readonly has: boolean;
  readonly wants: boolean;
  readonly kubernetesVersion: string;
}

/** The DaemonSet is created before the Service depends on it, and deleted only afterwards. */
export async function renewBootstrapObjects(
  kubernetes: KubernetesObjects,
  via: ConfiguredTarget,
  rendered: readonly KubernetesObject[],
  { has, wants, kubernetesVersion }: NodeLocalDnsState,
): Promise<Renewal> {
  // The token's Secret and the binding for renewals belong to the step SyncNodeCredentials, which may have emptied it.
  const objects = rendered.filter(({ kind, name }) => kind !== 'Secret' && name !== RENEWAL_BINDING);
  const dns = nodeLocalDns(objects, kubernetesVersion);
  if (dns !== undefined && wants && (await kubernetes.exists(via, dns.source))) {
    const failures = await kubernetes.apply(via, [dns.daemonSet], 'full').then(
      () => [],
      (error: unknown) => [reasonOf(error)],
    );
    const isServed = failures.length === 0 || (await kubernetes.exists(via, dns.daemonSet));
    const renewal = await kubernetes.renew(via, isServed ? dns.objects : objects);
    return { ...renewal, failures: [...failures, ...renewal.failures] };
  }
  const renewal = await kubernetes.renew(via, objects);
  if (dns !== undefined && has && renewal.failures.length === 0) {
    await kubernetes.delete(via, [dns.daemonSet], []);
  }
  return renewal;
}

/**
 * Renews the objects of a cluster without konnectivity whose etcd may come from a backup with it. No record lists
 * konnectivity's objects then, and its endpoints would keep pods from reaching the API.
 */
export async function renewRestoredObjects(
  kubernetes: KubernetesObjects,
  via: ConfiguredTarget,
  rendered: readonly KubernetesObject[],
  dns: NodeLocalDnsState,
): Promise<Renewal> {
  if (!(await kubernetes.exists(via, KONNECTIVITY_MARKER)) && !(await kubernetes.exists(via, IPV6_SLICE))) {
    return renewBootstrapObjects(kubernetes, via, rendered, dns);
  }
  await kubernetes.delete(via, KONNECTIVITY_OBJECTS, []);
  const renewal = await renewBootstrapObjects(kubernetes, via, rendered, { ...dns, has: true });
  // These go last, so that a retry finds them.
  if (renewal.failures.length === 0) {
    await kubernetes.delete(via, [KONNECTIVITY_MARKER, IPV6_SLICE], []);
  }
  return renewal;
}

/** Removes the autoscaler from an etcd that came from the backup of an autoscaled cluster. No record lists it then. */
export async function removeRestoredAutoscaler(
  kubernetes: KubernetesObjects,
  via: ConfiguredTarget,
): Promise<void> {
  if (await kubernetes.exists(via, AUTOSCALER_BINDING)) {
    await kubernetes.delete(via, AUTOSCALER_OBJECTS, []);
    // The binding goes last, so that a retry finds it.
    await kubernetes.delete(via, [AUTOSCALER_BINDING], []);
  }
}
