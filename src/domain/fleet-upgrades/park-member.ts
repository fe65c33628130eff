/** Decides which begun upgrades are parked. A parked cluster keeps its target versions, and another takes its place. */
import type { ConditionReason } from '../shared/condition-names';
import {
  hasOwnChange,
  isStoppedByKill,
  unfinishedUpgrades,
  type FleetMember,
  type MemberCluster,
} from './fleet-member';

/** Draining and upgrading one machine takes less than this. */
const NO_PROGRESS_MS = 30 * 60_000;
/** An automatic upgrade that takes this long, for whatever reason, makes room for other clusters. */
const LONGEST_TURN_MS = 6 * 3_600_000;

/** The reasons of an unfinished upgrade that only the tenant can remove. */
const TENANT_WAITS: readonly ConditionReason[] = ['Locked', 'DroppedApisInUse', 'DisruptionBudget'];

export const hasStalled = ({ progressedAt }: FleetMember, now: Date): boolean =>
  now.getTime() - (progressedAt ?? now).getTime() >= NO_PROGRESS_MS;

export function isUpgradeParked(
  overridesWindow: boolean,
  member: FleetMember,
  cluster: MemberCluster,
  now: Date,
): boolean {
  const isInTenantsHands =
    cluster.isSelfHosted === true ||
    cluster.remainingWorkers === 'upgrading' ||
    isStoppedByKill(cluster, now);
  return waitsForTenant(overridesWindow, cluster) || (isInTenantsHands && hasStalled(member, now));
}

export function hasHadItsTurn(cluster: MemberCluster, now: Date): boolean {
  const starts = [cluster.begunAt ?? '', ...unfinishedUpgrades(cluster).map((c) => c.lastTransitionTime)];
  return starts.some((at) => now.getTime() - Date.parse(at) >= LONGEST_TURN_MS);
}

/**
 * Only causes that the tenant controls count. If a failing backup store parked clusters, each in turn would get the
 * versions, and all would upgrade at once when the store returns.
 */
const waitsForTenant = (overridesWindow: boolean, cluster: MemberCluster): boolean =>
  cluster.held !== undefined ||
  cluster.state === 'Scaling' ||
  cluster.isStartedByTenant === true ||
  cluster.failsHealthCheck === true ||
  cluster.remainingWorkers === 'blocked' ||
  hasOwnChange(cluster) ||
  unfinishedUpgrades(cluster).some(
    ({ reason }) => TENANT_WAITS.includes(reason) || (reason === 'OutsideWindow' && !overridesWindow),
  );
