/** When the platform sets the template back after an upgrade that it chose, and how that upgrade has ended. */
import { compareVersions } from '../../../versions/parse-version';
import type { AttemptEnd, Attempts } from '../../../versions/talos-return';
import type { AskedVersions } from '../../../versions/version-verdict';
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import { memberMachines } from '../supply/member-machines';
import { findCause } from './blame';
import { isGivenUp, isKubernetesLeftWaiting } from './given-up';
import { describeHalt } from './judge-talos';
import { observeKubernetes } from './observe-kubernetes';
import { observeRollout, runningVersionOf, talosVersionState } from './observe-talos-versions';
import { isPlatformUpgradeOpen } from './platform-work';
import { releaseInForce } from './release-in-force';
import { requestedKubernetesHold, requestedRebootHold, upgradeHoldOf } from './requested-hold';
import { failedRelease } from './standing-failures';

/** Undefined while the upgrade goes on. A failure counts before a later abort or withdrawal. */
export function findAttemptEnd(snapshot: ClusterSnapshot): AttemptEnd | undefined {
  const { failed, isWithdrawn, lacking } = observeRollout(snapshot);
  const halt = describeHalt(snapshot);
  if (halt !== undefined) {
    const isTenantFailure = findCause(snapshot, { kind: 'talos', failed }).blame !== 'change';
    return { kind: 'halted', message: halt.message, isTenantFailure };
  }
  if (upgradeHoldOf(snapshot)?.kind === 'aborted' && lacking.length > 0) {
    return { kind: 'aborted', message: 'the rollout was aborted by the tenant', isTenantFailure: false };
  }
  return isWithdrawn
    ? { kind: 'withdrawn', message: 'the release has been withdrawn', isTenantFailure: false }
    : undefined;
}

/** A retry ends the halt, and the cluster keeps the failure until a member works with the release. */
export function describeAttempts(snapshot: ClusterSnapshot): Attempts {
  const end = findAttemptEnd(snapshot);
  const earlier = end?.kind === 'halted' ? undefined : failedRelease(snapshot.cluster);
  return { ...(end && { end }), ...(earlier && { earlierFailure: earlier.message }) };
}

/** The versions to which the platform sets the template back now. That starts no work on any machine. */
export function findPlatformReset(snapshot: ClusterSnapshot): AskedVersions | undefined {
  if (!isPlatformUpgradeOpen(snapshot) || !isGivenUp(snapshot)) {
    return undefined;
  }
  const inForce = releaseInForce(snapshot);
  const mustWait = isOnHold(snapshot) || lacksEvidence(snapshot) || wouldStartWork(snapshot);
  if (inForce === undefined || inForce.obstacle !== undefined || mustWait) {
    return undefined;
  }
  if (!isKubernetesLeftWaiting(snapshot)) {
    return { talosVersion: inForce.version };
  }
  // The running release does not support the wanted Kubernetes version, so that must go back too.
  const kubernetesVersion = memberMachines(snapshot)
    .flatMap(({ kubernetes }) => kubernetes.versions.apiServer ?? [])
    .sort(compareVersions)
    .at(-1);
  const isOwn = snapshot.cluster.maintenance?.platformVersions?.includes('kubernetesVersion') === true;
  return isOwn && kubernetesVersion !== undefined
    ? { talosVersion: inForce.version, kubernetesVersion }
    : undefined;
}

const isOnHold = ({ cluster }: ClusterSnapshot): boolean =>
  cluster.upgradeHold?.kind === 'paused' ||
  [cluster.pause, cluster.freeze, cluster.recovery, cluster.restore, cluster.deleteRequestedAt].some(
    (hold) => hold !== undefined,
  );

/** A member's failure is copied to the cluster only while the template names the release. */
const lacksEvidence = (snapshot: ClusterSnapshot): boolean =>
  failedRelease(snapshot.cluster) === undefined &&
  observeRollout(snapshot).failed.some(({ role }) => role === 'control-plane');

/** Another version ends a halt and an abort, which may also hold the tenant's image, a config or a Kubernetes upgrade. */
function wouldStartWork(snapshot: ClusterSnapshot): boolean {
  const machines = memberMachines(snapshot).filter(({ locked }) => !locked);
  const needsImage = machines.some(
    (m) => talosVersionState(m, runningVersionOf(m) ?? '', m.wantedSchematic) === 'behind',
  );
  const holdsConfig =
    requestedRebootHold(snapshot) !== undefined && machines.some((m) => m.configHash !== m.desiredConfigHash);
  const holdsKubernetes =
    requestedKubernetesHold(snapshot) !== undefined && observeKubernetes(snapshot).open.length > 0;
  return needsImage || holdsConfig || holdsKubernetes;
}
