/**
 * Finds the waits that no planner polls, such as a halt, or that a planner states only between its attempts. They are
 * shown once they are stuck.
 */
import type { ConditionDraft } from '../../shared/condition';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { unrestoredLoss } from '../observe/etcd/quorum-loss';
import {
  awaitingWipe,
  isBlockedByQuorum,
  controlPlaneRemovals,
} from '../observe/etcd/control-plane-removals';
import { observeMembership } from '../observe/etcd/observe-membership';
import { blockedWork } from '../observe/changes/platform-work';
import { currentInstallFailure } from '../observe/health/observe-installation';
import { heldReboots, heldRemovals } from './stuck-drains';
import { overloadedMachines } from '../observe/health/observe-overload';
import { lateRenewal } from './stuck-renewal';
import { failedRollouts } from './stuck-rollouts';
import { heldRotation } from './stuck-rotation';
import { failedSuccessors } from './stuck-successors';
import { isUndoBackupUnderWay } from '../backups/await-undo-backup';
import { latestOf } from '../../shared/latest-of';
import type { Wait } from '../model/wait';
import { activeMachines } from '../observe/supply/member-machines';

export function findLastingWaits(snapshot: ClusterSnapshot, conditions: readonly ConditionDraft[]): Wait[] {
  return [
    ...heldRemovals(snapshot),
    ...heldReboots(snapshot),
    ...resetting(snapshot),
    ...unwiped(snapshot),
    ...withoutQuorum(snapshot),
    ...restoring(snapshot),
    ...held(snapshot, conditions),
    ...failedRollouts(snapshot),
    ...failedSuccessors(snapshot),
    ...blocked(snapshot),
    ...lateRenewal(snapshot),
    ...heldRotation(snapshot),
    ...outdatedAgents(snapshot, conditions),
    ...failedInstallations(snapshot),
    ...halfInstalled(snapshot),
    ...overloaded(snapshot),
  ];
}

function held({ cluster }: ClusterSnapshot, conditions: readonly ConditionDraft[]): Wait[] {
  const { name: on, pause, upgradeHold } = cluster;
  const condition = conditions.find(({ reason }) => reason === 'Paused');
  const holds: Wait[] = [];
  if (pause !== undefined) {
    holds.push({ on, cause: 'Resume', since: pause.at, pause });
  }
  if (condition !== undefined) {
    holds.push({ on, cause: 'ResumeUpgrade', since: upgradeHold?.at, condition });
  }
  return holds;
}

function withoutQuorum(snapshot: ClusterSnapshot): Wait[] {
  const loss = unrestoredLoss(snapshot);
  return loss === undefined
    ? unsparable(snapshot)
    : [{ on: snapshot.cluster.name, cause: 'Restore', ...loss }];
}

/** The time of a transfer does not count: one that stops making progress fails. */
function restoring(snapshot: ClusterSnapshot): Wait[] {
  const { name: on, restore, deleteRequestedAt, bootstrappedAt } = snapshot.cluster;
  if (restore === undefined || deleteRequestedAt !== undefined) {
    return [];
  }
  // The time in which the backup could not be read has its own cause.
  const { readFailure: failure, at, checkedAt, begunAt } = restore;
  if (failure !== undefined) {
    return [{ on, cause: 'RestoreCannotRead', since: failure.since, failure }];
  }
  return begunAt === undefined && isUndoBackupUnderWay(snapshot, restore)
    ? []
    : [{ on, cause: 'RestoreRunning', since: latestOf(at, checkedAt, begunAt, bootstrappedAt) }];
}

function blocked(snapshot: ClusterSnapshot): Wait[] {
  const hold = snapshot.cluster.deleteRequestedAt === undefined ? blockedWork(snapshot) : undefined;
  return hold === undefined
    ? []
    : [{ on: hold.machine.hostname, cause: 'MaintenanceBlocked', since: hold.block.since, ...hold }];
}

/** Only reports the machine: it works for now, and may hold the only copy of etcd. */
const halfInstalled = (snapshot: ClusterSnapshot): Wait[] =>
  activeMachines(snapshot)
    .filter(({ facts }) => facts?.lacksBootLoader === true)
    .map((machine) => ({
      on: machine.hostname,
      cause: 'BootLoaderMissing',
      since: machine.firstSeenAt,
      machine,
    }));

const failedInstallations = (snapshot: ClusterSnapshot): Wait[] =>
  activeMachines(snapshot).flatMap((machine) => {
    const failure = currentInstallFailure(snapshot, machine);
    return failure === undefined
      ? []
      : { on: machine.hostname, cause: 'InstallFailed', since: machine.firstSeenAt, machine, failure };
  });

/** Lists the cluster while an overloaded API server is down. The verdict also names one that serves between its kills. */
function overloaded(snapshot: ClusterSnapshot): Wait[] {
  const { name: on, deleteRequestedAt } = snapshot.cluster;
  const [since] = overloadedMachines(snapshot).flatMap(({ history }) => history.unhealthySince ?? []);
  return since === undefined || deleteRequestedAt !== undefined ? [] : [{ on, cause: 'Overloaded', since }];
}

/** Agents lack the fixes of their new image until they have restarted. */
function outdatedAgents({ cluster }: ClusterSnapshot, conditions: readonly ConditionDraft[]): Wait[] {
  const { name: on, pause, agentsOutdatedSince: since } = cluster;
  const condition = conditions.find(({ type }) => type === 'KonnectivityUpToDate');
  return condition === undefined || condition.reason === 'OutsideWindow' || pause !== undefined
    ? []
    : [{ on, cause: 'AgentRestart', since, condition }];
}

function resetting({ machines, requests }: ClusterSnapshot): Wait[] {
  const open = new Set(requests.filter((r) => r.gateOpenedAt !== undefined).map((r) => r.id));
  return machines
    .filter(
      ({ requestId = '', resetSentAt, gone }) => resetSentAt !== undefined && !gone && !open.has(requestId),
    )
    .map(({ hostname: on, resetSentAt: since }) => ({ on, cause: 'ResetNotConfirmed', since }));
}

const unwiped = (snapshot: ClusterSnapshot): Wait[] =>
  awaitingWipe(snapshot).flatMap(({ machine: { hostname: on, removal }, request }) =>
    request === undefined ? [] : { on, cause: 'NotWiped', since: removal?.leftAt, request },
  );

function unsparable(snapshot: ClusterSnapshot): Wait[] {
  const membership = observeMembership(snapshot);
  return controlPlaneRemovals(snapshot)
    .filter((removal) => !removal.handedOver && isBlockedByQuorum(snapshot, membership, removal))
    .map(({ machine, requestedAt: since }) => ({
      on: machine.hostname,
      cause: 'QuorumAtRisk',
      since,
      machine,
    }));
}
