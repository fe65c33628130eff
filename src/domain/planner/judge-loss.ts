/**
 * A control plane is lost when the voters that may still come back are no quorum (behavior table 1). Nothing is done about
 * it by itself: removing members would lose what is left, and only people know whether a machine returns.
 */
import { quorumOf, votersOf } from '../quorum/etcd-membership';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from './cluster-snapshot';
import { hasConfig } from './machine-health';
import { observeMembership } from './observe-membership';

/** A machine that is silent for longer is not expected back. */
export const LOST_AFTER_MS = 15 * 60_000;

export interface Loss {
  readonly voters: number;
  /** Of them those that do not come back. */
  readonly lost: number;
  readonly quorum: number;
  /** Since when the last of them has been away. */
  readonly since: Date;
}

export function judgeLoss(snapshot: ClusterSnapshot): Loss | undefined {
  const set = controlPlaneSet(snapshot);
  if (set === undefined || snapshot.cluster.bootstrappedAt === undefined) {
    return undefined;
  }
  const membership = observeMembership(snapshot);
  if (!membership.known && membership.reason === 'members-disagree') {
    return undefined;
  }
  // While no member tells the list, every machine that has its config counts as one.
  const voters = membership.known
    ? votersOf(membership.members).map(({ machineId }) => snapshot.machines.find((m) => m.id === machineId))
    : snapshot.machines.filter((m) => m.setId === set.id && hasConfig(m));
  const times = voters.flatMap((machine) => lostSince(snapshot, machine) ?? []);
  const quorum = quorumOf(voters.length);
  return times.length > 0 && voters.length - times.length < quorum
    ? { voters: voters.length, lost: times.length, quorum, since: new Date(Math.max(...times)) }
    : undefined;
}

function lostSince({ now }: ClusterSnapshot, machine: MachineView | undefined): number | undefined {
  const since = (machine?.history.unhealthySince ?? now).getTime();
  if (machine === undefined || machine.gone) {
    return since;
  }
  const isSilent = machine.facts?.contact === 'unreachable' && machine.facts.kubernetesAnswers !== true;
  return isSilent && now.getTime() - since >= LOST_AFTER_MS ? since : undefined;
}

export const lossWords = ({ voters, lost, quorum }: Loss): string =>
  `${lost} of ${voters} etcd members are lost, and ${quorum} are needed: only a backup brings the cluster back`;
