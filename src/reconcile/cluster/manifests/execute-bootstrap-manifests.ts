/** Records the versions of Talos's bootstrap manifests at creation, and updates the manifests after upgrades. */
import { hasAutoscaledPool } from '../../../domain/clusters/autoscale-range';
import { AUTOSCALER_MANIFEST } from '../../../domain/autoscaling/autoscaler-manifest';
import { usesKonnectivity } from '../../../domain/konnectivity/konnectivity';
import { ENDPOINTS_MANIFEST } from '../../../domain/konnectivity/service-endpoints';
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { firstFew } from '../../../domain/shared/first-few';
import type { Renewal } from '../../ports/kubernetes-objects';
import type { Lease } from '../../runtime/lease';
import { reasonOf } from '../../runtime/reason-of';
import type { ClusterRow, ClusterRows } from '../cluster-rows';
import { normal, oneLine } from '../step-events';
import { withFeaturesInForce } from '../config/reverted-patches';
import type { StepTools } from '../step-tools';
import { findMachine, targetOf } from '../step-target';
import {
  removeRestoredAutoscaler,
  renewBootstrapObjects,
  renewRestoredObjects,
} from './renew-bootstrap-objects';

/** The most fields to record as left unchanged because another field manager set them. */
const MOST_KEPT = 20;

/** Records the bootstrap with the machine's own versions, because the template may already ask for newer ones. */
export function recordBootstrapped(
  { store, now }: StepTools,
  { cluster, machines }: ClusterRows,
  lease: Lease,
): Promise<void> {
  const first = machines.find(({ id }) => id === cluster.bootstrapMachineId);
  const talosVersion = first?.facts?.talosVersion;
  const kubernetesVersion = first?.kubernetes?.versions.proxy;
  const at = now();
  const made =
    cluster.restore === undefined && talosVersion !== undefined && kubernetesVersion !== undefined
      ? { talosVersion, kubernetesVersion, at, kept: [] }
      : undefined;
  return store.recordBootstrapped(lease, cluster.id, at, made);
}

/** Updates the bootstrap manifests. Errors from applying them are recorded, not thrown. */
export async function syncBootstrapManifests(
  tools: StepTools,
  { viaMachineId, talosVersion }: StepOf<'SyncBootstrapManifests'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { store, talos, kubernetes, now } = tools;
  const { spec, bootstrapManifests: before } = rows.cluster;
  const { kubernetesVersion } = spec;
  const via = await targetOf(tools, rows, findMachine(rows, viaMachineId));
  const dns = {
    has: before?.nodeLocalDns === true,
    wants: usesKonnectivity(withFeaturesInForce(rows)),
    kubernetesVersion,
  };
  const unrecorded = possibleLeftovers(withFeaturesInForce(rows));
  const renew = unrecorded.konnectivity ? renewRestoredObjects : renewBootstrapObjects;
  const renewal = await talos
    .bootstrapManifests(via)
    .then(async (made) => {
      if (unrecorded.autoscaler) {
        await removeRestoredAutoscaler(kubernetes, via);
      }
      return renew(kubernetes, via, made, dns);
    })
    // Record the error instead of throwing it, which would skip the reconcile's later steps, such as machine replacements.
    .catch((error: unknown): Renewal => ({ kept: [], failures: [reasonOf(error)] }));
  const at = now();
  const [message] = renewal.failures.map(oneLine);
  const kept = renewal.kept.slice(0, MOST_KEPT).map(oneLine);
  const others = kept.length === 0 ? '' : `; kept fields with other managers: ${firstFew(kept)}`;
  const event =
    message === undefined
      ? normal(
          'ManifestsSynced',
          `CoreDNS, flannel and kube-proxy are up to date for Talos ${talosVersion}${others}`,
        )
      : ({ type: 'Warning', reason: 'ManifestFailed', message } as const);
  const failure = message === undefined ? {} : { failure: { since: before?.failure?.since ?? at, message } };
  // After a failure the DaemonSet may still exist, so the retry must remove it.
  const nodeLocal = dns.wants || (dns.has && message !== undefined) ? { nodeLocalDns: true as const } : {};
  const record = { talosVersion, kubernetesVersion, at, kept, ...nodeLocal, ...failure };
  await store.withEvent(event).changeCluster(lease, { bootstrapManifests: record });
}

/**
 * What a restored etcd may have although the cluster does not want it. A restore clears the record of the bootstrap
 * manifests. While a feature is being turned off, the planner removes its manifests.
 */
function possibleLeftovers(cluster: ClusterRow): { konnectivity: boolean; autoscaler: boolean } {
  const { spec, manifests, bootstrapManifests } = cluster;
  const mayBeRestored = bootstrapManifests === undefined || bootstrapManifests.failure !== undefined;
  const isUnrecorded = (name: string): boolean => mayBeRestored && !Object.hasOwn(manifests, name);
  return {
    konnectivity: !usesKonnectivity(cluster) && isUnrecorded(ENDPOINTS_MANIFEST),
    autoscaler: !hasAutoscaledPool(spec) && isUnrecorded(AUTOSCALER_MANIFEST),
  };
}
