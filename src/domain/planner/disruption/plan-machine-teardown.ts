/**
 * Tears down one machine: reset it, allow deprovisioning, wait for the provider, delete its record. An unreachable
 * machine delays this only until a deadline, and the skipped reset is recorded.
 */
import { waitsForExtension } from '../../machines/boot-waits';
import { hasOutageFor } from '../../machines/machine-outages';
import { NOTHING, waitFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineRequestView, MachineView } from '../model/cluster-snapshot';
import { step, type ClusterStep, type GateReason } from '../model/cluster-step';
import { hasConfig } from '../observe/health/machine-health';
import { isProviderOffline } from '../observe/supply/observe-requests';
import { CONFIG_SETTLE_MS } from '../observe/changes/config-status';
import { announceWipe } from './announce-wipe';
import { keepsLocalVolumes } from './departure-transitions';
import { isBeingRemoved } from '../observe/supply/read-departure';
import { unwipedMachines } from '../observe/etcd/observe-restore';
import { keepsMemberVolumes } from '../observe/supply/repaired-volumes';

/** How long an unreachable machine or an unconfirmed reset delays deprovisioning. */
export const RESET_DEADLINE_MS = 5 * 60_000;
/** How long reset calls to a reachable machine must keep failing before it is deprovisioned without a wipe. */
export const RESET_RETRY_MS = 3 * RESET_DEADLINE_MS;
/** The pause between two calls to shut a machine down. */
export const SHUT_DOWN_AGAIN_MS = 30_000;

/** A machine still running this long after a reset call has lost the call, for example in a power cut. */
const RESET_LOST_MS = 60_000;

const WAITING = 'waiting' as const;

type End = GateReason | typeof WAITING | 'reset';

/** Decides whether a departing machine still needs a reset, must be waited for, or may be deprovisioned. */
function checkEnd(now: Date, machine: MachineView, requestedAt: Date): End {
  const contact = machine.facts?.contact;
  if (machine.gone) {
    return 'MachineGone';
  }
  if (!hasConfig(machine)) {
    return 'NeverConfigured';
  }
  if (contact === 'maintenance' && !mayStillInstall(now, machine, requestedAt)) {
    return 'ResetConfirmed';
  }
  const triedMs = resetTriedMs(machine, requestedAt);
  const needsCall =
    machine.resetSentAt === undefined
      ? triedMs < RESET_RETRY_MS
      : triedMs < RESET_DEADLINE_MS && hasLostReset(now, machine);
  if (contact === 'configured' && needsCall) {
    return 'reset';
  }
  const isLate = now.getTime() - (machine.resetSentAt ?? requestedAt).getTime() >= RESET_DEADLINE_MS;
  const wasTried = machine.resetSentAt !== undefined || contact === 'configured';
  return isLate && (wasTried || hasOutageFor(machine, 'talos', RESET_DEADLINE_MS, now))
    ? 'ResetSkipped'
    : WAITING;
}

/** A reset would wipe the local volumes or the etcd data for which the provider keeps the disks. */
function chooseEnd(snapshot: ClusterSnapshot, machine: MachineView, requestedAt: Date): End {
  const end = checkEnd(snapshot.now, machine, requestedAt);
  const { deleteRequestedAt, restore } = snapshot.cluster;
  if (
    end === 'reset' &&
    deleteRequestedAt === undefined &&
    restore?.leavesRelease === true &&
    unwipedMachines(snapshot).includes(machine)
  ) {
    return 'ResetSkipped';
  }
  return deleteRequestedAt === undefined && keepsDisks(snapshot, machine, end) ? 'DisksKept' : end;
}

/** A provider may still have the disks of a machine that is gone. A worker's transition asks it to keep those. */
function keepsDisks(snapshot: ClusterSnapshot, machine: MachineView, end: End): boolean {
  const isUnwiped = end === 'reset' || end === 'ResetSkipped';
  return machine.role === 'worker'
    ? isUnwiped && keepsLocalVolumes(snapshot, machine)
    : (isUnwiped || end === 'MachineGone') && keepsMemberVolumes(machine);
}

const latest = (one: Date, other: Date): Date => (other > one ? other : one);

/**
 * The time between the first and the latest reset call of a machine's teardown. It grows only when a call is made, so a
 * paused or blocked teardown does not use up a reachable machine's deadline.
 */
function resetTriedMs({ resetAttempts }: MachineView, requestedAt: Date): number {
  return resetAttempts === undefined
    ? 0
    : resetAttempts.lastAt.getTime() - latest(requestedAt, resetAttempts.firstAt).getTime();
}

function hasLostReset(now: Date, { facts, resetSentAt = now }: MachineView): boolean {
  const isUp = facts !== undefined && (facts.stage === 'running' || waitsForExtension(facts));
  return isUp && now.getTime() - resetSentAt.getTime() >= RESET_LOST_MS;
}

export function isWiped(now: Date, machine: MachineView, requestedAt: Date): boolean {
  const end = checkEnd(now, machine, requestedAt);
  return end !== 'reset' && end !== WAITING;
}

