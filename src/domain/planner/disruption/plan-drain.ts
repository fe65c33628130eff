/**
 * Drains a machine before it reboots, within disruption budgets and a time limit, and uncordons machines that stay.
 * The platform's own upgrades and reboots are deferred if a budget still blocks them at the limit. A tenant's reboot of a
 * healthy worker keeps waiting for the budget.
 * A machine without a Node or a working kubelet reboots without a drain. See `plan-removal-drain.ts` for removals.
 */
import { counted } from '../../shared/counted';
import { firstFew } from '../../shared/first-few';
import { NOTHING, waitFor, type Decision, type Contribution } from '../model/cluster-plan';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { step, type ClusterStep, type StepOf } from '../model/cluster-step';
import { findApiServer } from '../observe/health/find-api-server';
import { hasReturned, isUpgrading, observeRollout } from '../observe/changes/observe-talos-versions';
import { haltedRollouts } from '../observe/changes/config-status';
import { waitsForReboot } from '../observe/changes/waits-for-reboot';
import {
  areBudgetsOverridden,
  currentBlock,
  describeBudgets,
  goalOf,
  holdsTenantChange,
  isPlatformWork,
} from '../observe/changes/platform-work';
import {
  isRebootDeferred,
  rebootHoldOf,
  talosHoldOf,
  imageRollbackHoldOf,
} from '../observe/changes/upgrade-hold';
import { hasTimedOut } from '../observe/health/has-timed-out';
import { rolloutMachines } from '../observe/supply/member-machines';
import { isDepartureUnderWay } from '../../machines/departure';
import { removalRecordedAt } from '../observe/supply/read-departure';
import type { BlockedDrain } from '../model/stored/rollout';
import type { NodeDrain } from '../model/stored/machine-removal';
import { rollbackOfImage } from '../observe/changes/observe-rollback';
import { machinesToRenew } from '../observe/changes/observe-renewal';
import { isMachineReady } from '../observe/health/machine-health';

/** How long a drain may take, unless the machine's set has another limit. */
export const DRAIN_LIMIT_MS = 5 * 60_000;
/** Delay between pod eviction attempts. A PodDisruptionBudget allows more evictions once other pods become ready. */
export const DRAIN_RETRY_MS = 5_000;
/** How long the drain before a reboot waits for an available API server. */
const NO_API_LIMIT_MS = 60_000;

/** Plans the drain before a reboot; undefined once it is done. `since` is when the machine was first due to go down. */
export function drainFirst(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  since: Date,
  reboot: BlockedDrain['kind'],
): Decision | undefined {
  const { drain, facts } = machine;
  const isServing = facts?.contact === 'configured' && facts.nodeReady === true;
  // Its drain was for a removal, and ends with its return.
  if (isServing && machine.departure.state === 'Returning') {
    return waitFor({ on: machine.hostname, cause: 'ReturningToService' });
  }
  // A leaving worker's drain belongs to its removal, and giving it up would allow the wipe.
  if (drain?.endedAt !== undefined || !isServing || isDepartureUnderWay(machine.departure)) {
    return undefined;
  }
  const end = drain && endDrain(snapshot, machine, drain, reboot);
  if (end !== undefined) {
    return draining(machine, { steps: [end], waiting: [] });
  }
  const peer = findApiServer(snapshot, machine);
  if (peer === undefined) {
    const isEarly = snapshot.now.getTime() - since.getTime() < NO_API_LIMIT_MS;
    const mayReturn = drain !== undefined || (hasPeers(snapshot, machine) && isEarly);
    return mayReturn
      ? draining(machine, waitFor({ on: machine.hostname, cause: 'KubernetesApi', machine }))
      : undefined;
  }
  return evictPods(snapshot, machine, { viaMachineId: peer.id });
}

export const draining = ({ hostname }: MachineView, next: Contribution): Decision => ({
  ...next,
  holds: `${hostname} is being drained`,
});

