import { endpointsManifest, IPV6_SLICE, SERVICE_SLICE } from '../../../domain/konnectivity/service-endpoints';
import { readManifest } from '../../../domain/manifest/read-manifest';
import type { KubernetesObjects } from '../../ports/kubernetes-objects';
import type { ConfiguredTarget } from '../../ports/talos-machines';

/**
 * Gives the `kubernetes` Service endpoints of its own family, and never leaves it without one. The cluster is asked for
 * the extra slice each time, because a restore can bring it back.
 */
export async function applyServiceEndpoints(
  kubernetes: KubernetesObjects,
  via: ConfiguredTarget,
): Promise<void> {
  const family = await kubernetes.serviceFamily(via);
  const hasExtraSlice = await kubernetes.exists(via, IPV6_SLICE);
  if (hasExtraSlice && family === 'IPv6') {
    // The family of a slice cannot be changed. The extra slice serves until this one exists again.
    await kubernetes.delete(via, [SERVICE_SLICE], []);
  }
  await kubernetes.apply(via, readManifest(endpointsManifest(family).content).objects, 'full');
  if (hasExtraSlice) {
    await kubernetes.delete(via, [IPV6_SLICE], []);
  }
}
