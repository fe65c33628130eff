/** The state of a cluster in the rollout of versions or of a patch release. */
import { HALTS } from '../planner/status/condition-queries';
import {
  degraded,
  done,
  hasOverload,
  isBlockedByWebhook,
  isLongDegraded,
  isStoppedByKill,
  isOutsideWindow,
  unfinishedUpgrades,
  type MemberCheck,
  type MemberCluster,
  type Outcome,
} from './fleet-member';
import type { VersionsRollout } from './rollout';
import { isMinorUpgrade } from './version-changes';
import type { AskedVersions } from '../versions/version-verdict';

/** Undefined if the cluster still waits for its turn. */
export function evaluateVersionMember(
  { versions, overridesWindow, patchOnly }: Omit<VersionsRollout, 'kind'>,
  { state, cause, cluster, isParked, isAborted, now }: MemberCheck,
): Outcome | undefined {
  const awaitsOverride = state === 'Waiting' && overridesWindow && isOutsideWindow(cluster);
  if (hasVersions(versions, cluster) && !awaitsOverride) {
    // The tenant started this upgrade on a degraded cluster, so it does not count as a failure.
    if (state === 'Waiting' && cause === 'Degraded') {
      return {
        state: 'Skipped',
        cause: 'Degraded',
        message: 'the cluster was already degraded, and its tenant is upgrading it',
      };
    }
    const outcome = checkUpgrade(cluster, now);
    return outcome.state === 'Upgrading' && isAborted && isParked
      ? {
          state: 'Skipped',
          cause: 'Unfinished',
          message: 'the cluster keeps the target versions, and finishes by itself',
        }
      : outcome;
  }
  if (state === 'Upgrading') {
    return {
      state: 'Skipped',
      cause: 'Superseded',
      message: 'the tenant has since requested other versions',
    };
  }
  if (cluster.isNotDue === true) {
    return { state: 'Skipped', cause: 'NotDue', message: 'the cluster no longer needs this release' };
  }
  // Its tenant can take back a Kubernetes version that no machine has yet.
  if (patchOnly && isMinorUpgrade(versions, cluster)) {
    return { state: 'Skipped', cause: 'MinorUpgrade', message: 'the cluster would now need a minor upgrade' };
  }
  return isAborted
    ? { state: 'Skipped', cause: 'Aborted', message: 'the upgrade had not started' }
    : undefined;
}

/** Evaluates a cluster whose spec has the target versions. */
function checkUpgrade(cluster: MemberCluster, now: Date): Outcome {
  const { isObserved, held } = cluster;
  const missing = unfinishedUpgrades(cluster);
  const failure = missing.find(({ reason }) => HALTS.includes(reason));
  const aborted = missing.find(({ reason }) => reason === 'Aborted');
  if (!isObserved) {
    return { state: 'Upgrading', message: '' };
  }
  if (failure !== undefined) {
    return {
      state: 'Failed',
      message: failure.message,
      isTenantFailure:
        cluster.isTenantHalt === true ||
        failsOnOwnMachines(cluster) ||
        isBlockedByWebhook(cluster) ||
        isStoppedByKill(cluster, now) ||
        hasOverload(cluster),
    };
  }
  if (aborted !== undefined) {
    return { state: 'Skipped', cause: 'Aborted', message: aborted.message };
  }
  if (isLongDegraded(cluster, now)) {
    return degraded(cluster);
  }
  return missing.length === 0 && SERVING.includes(cluster.state)
    ? done(cluster)
    : { state: 'Upgrading', message: held ?? missing[0]?.message ?? '' };
}

const SERVING: readonly string[] = ['Ready', 'Scaling'];

/** Offered workers count as the tenant's, because its pods can break them. */
const failsOnOwnMachines = ({ isSelfHosted, failedOn }: MemberCluster): boolean =>
  isSelfHosted === true || failedOn?.includes('managed') === false;

export const hasVersions = (
  { talosVersion, kubernetesVersion }: AskedVersions,
  cluster: Required<AskedVersions>,
): boolean =>
  (talosVersion ?? cluster.talosVersion) === cluster.talosVersion &&
  (kubernetesVersion ?? cluster.kubernetesVersion) === cluster.kubernetesVersion;
