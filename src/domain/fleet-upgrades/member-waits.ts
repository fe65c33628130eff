/** Why a cluster cannot begin an upgrade or a move. Only Ready clusters without a hold begin. */
import { HOUR_MS } from '../shared/units';
import type { Condition } from '../shared/condition';
import type { AskedVersions } from '../versions/version-verdict';
import { isGivenUp, unfinishedUpgrades, type MemberCluster } from './fleet-member';

/** A config change that takes longer than this may never finish, as with a dead worker. */
const RECONFIGURING_MS = HOUR_MS;

export const ANOTHER_CHANGE = 'another change has not finished';

export function whyChangeWaits(
  overridesWindow: boolean,
  cluster: MemberCluster,
  now: Date,
): string | undefined {
  if (cluster.held !== undefined || cluster.state !== 'Ready') {
    return cluster.held ?? `it is ${cluster.state}`;
  }
  return !overridesWindow && isReconfiguring(cluster, now) ? ANOTHER_CHANGE : undefined;
}

export function whyMoveWaits(
  overridesWindow: boolean,
  cluster: MemberCluster,
  now: Date,
): string | undefined {
  return cluster.held === undefined && cluster.state !== 'Ready'
    ? `a drain moves only Ready clusters, and this one is ${cluster.state}`
    : whyChangeWaits(overridesWindow, cluster, now);
}

/**
 * A patch release also waits for the cluster's other upgrades, unless they are given up. One of Talos would begin a new
 * attempt, so it still waits for a tenant's own upgrade or abort.
 */
export function whyPatchWaits(
  versions: AskedVersions,
  cluster: MemberCluster,
  now: Date,
): string | undefined {
  const mayPass = (condition: Condition): boolean =>
    isGivenUp(cluster, condition) &&
    (versions.talosVersion === undefined ||
      (cluster.isPlatformTalos === true && condition.reason !== 'Aborted'));
  const isBusy =
    !cluster.isObserved ||
    unfinishedUpgrades(cluster).some((one) => one.reason !== 'Locked' && !mayPass(one));
  return whyChangeWaits(false, cluster, now) ?? (isBusy ? ANOTHER_CHANGE : undefined);
}

/** An upgrade would make the rest of a tenant's config change wait for the window, so a recent one finishes first. */
const isReconfiguring = ({ conditions }: MemberCluster, now: Date): boolean =>
  conditions.some(
    ({ type, reason, lastTransitionTime }) =>
      type === 'ConfigUpToDate' &&
      ['Applying', 'WaitingForReboot'].includes(reason) &&
      now.getTime() - Date.parse(lastTransitionTime) < RECONFIGURING_MS,
  );
