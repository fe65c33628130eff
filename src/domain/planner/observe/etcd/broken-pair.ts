/**
 * A one-machine control plane has two etcd members while its machine is replaced, and loses its quorum with either
 * voter. Each acknowledged write is on both voters, so the one that still runs has all the data.
 */
import { hasOutage } from '../../../machines/machine-outages';
import {
  controlPlaneSet,
  isInService,
  type ClusterSnapshot,
  type MachineView,
} from '../../model/cluster-snapshot';
import { hasConfig } from '../health/machine-health';

export interface BrokenPair {
  /** Neither of its APIs answers. */
  readonly lost: MachineView;
  /** Its etcd runs, and has no leader. */
  readonly other: MachineView;
  /** The other machine was seen to be a voter, and was never told to leave. */
  readonly isDataComplete: boolean;
  /** When the other machine's etcd stopped serving. */
  readonly since: Date;
}

export function findBrokenPair(snapshot: ClusterSnapshot): BrokenPair | undefined {
  const set = controlPlaneSet(snapshot);
  const pair = snapshot.machines.filter(
    (m) => m.setId === set?.id && hasConfig(m) && m.removal?.leftAt === undefined,
  );
  if (set?.replicas !== 1 || pair.length !== 2 || !isInService(snapshot) || snapshot.cluster.restore) {
    return undefined;
  }
  const lost = pair.find((machine) => hasOutage(machine, 'silence'));
  const other = pair.find(waitsForLeader);
  const since = other?.history.outages?.etcd?.since;
  return lost && other && since && { lost, other, since, isDataComplete: isCompleteVoter(other) };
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

const isCompleteVoter = ({ history, facts, removal }: MachineView): boolean =>
  history.memberId !== undefined && facts?.etcd?.isLearner !== true && removal?.leaveAskedAt === undefined;
