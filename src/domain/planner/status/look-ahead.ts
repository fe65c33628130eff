/**
 * Finds when the passage of time alone would change an idle cluster's plan, so that the next reconcile is never late
 * and no rule has to report its own deadline. Runs the planner once if nothing changes within the limit, and about
 * fifteen more times otherwise.
 */
import type { ClusterPlan } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';

/** Returns the milliseconds until the passage of time changes the cluster's plan, at most `limitMs`. */
export function lookAhead(snapshot: ClusterSnapshot, plan: ClusterPlan, limitMs: number): number {
  const present = outline(plan);
  const isSame = (ms: number): boolean => outline(planCluster(projectSnapshot(snapshot, ms))) === present;
  if (isSame(limitMs)) {
    return limitMs;
  }
  // A binary search finds when the plan changes, because a deadline that has passed stays passed.
  let same = 0;
  let other = limitMs;
  while (other - same > 1) {
    const middle = Math.floor((same + other) / 2);
    [same, other] = isSame(middle) ? [middle, other] : [same, middle];
  }
  return other;
}

/** Projects the cluster's snapshot `ms` into the future, assuming that probes find the machines unchanged. */
function projectSnapshot(snapshot: ClusterSnapshot, ms: number): ClusterSnapshot {
  const later = (date: Date): Date => new Date(date.getTime() + ms);
  const machines = snapshot.machines.map((machine) =>
    machine.factsAt === undefined ? machine : { ...machine, factsAt: later(machine.factsAt) },
  );
  return { ...snapshot, now: later(snapshot.now), machines };
}

/** Summarizes a plan for comparison with another. Messages are omitted, because they may contain elapsed times. */
function outline({ steps, state, conditions, stuck, verdict }: ClusterPlan): string {
  return JSON.stringify([
    state,
    [verdict.reason, verdict.alarm],
    steps.map(({ type, target }) => [type, target]),
    conditions.map(({ type, status, reason }) => [type, status, reason]),
    stuck.map(({ name, waitsFor }) => [name, waitsFor]),
  ]);
}
