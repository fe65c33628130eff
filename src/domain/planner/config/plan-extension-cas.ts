/**
 * Keeps replaced CAs out of the ConfigMap from which the scheduler, the controller manager and aggregated API servers
 * read their client CAs. A rotation leaves the old CA there, and a backup brings back the CAs of its time and cluster.
 */
import { hasFailedForLong, isInEtcd, retryAt, type Attempt } from '../../rotation/attempts';
import { EXTENSION_CONFIG_MAP } from '../../rotation/credential-record';
import { NOTHING, waitingFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { acceptsOldCa, isForeignRestore } from '../observe/changes/observe-rotation';
import { findApiServer } from '../observe/health/find-api-server';

export function planExtensionCas(snapshot: ClusterSnapshot): Contribution {
  const { name, caRotation } = snapshot.cluster;
  const last = currentAttempt(snapshot);
  const isDue =
    last === undefined
      ? mayHaveReplacedCas(snapshot)
      : last.failure !== undefined && snapshot.now.getTime() >= retryAt(last);
  // An API server that still accepts the old CA would add it again.
  const isTooEarly = caRotation?.turnsLeft === 0 && acceptsOldCa(snapshot);
  const via = isDue && !isTooEarly ? findApiServer(snapshot) : undefined;
  if (via !== undefined) {
    const because = 'the scheduler and aggregated API servers must not accept a replaced CA';
    return { steps: [step('DropReplacedCas', name, because, { viaMachineId: via.id })], waiting: [] };
  }
  return last?.failure === undefined
    ? NOTHING
    : waitingFor(name, `could not remove replaced CAs from ${EXTENSION_CONFIG_MAP}: ${last.failure}`);
}

/** Whether a restore must wait for the first attempt. */
export const awaitsExtensionCas = (snapshot: ClusterSnapshot): boolean =>
  mayHaveReplacedCas(snapshot) && currentAttempt(snapshot) === undefined;

/** Whether a rotation may end. Attempts that fail go on after its end. */
export function areExtensionCasSettled(snapshot: ClusterSnapshot): boolean {
  const last = currentAttempt(snapshot);
  return last === undefined
    ? !mayHaveReplacedCas(snapshot)
    : last.failure === undefined || hasFailedForLong(last);
}

/** The latest attempt, unless a rotation or a restore has come since. */
function currentAttempt({ cluster }: ClusterSnapshot): Attempt | undefined {
  const last = cluster.credentials?.extensionCas;
  return last !== undefined && last.rotations === cluster.rotations && isInEtcd(last, cluster.bootstrappedAt)
    ? last
    : undefined;
}

/** Whether the cluster has rotated its CAs, or has ever had another cluster's data. */
function mayHaveReplacedCas(snapshot: ClusterSnapshot): boolean {
  const { bootstrappedAt, rotations, spec, credentials = {} } = snapshot.cluster;
  const { extensionCas, nodes, crossSignedFrom } = credentials;
  // Without a rotation, only another cluster's backup leaves a record of the bootstrap tokens.
  const wasForeign = nodes !== undefined && crossSignedFrom === undefined;
  const isCopy = isForeignRestore(snapshot) || wasForeign || spec.controlPlane.bootstrapSpec !== undefined;
  return bootstrappedAt !== undefined && (rotations > 0 || isCopy || extensionCas !== undefined);
}
