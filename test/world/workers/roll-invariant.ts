/** The invariant of a pool's roll, checked before each step. */
import type { ClusterSnapshot } from '../../../src/domain/planner/model/cluster-snapshot';
import type { ClusterStep } from '../../../src/domain/planner/model/cluster-step';
import type { Surroundings } from '../universe/talos-api';

/** How many workers must remain when this request's machine is replaced; undefined if it is removed for another reason. */
function floorFor({ sets, requests }: ClusterSnapshot, requestId: string): number | undefined {
  const request = requests.find(({ id }) => id === requestId);
  const set = sets.find(({ id, role }) => id === request?.setId && role === 'worker');
  const pools = sets.filter(({ role, retired }) => role === 'worker' && !retired);
  const wanted = pools.reduce((sum, { replicas }) => sum + replicas, 0);
  const advance = pools.some(({ maxSurge }) => maxSurge === 0) ? 1 : 0;
  if (set?.turnover?.swap !== undefined) {
    return Math.min(wanted, set.turnover.swap.leaving) - advance;
  }
  return set !== undefined && request?.outdated === true ? set.replicas - advance : undefined;
}

/** A roll takes a running worker away only if enough others have really booted, and never overrides a budget. */
export function rollKeepsWorkers(
  world: Surroundings,
  step: ClusterStep,
  snapshot: ClusterSnapshot,
): string | undefined {
  const { cluster, machines, requests } = snapshot;
  if (step.type === 'GiveUpDrain') {
    const { requestId = '', drain } = machines.find(({ id }) => id === step.machineId) ?? {};
    const isLeaving = requests.some(
      ({ id, deprovisionRequestedAt }) => id === requestId && deprovisionRequestedAt,
    );
    return isLeaving && floorFor(snapshot, requestId) !== undefined && drain?.budgets?.length
      ? `the drain of ${step.target} is given up against a budget`
      : undefined;
  }
  if (step.type !== 'RequestDeprovision' || cluster.deleteRequestedAt !== undefined) {
    return undefined;
  }
  const hasRun = machines.some(
    ({ requestId, history, gone }) => requestId === step.requestId && history.healthyAt && !gone,
  );
  // A dead worker whose replacement a person requested takes nothing away.
  const isGivenUp =
    machines.some(({ requestId, replacementAsked }) => requestId === step.requestId && replacementAsked) &&
    !world.center.machines.some((m) => m.requestId === step.requestId && m.isUp);
  const floor = hasRun && !isGivenUp ? floorFor(snapshot, step.requestId) : undefined;
  const staying = requests.filter(
    ({ id, deprovisionRequestedAt }) => id !== step.requestId && !deprovisionRequestedAt,
  );
  const left = world.center.machines.filter(
    (m) => m.config?.role === 'worker' && staying.some(({ id }) => id === m.requestId),
  );
  return floor !== undefined && left.length < floor
    ? `${step.target} is removed, which leaves ${left.length} workers of the ${floor} that must stay`
    : undefined;
}
