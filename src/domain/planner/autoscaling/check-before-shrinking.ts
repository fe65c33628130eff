/**
 * The autoscaler drains a Node before it tells Quorate. So the template's health checks run regularly while it could remove
 * a worker with a data disk, and it may do so only while they pass.
 */
import { MINUTE_MS } from '../../shared/units';
import { awaitHealthChecks, FRESH_MS, runningRound } from '../disruption/await-health-checks';
import { removalRound } from '../disruption/await-turn';
import { NOTHING, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineSetView } from '../model/cluster-snapshot';
import { dataDiskDepartures, hasDataDisks } from '../observe/supply/observe-data-disks';

/** A pass must outlast the next run: the autoscaler forgets an unneeded Node whenever its pool may not shrink. */
const PASS_VALID_MS = FRESH_MS + 10 * MINUTE_MS;

/** The subject of the autoscaler's rounds. That of any other removal is a hostname, which cannot have parentheses. */
export const AUTOSCALER_SUBJECT = '(autoscaler)';

const roundOf = (snapshot: ClusterSnapshot): string => removalRound(snapshot, AUTOSCALER_SUBJECT);

/** Finds a pool for whose sake the checks must run. */
export function findCheckedPool(snapshot: ClusterSnapshot): MachineSetView | undefined {
  const mayShrink = (set: MachineSetView): boolean =>
    set.autoscale !== undefined && set.replicas > set.autoscale.min && hasDataDisks(snapshot, set);
  return snapshot.cluster.spec.healthChecks?.length ? snapshot.sets.find(mayShrink) : undefined;
}

/** The rounds of rollouts and removals have priority, because the cluster stores only one. */
export function planShrinkChecks(snapshot: ClusterSnapshot): Contribution {
  const pool = findCheckedPool(snapshot);
  const { healthChecks, recovery, restore } = snapshot.cluster;
  if (pool === undefined || (recovery ?? restore) !== undefined || dataDiskDepartures(snapshot).length > 0) {
    return NOTHING;
  }
  const round = roundOf(snapshot);
  const isInUse =
    healthChecks !== undefined &&
    healthChecks.round !== round &&
    (runningRound(snapshot) !== undefined ||
      healthChecks.results.some(({ checkedAt }) => snapshot.now.getTime() - checkedAt < FRESH_MS));
  const next = { target: pool.name, type: 'the autoscaler drains a worker with a data disk' };
  return isInUse ? NOTHING : (awaitHealthChecks(snapshot, round, next) ?? NOTHING);
}

export function doChecksAllowShrinking(snapshot: ClusterSnapshot): boolean {
  const { spec, healthChecks } = snapshot.cluster;
  const results = healthChecks?.round === roundOf(snapshot) ? healthChecks.results : [];
  return (spec.healthChecks ?? []).every((check) =>
    results.some(
      ({ name, passedAt = 0 }) => name === check.name && snapshot.now.getTime() - passedAt < PASS_VALID_MS,
    ),
  );
}
