/** Whether the scheduler and aggregated API servers may still accept a CA that the cluster has replaced. */
import { hasFailedForLong, isInEtcd, type Attempt } from '../../../rotation/attempts';
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import { isForeignRestore } from './observe-rotation';

/** Whether a restore must wait for the first attempt. */
export const awaitsExtensionCas = (snapshot: ClusterSnapshot): boolean =>
  mayHaveReplacedCas(snapshot) && currentCaRemoval(snapshot) === undefined;

/** Whether a rotation may end. Attempts that fail go on after its end. */
export function areExtensionCasSettled(snapshot: ClusterSnapshot): boolean {
  const last = currentCaRemoval(snapshot);
  return last === undefined
    ? !mayHaveReplacedCas(snapshot)
    : last.failure === undefined || hasFailedForLong(last);
}

/** The latest attempt, unless a rotation or a restore has come since. */
export function currentCaRemoval({ cluster }: ClusterSnapshot): Attempt | undefined {
  const last = cluster.credentials?.extensionCas;
  return last !== undefined && last.rotations === cluster.rotations && isInEtcd(last, cluster.bootstrappedAt)
    ? last
    : undefined;
}

/** Whether the cluster has rotated its CAs, or has ever had another cluster's data. */
export function mayHaveReplacedCas(snapshot: ClusterSnapshot): boolean {
  const { bootstrappedAt, rotations, spec, credentials = {} } = snapshot.cluster;
  const { extensionCas, nodes, crossSignedFrom } = credentials;
  // Without a rotation, only another cluster's backup leaves a record of the bootstrap tokens.
  const wasForeign = nodes !== undefined && crossSignedFrom === undefined;
  const isCopy = isForeignRestore(snapshot) || wasForeign || spec.controlPlane.bootstrapSpec !== undefined;
  return bootstrappedAt !== undefined && (rotations > 0 || isCopy || extensionCas !== undefined);
}
