/**
 * etcd has two members while an only machine is replaced, or while it grows to three, and loses its quorum with either
 * voter. Each acknowledged write is on both voters, so the one that still runs has all the data.
 */
import { hasOutage, servesKubernetes } from '../../../machines/machine-outages';
import { isInService, type ClusterSnapshot, type MachineView } from '../../model/cluster-snapshot';
import { hasConfig } from '../health/machine-health';
import { confirmedPower } from '../../../machines/machine-presence';
import { waitsToJoin } from './quorum-loss';

export interface BrokenPair {
  /** Neither of its APIs answers. */
  readonly lost: MachineView;
  /** Its etcd runs, and has no leader. */
  readonly other: MachineView;
  /** The other machine was seen to be a voter, and was never told to leave. */
  readonly isDataComplete: boolean;
  /** From when neither machine was seen to serve. An earlier backup may lack writes. */
  readonly since: Date;
}

export function findBrokenPair(snapshot: ClusterSnapshot): BrokenPair | undefined {
  const { cluster, machines } = snapshot;
  const pair = machines.filter((m) => m.role === 'control-plane' && hasConfig(m) && !isOutsideEtcd(m));
  if (pair.length !== 2 || hasThirdMember(snapshot) || !isInService(snapshot) || cluster.restore) {
    return undefined;
  }
  const lost = pair.find((machine) => hasOutage(machine, 'silence'));
  const other = pair.find(waitsForLeader);
  return lost && other && describePair(snapshot, lost, other);
}

/** Talos joins etcd by itself, so a machine with a config counts as a possible voter until something rules that out. */
function isOutsideEtcd(machine: MachineView): boolean {
  const { facts, gone, history, removal, resetSentAt } = machine;
  if (removal?.leftAt === undefined) {
    return waitsToJoin(machine) && history.memberId === undefined;
  }
  const isWiped = resetSentAt !== undefined || facts?.contact === 'maintenance';
  const hasNoEtcd = facts?.contact === 'configured' && facts.services?.['etcd']?.state !== 'Running';
  return isWiped || hasNoEtcd || gone || confirmedPower(machine) === 'stopped';
}

/** Whether etcd has listed a member that is neither of the two. */
const hasThirdMember = ({ cluster, machines }: ClusterSnapshot): boolean =>
  cluster.strays.length > 0 ||
  machines.some(({ facts }) => (facts?.etcd?.members ?? []).filter(({ isLearner }) => !isLearner).length > 2);

function describePair(
  { cluster }: ClusterSnapshot,
  lost: MachineView,
  other: MachineView,
): BrokenPair | undefined {
  const stoppedAt = other.history.outages?.etcd?.since;
  if (stoppedAt === undefined) {
    return undefined;
  }
  // The other machine's outage may have begun with its Talos API alone, while etcd still took writes.
  const since = new Date(Math.max(stoppedAt.getTime(), lost.history.silentSince?.getTime() ?? 0));
  // A machine keeps its member ID through a restore, so it must have voted since.
  const hasVoted = stoppedAt > (cluster.bootstrappedAt ?? stoppedAt);
  return { lost, other, since, isDataComplete: hasVoted && isCompleteVoter(other) };
}

/**
 * Finds a machine that has served since the survivor's backup was taken. Restoring that backup would lose writes. A
 * probe cannot tell a member without a leader from one that is only too slow to answer. An only member always has one.
 */
export function findRevivedSurvivor({ cluster, machines }: ClusterSnapshot): MachineView | undefined {
  const { isFromSurvivor, leavesRelease, takenAt } = cluster.restore ?? {};
  const hasServed = ({ role, gone, facts, history: { apiReturnedAt } }: MachineView): boolean =>
    role === 'control-plane' &&
    !gone &&
    facts !== undefined &&
    (servesKubernetes(facts) ||
      (facts.etcd?.leaderId !== undefined && leavesRelease !== true) ||
      (apiReturnedAt !== undefined && takenAt !== undefined && apiReturnedAt > takenAt));
  return isFromSurvivor === true ? machines.find(hasServed) : undefined;
}

/** Talos lists etcd's alarms through the leader, so a probe may get no status from such a member at all. */
function waitsForLeader(machine: MachineView): boolean {
  const { contact, services, etcd, kubernetesReady } = machine.facts ?? {};
  return (
    contact === 'configured' &&
    services?.['etcd']?.state === 'Running' &&
    etcd?.leaderId === undefined &&
    kubernetesReady !== true &&
    hasOutage(machine, 'etcd')
  );
}

/** A learner lists no alarms, so only a voter with a leader has ever shown its member ID. */
const isCompleteVoter = ({ history, facts, removal }: MachineView): boolean =>
  history.memberId !== undefined && facts?.etcd?.isLearner !== true && removal?.leaveAskedAt === undefined;
