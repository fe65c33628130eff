/**
 * Detects permanent quorum loss: the etcd voters that may still return are not a majority. It is not repaired
 * automatically, because only a person knows whether a machine will return.
 */
import { hasOutageFor } from '../../../machines/machine-outages';
import { quorumOf, votersOf } from '../../../quorum/etcd-membership';
import { controlPlaneSet, type ClusterSnapshot, type MachineView } from '../../model/cluster-snapshot';
import { mayServe } from '../health/is-available';
import { hasConfig } from '../health/machine-health';
import { observeMembership } from './observe-membership';
import { REBUILD_ACTOR } from './observe-restore';

/** A machine unreachable for longer than this is not expected to return. */
export const LOST_AFTER_MS = 15 * 60_000;

export interface Loss {
  readonly voters: number;
  readonly lost: number;
  readonly quorum: number;
  /** When the last of the lost etcd voters became unavailable. */
  readonly since: Date;
}

export function detectQuorumLoss(snapshot: ClusterSnapshot): Loss | undefined {
  const set = controlPlaneSet(snapshot);
  if (set === undefined || snapshot.cluster.bootstrappedAt === undefined || mayServe(snapshot)) {
    return undefined;
  }
  const membership = observeMembership(snapshot);
  if (!membership.known && membership.reason === 'members-disagree') {
    return undefined;
  }
  // Without an etcd member list, every configured control-plane machine counts as a voter, unless it waits to join.
  const voters = membership.known
    ? votersOf(membership.members).map(({ machineId }) => snapshot.machines.find((m) => m.id === machineId))
    : snapshot.machines.filter((m) => m.setId === set.id && hasConfig(m) && !waitsToJoin(m));
  const times = voters.flatMap((machine) => lostSince(snapshot, machine) ?? []);
  const quorum = quorumOf(voters.length);
  // A voter that was heard from recently may only be slow, and the silent ones may then be part of its quorum.
  const mayHaveQuorum =
    voters.filter((machine) => machine?.gone === false).length >= quorum &&
    voters.some((m) => m?.facts?.contact === 'unreachable' && lostSince(snapshot, m) === undefined);
  return times.length > 0 && voters.length - times.length < quorum && !mayHaveQuorum
    ? { voters: voters.length, lost: times.length, quorum, since: new Date(Math.max(...times)) }
    : undefined;
}

/** It answers, has not been healthy since its installation or wipe, and its etcd has not started. */
export const waitsToJoin = ({ facts, history }: MachineView): boolean =>
  facts?.contact === 'configured' &&
  facts.etcd === undefined &&
  facts.services?.['etcd']?.state === 'Preparing' &&
  (history.healthyAt === undefined || history.milestones !== undefined);

function lostSince({ now }: ClusterSnapshot, machine: MachineView | undefined): number | undefined {
  const isLost =
    machine === undefined || machine.gone || hasOutageFor(machine, 'silence', LOST_AFTER_MS, now);
  return isLost ? (machine?.history.unhealthySince ?? now).getTime() : undefined;
}

/** Returns a harmless explanation for members that look lost, if there is one. A restore would then discard live data. */
export function doubtLoss({ cluster, machines }: ClusterSnapshot): string | undefined {
  if (cluster.recovery !== undefined) {
    return "Quorate's records may be older than the machines, so the members may only be unknown to it";
  }
  const members = machines.filter((m) => m.role === 'control-plane' && hasConfig(m) && !m.gone);
  const mistimed = members.find(({ facts }) => facts?.certificateFault !== undefined);
  if (mistimed !== undefined) {
    return `${mistimed.hostname} still answers, and only the dates of a certificate are wrong`;
  }
  const unknown = members.find(({ facts }) => facts?.contact === 'foreign');
  return (
    unknown &&
    `${unknown.hostname} still answers, with a certificate of an unknown CA, so its CAs may be newer than Quorate's records`
  );
}

export function describeLoss(snapshot: ClusterSnapshot, { voters, lost, quorum }: Loss): string {
  const doubt = doubtLoss(snapshot);
  return doubt === undefined
    ? `${lost} of ${voters} etcd members are lost, and quorum needs ${quorum}: restore from a backup`
    : `${lost} of ${voters} etcd members cannot be reached, and quorum needs ${quorum}; ${doubt}`;
}

/** The loss of quorum, unless a person has already chosen a restore or a deletion. */
export function unrestoredLoss(snapshot: ClusterSnapshot): Loss | undefined {
  const { deleteRequestedAt, restore } = snapshot.cluster;
  const isRestoring = restore !== undefined && restore.by !== REBUILD_ACTOR;
  return deleteRequestedAt === undefined && !isRestoring ? detectQuorumLoss(snapshot) : undefined;
}
