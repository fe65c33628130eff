/** Repairs tried before a machine is replaced: restart the kubelet, reboot, power-cycle. None loses data. */
import { hasOutage } from '../../machines/machine-outages';
import { confirmedPower } from '../../machines/machine-presence';
import { REPAIR_ACTIONS, type Repair, type RepairAction } from '../../machines/repair';
import { mayDisrupt } from '../../quorum/check-membership-change';
import { MINUTE_MS } from '../../shared/units';
import { waitFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { holdsLastCopy } from '../observe/etcd/last-copy';
import { memberOf } from '../observe/etcd/control-plane-removals';
import { observeMembership } from '../observe/etcd/observe-membership';
import { awaitRunningBackup, tryBackup } from '../disruption/await-backup';
import { hasHungTooLong, maySpareHungMachine, NODE_STILL_READY } from './hung-talos-api';
import { needsOverloadReboot } from './lone-overload';
import { NOT_MACHINE_FAULT } from './replacement-rules';
import { isOverloaded, OVERLOADED } from '../observe/health/observe-overload';
import type { HealthProblem } from '../observe/health/unhealthy-machines';
import type { ReplacementRefusal } from '../model/refusal';

/** How long to wait for a machine to recover after each repair action, before trying the next. */
export const REPAIR_WAIT_MS: Readonly<Record<RepairAction, number>> = {
  RestartKubelet: 2 * MINUTE_MS,
  Reboot: 5 * MINUTE_MS,
  PowerCycle: 5 * MINUTE_MS,
  PowerOn: 5 * MINUTE_MS,
};
/** A machine that fails again within this time after a repair gets the next repair action, not the first. */
export const RELAPSE_MS = 60 * MINUTE_MS;

export const REPAIR_WORDS: Readonly<Record<RepairAction, string>> = {
  RestartKubelet: 'restarting its kubelet',
  Reboot: 'rebooting it',
  PowerCycle: 'power-cycling it',
  PowerOn: 'powering it on',
};

/** Reasons for refusing to replace a machine that also rule out repairing it. */
const NO_REPAIR_REASONS: readonly ReplacementRefusal[] = [
  'Kept',
  'Locked',
  'NotOwned',
  'RemediationPaused',
  'RepairOff',
  OVERLOADED,
];
/** Reasons for refusing to replace the only control-plane machine. They still allow repairing it. */
const ONLY_MACHINE: readonly ReplacementRefusal[] = ['NotLost', 'BackupRequired'];

/**
 * Plans a machine's next repair action, or waits for the previous one. Undefined if no action is left. `refusal` is why
 * the machine may not be replaced now.
 */
export function planRepair(
  snapshot: ClusterSnapshot,
  problem: HealthProblem,
  refusal: ReplacementRefusal | undefined,
): Contribution | undefined {
  const { machine } = problem;
  if (refusal === OVERLOADED) {
    return planOverloadReboot(snapshot, problem);
  }
  if (!isRepairable(snapshot, machine, refusal)) {
    return undefined;
  }
  const last = lastRepair(snapshot, problem);
  if (last !== undefined && isUnderWay(snapshot, last)) {
    return waitFor({ on: machine.hostname, cause: 'Repairing', problem, action: last.action });
  }
  if (refusal === NODE_STILL_READY) {
    return planHungRepair(snapshot, problem);
  }
  const untried = REPAIR_ACTIONS.slice(last === undefined ? 0 : REPAIR_ACTIONS.indexOf(last.action) + 1);
  const action = untried.find((one) => applies(one, machine) && isSafe(snapshot, one, machine, refusal));
  return action === undefined ? undefined : sendRepair(snapshot, machine, { action }, problem);
}

/** A member that alone is overloaded gets one reboot, and no other repair. */
function planOverloadReboot(snapshot: ClusterSnapshot, problem: HealthProblem): Contribution | undefined {
  const { machine } = problem;
  const last = lastRepair(snapshot, problem);
  if (last?.action === 'Reboot' && isUnderWay(snapshot, last)) {
    return waitFor({ on: machine.hostname, cause: 'Repairing', problem, action: last.action });
  }
  const isDue =
    needsOverloadReboot(snapshot, machine) &&
    isRepairable(snapshot, machine, undefined) &&
    applies('Reboot', machine) &&
    isSafe(snapshot, 'Reboot', machine, undefined);
  return isDue ? sendRepair(snapshot, machine, { action: 'Reboot' }, problem) : undefined;
}

function planHungRepair(snapshot: ClusterSnapshot, problem: HealthProblem): Contribution | undefined {
  const { machine } = problem;
  if (
    !applies('PowerCycle', machine) ||
    wasPowerCycled(snapshot, machine) ||
    !maySpareHungMachine(snapshot, machine)
  ) {
    return undefined;
  }

  return hasHungTooLong(snapshot, machine)
    ? sendRepair(snapshot, machine, { action: 'PowerCycle' }, problem)
    : waitFor({ on: machine.hostname, cause: 'TalosApiHung', problem });
}

/** Whether its last power cycle was recent, or its Talos API has not answered since. */
const wasPowerCycled = ({ now }: ClusterSnapshot, { repair, history }: MachineView): boolean =>
  repair?.action === 'PowerCycle' &&
  (now.getTime() - repair.at.getTime() < RELAPSE_MS || (history.returnedAt ?? repair.at) <= repair.at);

/** Whether an unhealthy machine may be power-cycled now. `refusal` is why it may not be replaced. */
export const mayPowerCycle = (
  snapshot: ClusterSnapshot,
  machine: MachineView,
  refusal: ReplacementRefusal | undefined,
): boolean => isRepairable(snapshot, machine, refusal) && isSafe(snapshot, 'PowerCycle', machine, refusal);

/** Plans a repair step. One that stops etcd first waits for a running backup, and for a new one of the last copy. */
export function sendRepair(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  planned: Omit<Repair, 'at'>,
  { message, since }: Pick<HealthProblem, 'message' | 'since'>,
): Contribution {
  const { id: machineId, hostname, role } = machine;
  const { action } = planned;
  const stopsEtcd = role === 'control-plane' && (action === 'Reboot' || action === 'PowerCycle');
  const { waiting, ...backup } =
    stopsEtcd && holdsLastCopy(snapshot, machine) ? tryBackup(snapshot, 'request', since) : {};
  const repair = step('RepairMachine', hostname, `${message}; ${REPAIR_WORDS[action]}`, {
    machineId,
    checkedAt: snapshot.now,
    ...planned,
    ...backup,
  });
  return (
    waiting ??
    (stopsEtcd ? awaitRunningBackup(snapshot, hostname) : undefined) ?? {
      steps: [{ ...repair, disruptive: role === 'control-plane' }],
      waiting: [],
    }
  );
}

/** Finds the control-plane machine that a repair is rebooting or power-cycling. No other is disrupted meanwhile. */
export const restartingMachine = (snapshot: ClusterSnapshot): MachineView | undefined =>
  snapshot.machines
    .filter((machine) => !isBackOverloaded(machine))
    .find(
      ({ role, gone, repair, repairAsked, history }) =>
        role === 'control-plane' &&
        !gone &&
        (repair?.action === 'Reboot' || repair?.action === 'PowerCycle') &&
        isUnderWay(snapshot, repair) &&
        (repairAsked !== undefined || !hasBootedSince(repair, history)) &&
        // A machine may look healthy just after a repair was sent, while its reboot is still pending.
        (history.unhealthySince !== undefined ||
          (repair.request === undefined
            ? snapshot.now.getTime() - repair.at.getTime() < 2 * MINUTE_MS
            : repair.request.at === repairAsked?.at.toISOString())),
    );

/** It will not become healthy, so a resize must not wait for that. */
function isBackOverloaded(machine: MachineView): boolean {
  const { repair, repairAsked, history, facts } = machine;
  const isBack = repair !== undefined && (history.returnedAt ?? repair.at) > repair.at;
  return isBack && repairAsked === undefined && facts?.etcd?.leaderId !== undefined && isOverloaded(machine);
}

/** A requested restart is over when the machine has booted, so a later failure is a new one. */
const hasBootedSince = ({ request }: Repair, { bootId }: MachineView['history']): boolean =>
  request?.replaces !== undefined && bootId !== undefined && bootId !== request.replaces;

/** A machine that was never healthy, or that a restore wipes anyway, is replaced without trying repairs. */
const isRepairable = (
  snapshot: ClusterSnapshot,
  machine: MachineView,
  refusal: ReplacementRefusal | undefined,
): boolean =>
  (refusal === undefined || !NO_REPAIR_REASONS.includes(refusal)) &&
  !machine.gone &&
  machine.replacementAsked === undefined &&
  (holdsLastCopy(snapshot, machine) ||
    (machine.history.healthyAt !== undefined && snapshot.cluster.bootstrappedAt !== undefined));

const isUnderWay = ({ now }: ClusterSnapshot, { action, at }: Repair): boolean =>
  now.getTime() - at.getTime() < REPAIR_WAIT_MS[action];

/** A requested repair from before the problem began says nothing about what helps against it. */
const lastRepair = (
  { now }: ClusterSnapshot,
  { machine: { repair }, since }: HealthProblem,
): Repair | undefined =>
  repair !== undefined &&
  (repair.at >= since || (repair.request === undefined && now.getTime() - repair.at.getTime() < RELAPSE_MS))
    ? repair
    : undefined;

function applies(action: RepairAction, machine: MachineView): boolean {
  const { facts, power } = machine;
  const isStopped = confirmedPower(machine) === 'stopped';
  switch (action) {
    // The kubelet is the only relevant service that the Talos API can restart.
    case 'RestartKubelet':
      return (
        facts?.stage === 'running' &&
        (facts.services?.['kubelet']?.healthy === false ||
          facts.nodeReady === false ||
          Object.values(facts.staticPods ?? {}).includes(false))
      );
    case 'Reboot':
      return facts?.contact === 'configured';
    case 'PowerCycle':
      return power !== undefined && !isStopped && facts?.contact !== 'maintenance';
    case 'PowerOn':
      return isStopped;
  }
}

function isSafe(
  snapshot: ClusterSnapshot,
  action: RepairAction,
  machine: MachineView,
  refusal: ReplacementRefusal | undefined,
): boolean {
  if (action === 'PowerOn') {
    return true;
  }
  if (refusal === NOT_MACHINE_FAULT) {
    return action === 'RestartKubelet';
  }
  if (refusal === NODE_STILL_READY) {
    return hasHungTooLong(snapshot, machine) && maySpareHungMachine(snapshot, machine);
  }
  if (refusal !== undefined && refusal !== 'NoWorkingRelease') {
    // Do not reboot the only control-plane machine while it may serve: that would cause an outage.
    return (
      ONLY_MACHINE.includes(refusal) && (action === 'RestartKubelet' || hasOutage(machine, 'kubernetes'))
    );
  }
  const membership = observeMembership(snapshot);
  const member = memberOf(membership, machine.id);
  const terms = { now: snapshot.now, changeInFlight: false, singleMemberCovered: false };
  return (
    action === 'RestartKubelet' || member === undefined || mayDisrupt(membership, member.id, terms).allowed
  );
}
