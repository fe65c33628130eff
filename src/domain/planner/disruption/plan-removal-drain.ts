/**
 * Drains a machine before it is removed. That needs only an API server, so it does not depend on the machine's Talos API.
 * Only a confirmed outage or a person skips the drain. A worker waits for its disruption budgets without a limit,
 * unless its pool's `drainTimeout` overrides them.
 */
import { isRevocable } from '../../machines/departure';
import { waitFor, type Decision } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { findServerForRemoval } from '../observe/health/find-api-server';
import { mayServe } from '../observe/health/is-available';
import { isChangingWhileLeaving, isNodeDown, mayRunPods } from '../observe/health/observe-node';
import { holdsData } from '../observe/supply/observe-data-disks';
import { isBeingReplaced } from '../observe/supply/observe-turnover';
import {
  describeTimeout,
  draining,
  drainLimitOf,
  evictPods,
  hasDrainTimeout,
  isRefused,
  triedForMs,
} from './plan-drain';
import { hasTimedOut } from '../observe/health/has-timed-out';
import type { NodeDrain } from '../model/stored/machine-removal';

/** Puts a machine's drain before `removal`, which is what takes it out of service. */
export function withDrain(snapshot: ClusterSnapshot, machine: MachineView, removal: Decision): Decision {
  const { id: machineId, hostname, drain } = machine;
  // A budget may allow the eviction of pods that are down only because of that change.
  if (isChangingWhileLeaving(snapshot, machine)) {
    return waitFor({ on: hostname, cause: 'ChangeBeforeRemoval' });
  }
  if (!needsDrain(snapshot, machine) || removal.steps.length + removal.waiting.length === 0) {
    return removal;
  }
  const why = whySkipDrain(snapshot, machine);
  if (why !== undefined) {
    const skippedDrain = `${hostname}: removing the machine without a drain, because ${why}`;
    return { ...removal, steps: removal.steps.map((one) => ({ ...one, skippedDrain })) };
  }
  const via = findServerForRemoval(snapshot, machine);
  if (via === undefined) {
    return draining(machine, waitFor({ on: hostname, cause: 'KubernetesApi', machine }));
  }
  const limitMs = drainLimitOf(snapshot, machine);
  if (
    drain !== undefined &&
    triedForMs(snapshot, drain, setbacksOf(snapshot, machine, drain)) >= limitMs &&
    hasTimedOut(snapshot, drain.startedAt, limitMs) &&
    !isHeldByBudget(snapshot, machine)
  ) {
    const giveUp = step('GiveUpDrain', hostname, describeTimeout(drain, limitMs), { machineId });
    return draining(machine, { steps: [giveUp], waiting: [] });
  }
  return evictPods(snapshot, machine, { viaMachineId: via.id, awaitsVolumes: true });
}

/** Whether a machine that is being removed cannot be drained, because no API server is available. */
export const awaitsApiServer = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  needsDrain(snapshot, machine) &&
  whySkipDrain(snapshot, machine) === undefined &&
  findServerForRemoval(snapshot, machine) === undefined;

/** Whether a worker's removal waits, because the API server fails or refuses the calls that drain it. */
export const isDrainFailing = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  machine.drain?.failure !== undefined &&
  awaitsSuccess(machine) &&
  needsDrain(snapshot, machine) &&
  whySkipDrain(snapshot, machine) === undefined;

/** A failed attempt evicts nothing. Only a control plane's repair must not depend on a tenant's webhook. */
const awaitsSuccess = ({ role }: MachineView): boolean => role === 'worker';

/** A pool's own `drainTimeout` overrides a budget, but not for a worker that holds data or is being replaced. */
function keepsBudgets(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  return (
    machine.role === 'worker' &&
    (!hasDrainTimeout(snapshot, machine) ||
      isBeingReplaced(snapshot, machine) ||
      holdsData(snapshot, machine))
  );
}

export const isHeldByBudget = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  !hasDrainEnded(snapshot, machine) &&
  machine.drain !== undefined &&
  isRefused(machine.drain) &&
  keepsBudgets(snapshot, machine) &&
  whySkipDrain(snapshot, machine) === undefined;

const needsDrain = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  !hasDrainEnded(snapshot, machine) && mayRunPods(snapshot, machine);

/** A drain that was given up against a budget, as for a reboot, does not allow a wipe that must keep to the budget. */
function hasDrainEnded(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { endedAt, budgets = [] } = machine.drain ?? {};
  const isRefused = budgets.length > 0 && isRevocable(machine.departure) && keepsBudgets(snapshot, machine);
  return endedAt !== undefined && !isRefused;
}

function whySkipDrain(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  if (machine.drainSkipAsked !== undefined) {
    return `the removal was forced: ${machine.drainSkipAsked.reason}`;
  }
  const isWorker = machine.role === 'worker';
  // Replacing a control-plane machine may be the only way to get an API server again.
  if (!isWorker && !mayServe(snapshot)) {
    return 'every API server is down';
  }
  // Without an API server, nothing says whether a worker's Node still runs pods.
  const isKnown = !isWorker || findServerForRemoval(snapshot, machine) !== undefined;
  return isKnown && isNodeDown(snapshot, machine) ? 'its Node is down' : undefined;
}

const setbacksOf = (
  snapshot: ClusterSnapshot,
  machine: MachineView,
  { blockedAt, failedAt }: NodeDrain,
): (Date | undefined)[] => [
  keepsBudgets(snapshot, machine) ? blockedAt : undefined,
  awaitsSuccess(machine) ? failedAt : undefined,
];