/** Plans the next attempt to evict a machine's pods, or waits until it is due. */
export function evictPods(
  { now }: ClusterSnapshot,
  machine: MachineView,
  terms: Pick<StepOf<'DrainNode'>, 'viaMachineId' | 'awaitsVolumes'>,
): Decision {
  const { id: machineId, hostname, drain } = machine;
  if (drain !== undefined && now.getTime() - drain.triedAt.getTime() < DRAIN_RETRY_MS) {
    const cause = drain.failure === undefined ? 'Draining' : 'DrainFailing';
    return draining(machine, waitFor({ on: hostname, cause, machine, drain }));
  }
  const because = 'the node must be drained before it goes down';
  return draining(machine, {
    steps: [step('DrainNode', hostname, because, { machineId, ...terms })],
    waiting: [],
  });
}

export const drainLimitOf = ({ sets }: ClusterSnapshot, { setId }: MachineView): number =>
  sets.find(({ id }) => id === setId)?.drainLimitMs ?? DRAIN_LIMIT_MS;

export const hasDrainTimeout = ({ sets }: ClusterSnapshot, { setId }: MachineView): boolean =>
  sets.some(({ id, drainLimitMs }) => id === setId && drainLimitMs !== undefined);

/** A failed attempt does not show that the budgets are satisfied. */
export const isRefused = ({ budgets = [], failure }: NodeDrain): boolean =>
  budgets.length > 0 || failure !== undefined;

/** How long evictions have been tried. Pods get the whole time again after a setback, or an outage of the control plane. */
export function triedForMs(
  { cluster }: ClusterSnapshot,
  { startedAt, triedAt }: NodeDrain,
  setbacks: readonly (Date | undefined)[],
): number {
  const starts = [startedAt, cluster.availableSince, ...setbacks];
  return triedAt.getTime() - Math.max(...starts.map((at) => at?.getTime() ?? 0));
}

/** Whether a tenant's reboot waits for budgets without a limit. No phase of a CA rotation may skip a machine. */
const awaitsBudgets = (
  snapshot: ClusterSnapshot,
  machine: MachineView,
  reboot: BlockedDrain['kind'],
): boolean =>
  machine.role === 'worker' &&
  isMachineReady(machine) &&
  !hasDrainTimeout(snapshot, machine) &&
  snapshot.cluster.caRotation === undefined &&
  !isPlatformWork(snapshot, machine, reboot);

/** Lists the workers that stay, and whose next reboot is a tenant's and waits for their budgets. */
export const pendingWorkerReboots = (snapshot: ClusterSnapshot): MachineView[] =>
  rolloutMachines(snapshot).filter((machine) => {
    if (machine.role !== 'worker' || machine.locked || isUpgrading(machine)) {
      return false;
    }
    const isForImage = isNextToUpgrade(snapshot, machine) || isNextToRollBack(snapshot, machine);
    return (
      (isForImage || isNextToReboot(snapshot, machine)) &&
      awaitsBudgets(snapshot, machine, isForImage ? 'upgrade' : 'config')
    );
  });

/** Ends a drain that has reached its time limit. */
function endDrain(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  drain: NodeDrain,
  reboot: BlockedDrain['kind'],
): ClusterStep | undefined {
  const { id: machineId, hostname } = machine;
  const { startedAt, budgets = [] } = drain;
  const keepsBudgets = isPlatformWork(snapshot, machine, reboot);
  const isForced = keepsBudgets && areBudgetsOverridden(snapshot, reboot);
  const ownLimitMs = drainLimitOf(snapshot, machine);
  const limitMs = isForced ? Math.min(ownLimitMs, DRAIN_LIMIT_MS) : ownLimitMs;
  const isPatient =
    awaitsBudgets(snapshot, machine, reboot) &&
    (isRefused(drain) || triedForMs(snapshot, drain, [drain.blockedAt, drain.failedAt]) < limitMs);
  if (isPatient || !hasTimedOut(snapshot, startedAt, limitMs)) {
    return undefined;
  }
  const because = describeTimeout(drain, limitMs);
  if (!keepsBudgets || isForced || budgets.length === 0) {
    return step('GiveUpDrain', hostname, because, { machineId });
  }
  return deferDrain(snapshot, machine, { kind: reboot, budgets }, because);
}

export function describeTimeout(drain: NodeDrain, limitMs: number): string {
  const cause = drain.failure === undefined ? '' : `: ${drain.failure}`;
  const limit = limitMs % 60_000 === 0 ? counted(limitMs / 60_000, 'minute') : `${limitMs / 1000} seconds`;
  return `${listPods(drain)} could not be evicted within ${limit}${blockedBy(drain)}${cause}`;
}

