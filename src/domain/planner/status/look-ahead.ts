/**
 * Finds when time alone would change a plan without steps, so that the next reconcile is never late and no rule has
 * to report its own deadline. Runs the planner once if nothing changes within the limit, and about fifteen more times
 * otherwise.
 */
import type { ClusterPlan } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';

/** Milliseconds until the plan changes, at most `limitMs`. */
export function lookAhead(snapshot: ClusterSnapshot, plan: ClusterPlan, limitMs: number): number {
  const present = outline(plan);
  const isSame = (ms: number): boolean => outline(planCluster(seenAgain(snapshot, ms))) === present;
  if (isSame(limitMs)) {
    return limitMs;
  }
  // Binary search works because a deadline that has passed stays passed.
  let [same, other] = [0, limitMs];
  while (other - same > 1) {
    const middle = Math.floor((same + other) / 2);
    [same, other] = isSame(middle) ? [middle, other] : [same, middle];
  }
  return other;
}

/** The snapshot `ms` later, assuming that fresh probes find the machines unchanged. */
function seenAgain(snapshot: ClusterSnapshot, ms: number): ClusterSnapshot {
  const later = (date: Date): Date => new Date(date.getTime() + ms);
  const machines = snapshot.machines.map((machine) =>
    machine.factsAt === undefined ? machine : { ...machine, factsAt: later(machine.factsAt) },
  );
  return { ...snapshot, now: later(snapshot.now), machines };
}

/** A comparable summary of a plan. It omits messages, which may contain elapsed times. */
function outline({ steps, state, conditions, stuck }: ClusterPlan): string {
  return JSON.stringify([
    state,
    steps.map(({ type, target }) => [type, target]),
    conditions.map(({ type, status, reason }) => [type, status, reason]),
    stuck.map(({ name, waitsFor }) => [name, waitsFor]),
  ]);
}
