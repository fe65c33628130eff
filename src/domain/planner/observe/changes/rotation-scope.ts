/** Decides what a rotation can replace in a cluster without a reboot, and without a risk to etcd's quorum. */
import { listTenantPatches } from '../../../clusters/list-tenant-patches';
import type { RotationScope } from '../../../machine-config/secrets/secrets-bundle';
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import { isUnfinished } from '../../model/move-view';
import type { RotationOptions } from '../../model/stored/secrets';
import { knownVersionOf } from './observe-talos-versions';
import { talosHas } from '../../../versions/talos-capabilities';

/** A rotation follows a leak, so it does not wait for a move that began after the request. */
export function chooseScope(snapshot: ClusterSnapshot, asked: RotationOptions): RotationScope {
  const acceptsTwo = releaseWithOneKey(snapshot) === undefined;
  return {
    trustdToken: changesTokenLive(snapshot),
    discoveryIdentity:
      asked.replaceDiscoveryIdentity === true && whyKeepDiscoveryIdentity(snapshot) === undefined,
    aggregatorCa: acceptsTwo,
    signingKey: asked.replaceSigningKey === true && acceptsTwo,
  };
}

/**
 * Finds a Talos release that a control-plane machine runs or may get, and whose API server accepts only one aggregator CA
 * and one signing key. Replacing those would cut off aggregated APIs and every pod.
 */
export function releaseWithOneKey({ cluster, machines }: ClusterSnapshot): string | undefined {
  const members = machines.filter(({ role, gone }) => role === 'control-plane' && !gone);
  return [...members.map(knownVersionOf), cluster.workingRelease, cluster.spec.talosVersion].find(
    (version) => version !== undefined && !talosHas('acceptsSeveralKeys', version),
  );
}

/** An upgrade may be waiting for its maintenance window, so the machines count as well as the template. */
function changesTokenLive({ cluster, machines }: ClusterSnapshot): boolean {
  const running = machines.flatMap(({ gone, facts }) => (gone ? [] : (facts?.talosVersion ?? [])));
  return [cluster.spec.talosVersion, ...running].every((one) => talosHas('appliesWithoutReboot', one));
}

/** For each control-plane machine, whether it is at another provider than new ones come from. */
const placementsOf = ({ sets, requests }: Pick<ClusterSnapshot, 'sets' | 'requests'>): boolean[] =>
  requests
    .filter(({ setId }) => sets.some(({ id, role }) => id === setId && role === 'control-plane'))
    .filter(({ phase }) => phase !== 'Deprovisioned')
    .map(({ placement }) => placement === 'former');

/** Whether the control plane has machines at two providers. Only KubeSpan may connect those. */
export const spansProviders = (cluster: Pick<ClusterSnapshot, 'sets' | 'requests'>): boolean =>
  new Set(placementsOf(cluster)).size > 1;

/**
 * Says why the discovery identity cannot be replaced. Members with different identities have no KubeSpan between them,
 * so they need a direct route, as the machines of one provider have.
 */
export function whyKeepDiscoveryIdentity(snapshot: ClusterSnapshot): string | undefined {
  const { cluster, sets } = snapshot;
  if (isUnfinished(cluster.move) || placementsOf(snapshot).includes(true)) {
    return 'the control plane is being moved, or has machines at a former provider, so etcd may depend on KubeSpan and lose quorum';
  }
  const hasPeers = sets.some(({ role, replicas }) => role === 'control-plane' && replicas > 1);
  const usesKubeSpan = listTenantPatches(cluster.spec).some(({ content }) => /kubespan/i.test(content));
  return !cluster.managed && hasPeers && usesKubeSpan
    ? 'a patch configures KubeSpan, and if your control-plane machines have no other route to each other, etcd would lose quorum'
    : undefined;
}
