/** The state of a cluster in the rollout of versions or of a patch release. */
import { HALTS, STOPS, TALOS_STOPS } from '../planner/status/condition-queries';
import type { Condition } from '../shared/condition';
import {
  degraded,
  done,
  hasOverload,
  isBlockedByWebhook,
  isGivenUp,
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
  check: MemberCheck,
): Outcome | undefined {
  const { state, cause, cluster, isParked, isAborted, now } = check;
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
    const outcome = checkUpgrade(versions, cluster, now);
    return outcome.state === 'Upgrading' && isAborted && isParked
      ? {
          state: 'Skipped',
          cause: 'Unfinished',
          message: 'the cluster keeps the target versions, and finishes by itself',
        }
      : outcome;
  }
  const left = checkLeftTarget(versions, check);
  if (left !== undefined) {
    return left;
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

/** The template may have returned from the target before the rollout saw how the upgrade ended. */
function checkLeftTarget(
  { talosVersion }: AskedVersions,
  { state, cluster, startedAt, now }: MemberCheck,
): Outcome | undefined {
  const { end } =
    cluster.talosReturns?.find(({ from, at }) => from === talosVersion && new Date(at) >= startedAt) ?? {};
  if (end?.kind === 'halted') {
    const message = `${end.message}; the cluster is back on Talos ${cluster.talosVersion}`;
    return { state: 'Failed', message, isTenantFailure: end.isTenantFailure || isTenantFault(cluster, now) };
  }
  if (state !== 'Upgrading') {
    return undefined;
  }
  return end === undefined
    ? { state: 'Skipped', cause: 'Superseded', message: 'the tenant has since requested other versions' }
    : { state: 'Skipped', cause: end.kind === 'aborted' ? 'Aborted' : 'Withdrawn', message: end.message };
}

const isTenantFault = (cluster: MemberCluster, now: Date): boolean =>
  isBlockedByWebhook(cluster) || isStoppedByKill(cluster, now) || hasOverload(cluster);

/** How an upgrade has ended that will not finish. A Talos upgrade that is not the rollout's own is not its failure. */
function checkStop(
  { talosVersion }: AskedVersions,
  cluster: MemberCluster,
  missing: readonly Condition[],
  now: Date,
): Outcome | undefined {
  const stops = missing.filter(({ reason }) => STOPS.includes(reason));
  const hasFailed = (cluster.failedOn ?? []).length > 0;
  const stop = stops.find(({ reason }) => HALTS.includes(reason)) ?? stops[0];
  if (stop === undefined) {
    return undefined;
  }
  const { reason, message } = stop;
  const isOfTalos = TALOS_STOPS.includes(reason);
  if (isOfTalos && talosVersion === undefined) {
    return { state: 'Skipped', cause: 'Unfinished', message };
  }
  if (reason === 'Aborted' || (reason === 'Withdrawn' && !hasFailed)) {
    return { state: 'Skipped', cause: reason, message };
  }
  const isTenantFailure =
    (isOfTalos && cluster.isTenantHalt === true) ||
    failsOnOwnMachines(cluster) ||
    isTenantFault(cluster, now);
  return { state: 'Failed', message, isTenantFailure };
}

/** Evaluates a cluster whose spec has the target versions. */
function checkUpgrade(versions: AskedVersions, cluster: MemberCluster, now: Date): Outcome {
  const { isObserved, held } = cluster;
  if (!isObserved) {
    return { state: 'Upgrading', message: '' };
  }
  const missing = unfinishedUpgrades(cluster).filter(
    (one) => versions.talosVersion !== undefined || !isGivenUp(cluster, one),
  );
  const stopped = checkStop(versions, cluster, missing, now);
  if (stopped !== undefined) {
    return stopped;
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