function deferDrain(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  { kind, budgets }: Pick<BlockedDrain, 'kind' | 'budgets'>,
  because: string,
): ClusterStep {
  const { id: machineId, hostname } = machine;
  const earlier = currentBlock(snapshot, kind);
  const block = {
    machineId,
    kind,
    goal: goalOf(snapshot, machine, kind),
    budgets,
    ...(kind === 'config' && holdsTenantChange(snapshot, machine) && { holdsTenantChange: true as const }),
  };
  const fields = { ...block, since: earlier?.since ?? snapshot.now, isRepeat: earlier !== undefined };
  // It runs alone, so that machines which are drained in parallel cause one notification.
  return { ...step('DeferDrain', hostname, because, fields), disruptive: true };
}

/** Ends the block of a reboot once the machines have their configs, so that the tenant's later reboots are its own. */
export function planBlockEnd(snapshot: ClusterSnapshot): Contribution {
  const { name, maintenance } = snapshot.cluster;
  const block = maintenance?.blockedDrain;
  if (block?.kind !== 'config') {
    return NOTHING;
  }
  const isPending = (m: MachineView): boolean =>
    m.installation === 'ConfigApplied' &&
    (m.configHash !== m.desiredConfigHash || m.configChange !== undefined) &&
    (!m.locked || m.desiredConfigHash === block.goal);
  return rolloutMachines(snapshot).some(isPending)
    ? NOTHING
    : { steps: [step('EndBlockedDrain', name, 'no machine waits for a reboot', {})], waiting: [] };
}

export const blockedBy = ({ budgets = [] }: NodeDrain): string =>
  budgets.length === 0 ? '' : `, because of ${describeBudgets(budgets)}`;

export const begunFirst = (a: MachineView, b: MachineView): number =>
  Number(b.drain !== undefined) - Number(a.drain !== undefined);

const hasPeers = (snapshot: ClusterSnapshot, { id }: MachineView): boolean =>
  snapshot.machines.some((m) => m.setId === controlPlaneSet(snapshot)?.id && m.id !== id && !m.gone);

export const listPods = ({ left }: NodeDrain): string => (left.length === 0 ? 'the pods' : firstFew(left));

/** Uncordons drained machines that are back, or no longer due to go down. */
export function planUncordon(snapshot: ClusterSnapshot): Contribution {
  const back = snapshot.machines.filter(
    (m) => m.drain !== undefined && !m.gone && m.departure.state === 'InService' && !isToGo(snapshot, m),
  );
  const peer = back.length === 0 ? undefined : findApiServer(snapshot);
  if (peer === undefined) {
    return NOTHING;
  }
  const steps = back.map(({ id: machineId, hostname }) =>
    step('UncordonNode', hostname, 'the node stays in service', { machineId, viaMachineId: peer.id }),
  );
  return { steps, waiting: [] };
}

function isToGo(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const set = snapshot.sets.find(({ id }) => id === machine.setId);
  const isDropped = set?.sourceKind === 'machines' && !set.wantedMachineIds.includes(machine.id);
  return (
    removalRecordedAt(snapshot, machine) !== undefined ||
    isDropped ||
    (!machine.locked &&
      (isNextToReboot(snapshot, machine) ||
        machinesToRenew(snapshot).includes(machine) ||
        isNextToUpgrade(snapshot, machine) ||
        isNextToRollBack(snapshot, machine))) ||
    (isUpgrading(machine) && !hasReturned(machine))
  );
}

const isNextToReboot = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  waitsForReboot(machine) &&
  !haltedRollouts(snapshot).has(machine.setId) &&
  !isRebootDeferred(snapshot, machine) &&
  rebootHoldOf(snapshot) === undefined;

/** Whether the machine awaits a Talos upgrade. False while the upgrade is halted or held, so that the machine is uncordoned. */
function isNextToUpgrade(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { behind, isHalted } = observeRollout(snapshot);
  return !isHalted && behind.includes(machine) && talosHoldOf(snapshot) === undefined;
}

const isNextToRollBack = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  rollbackOfImage(snapshot, machine) !== undefined && imageRollbackHoldOf(snapshot) === undefined;
