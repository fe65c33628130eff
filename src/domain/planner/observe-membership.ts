/**
 * The etcd member list of a cluster out of what its machines report: all that answer must agree, else it is unknown. A
 * machine on its way out is a member until it has left, and a machine that is gone still owns the member it had.
 */
import type { EtcdMember, Membership } from '../quorum/etcd-membership';
import type { EtcdFacts } from '../machine/machine-facts';
import { oncePer } from '../shared/once-per';
import type { ClusterSnapshot, MachineView } from './cluster-snapshot';
import { reportedHostname } from '../machine/reported-names';

const fingerprint = (etcd: EtcdFacts): string =>
  etcd.members
    .map((m) => `${m.id}:${m.isLearner}`)
    .sort()
    .join(',');

type Told = Pick<MachineView, 'gone' | 'facts'>;

const etcdOf = (machine: Told): EtcdFacts | undefined => (machine.gone ? undefined : machine.facts?.etcd);

/** Also when they were asked at different moments of one change. */
export const doMembersDisagree = (machines: readonly Told[]): boolean =>
  new Set(voicesOf(machines).map((m) => (m.facts?.etcd ? fingerprint(m.facts.etcd) : ''))).size > 1;

export const observeMembership = oncePer((snapshot: ClusterSnapshot): Membership => {
  const machines = snapshot.machines.filter((m) => m.role === 'control-plane');
  const voices = voicesOf(machines);
  const [first] = voices;
  if (first?.facts?.etcd === undefined) {
    return { known: false, reason: 'no-answer' };
  }
  if (doMembersDisagree(machines)) {
    return { known: false, reason: 'members-disagree' };
  }
  const times = voices.map((m) => m.factsAt?.getTime() ?? 0);
  const { members } = first.facts.etcd;
  const unlisted = machines.filter((m) => !members.some(({ id }) => id === knownMemberId(m)));
  return {
    known: true,
    members: members.map((member) => joinMachine(member, machines, unlisted)),
    seenAt: new Date(Math.min(...times)),
    alarms: [...new Set(voices.flatMap((m) => etcdOf(m)?.alarms ?? []))],
  };
});

/** A member that knows no leader may be cut off and have an old list: it has no say where others know one. */
function voicesOf<M extends Told>(machines: readonly M[]): readonly M[] {
  const reporting = machines.filter((m) => etcdOf(m) !== undefined);
  const led = reporting.filter((m) => etcdOf(m)?.leaderId !== undefined);
  return led.length > 0 ? led : reporting;
}

/** The id of its member as the machine reports it, or reported last. */
export const knownMemberId = (machine: MachineView): string | undefined =>
  etcdOf(machine)?.memberId ?? machine.history.memberId;

/**
 * By the id that the machine reports, or reported last; by hostname only where that one is not in the list: a learner cannot
 * tell its own, and a machine that was wiped is a new member.
 */
function joinMachine(
  member: { id: string; hostname: string; isLearner: boolean },
  machines: readonly MachineView[],
  unlisted: readonly MachineView[],
): EtcdMember {
  const machine =
    machines.find((m) => etcdOf(m)?.memberId === member.id) ??
    machines.find((m) => knownMemberId(m) === member.id) ??
    unlisted.find((m) => etcdOf(m) === undefined && reportedHostname(m) === member.hostname);
  const base = { id: member.id, name: member.hostname, isLearner: member.isLearner } as const;
  return machine === undefined
    ? { ...base, health: 'unknown' }
    : { ...base, health: healthOf(machine), machineId: machine.id };
}

function healthOf(machine: MachineView): EtcdMember['health'] {
  const etcd = etcdOf(machine);
  if (etcd === undefined) {
    return machine.gone ? 'unhealthy' : 'unknown';
  }
  return etcd.alarms.length === 0 && etcd.leaderId !== undefined ? 'healthy' : 'unhealthy';
}