/**
 * A machine that just accepted a config can still look like maintenance mode before it installs. If its answer was lost,
 * the config was sent at some time before the teardown began.
 */
export function mayStillInstall(now: Date, machine: MachineView, requestedAt: Date): boolean {
  const { installation, configAppliedAt, resetSentAt } = machine;
  const sentAt = installation === 'ConfigSent' ? requestedAt : configAppliedAt;
  return (
    resetSentAt === undefined && sentAt !== undefined && now.getTime() - sentAt.getTime() < CONFIG_SETTLE_MS
  );
}

/** Plans a machine's next teardown step. `requestedAt` is when its removal or the cluster's teardown began. */
export function planMachineTeardown(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  request: MachineRequestView | undefined,
  requestedAt: Date,
): Contribution {
  const end = chooseEnd(snapshot, machine, requestedAt);
  const { id: machineId, hostname } = machine;
  const isAnnounced = machine.resetSentAt !== undefined || keepsMemberVolumes(machine);
  const wiping = isAnnounced ? {} : announceWipe(snapshot, machine);
  if (end === 'reset') {
    return {
      steps: [step('ResetMachine', hostname, 'no longer needed', { machineId, ...wiping })],
      waiting: [],
    };
  }
  if (end === WAITING) {
    return waitFor({
      on: hostname,
      cause: machine.resetSentAt === undefined ? 'ResetUnreachable' : 'ResetNotConfirmed',
    });
  }
  if (machine.requestId === undefined) {
    return {
      steps: [step('ReleaseMachine', hostname, `no longer needed (${end})`, { machineId, ...wiping })],
      waiting: [],
    };
  }
  return request === undefined || request.gateOpenedAt !== undefined
    ? { steps: [], waiting: [] }
    : {
        steps: [
          step('OpenGate', request.name, `machine teardown is complete (${end})`, {
            requestId: request.id,
            reason: end,
            ...wiping,
          }),
        ],
        waiting: [],
      };
}

/**
 * Plans the teardown of a machine whose reset must not be skipped. One that keeps its volumes waits for more voters
 * instead. A forced removal leaves the machine running.
 */
export function planWipe(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  request: MachineRequestView,
  requestedAt: Date,
): Contribution {
  if (request.endForced !== undefined) {
    return forget(request, `removal was forced without a wipe: ${request.endForced.reason}`, true);
  }
  return checkEnd(snapshot.now, machine, requestedAt) === 'reset' && !keepsMemberVolumes(machine)
    ? planMachineTeardown(snapshot, machine, request, requestedAt)
    : waitFor({ on: machine.hostname, cause: 'NotWiped', request });
}

const forget = (
  { id: requestId, name }: MachineRequestView,
  because: string,
  forced = false,
): Contribution => ({
  steps: [step('ForgetRequest', name, because, { requestId, forced })],
  waiting: [],
});

/** Acts on a person's decision about a machine that its provider cannot prove to be ours, also one that never joined. */
export function planDecidedEnd(request: MachineRequestView): ClusterStep[] {
  const { id: requestId, name, undecided } = request;
  if (undecided?.approvedAt !== undefined) {
    const { approvedAt } = undecided;
    return [step('RequestDeprovision', name, 'the deletion was approved', { requestId, approvedAt })];
  }
  const isAbandoned = undecided !== undefined && request.endForced !== undefined;
  return isAbandoned && !isBeingRemoved(request)
    ? [step('RequestDeprovision', name, 'removal was forced', { requestId })]
    : [];
}

/** `awaitProviders` states what the request waits for between these steps. */
export function planRequestTeardown(request: MachineRequestView, hasMachine: boolean): Contribution {
  const { id: requestId, name } = request;
  if (request.phase === 'Deprovisioned') {
    return forget(request, 'the provider destroyed the machine');
  }
  if (!isBeingRemoved(request)) {
    return {
      steps: [step('RequestDeprovision', name, 'the cluster is being deleted', { requestId })],
      waiting: [],
    };
  }
  const decided = planDecidedEnd(request);
  if (decided.length > 0) {
    return { steps: decided, waiting: [] };
  }
  if (request.neverClaimed) {
    return forget(request, 'no agent claimed the request');
  }
  if (!hasMachine && request.gateOpenedAt === undefined) {
    return {
      steps: [
        step('OpenGate', name, 'the request has no machine to reset', {
          requestId,
          reason: 'NeverProvisioned',
        }),
      ],
      waiting: [],
    };
  }
  const { gateOpenedAt, endForced, undecided } = request;
  if (gateOpenedAt === undefined || endForced === undefined) {
    return NOTHING;
  }
  if (undecided !== undefined) {
    return forget(request, `removal was forced without a deletion: ${endForced.reason}`, true);
  }
  return isProviderOffline(request)
    ? forget(request, `removal was forced while the provider is offline: ${endForced.reason}`, true)
    : NOTHING;
}
