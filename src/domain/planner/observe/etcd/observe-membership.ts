/**
 * Derives the etcd member list from the machines' reports; it is unknown unless they agree. A departing machine is a
 * member until it has left, and a lost machine still owns its member.
 */
import type { EtcdMember, Membership } from '../../../quorum/etcd-membership';
import type { EtcdFacts } from '../../../machines/machine-facts';
import { oncePer } from '../../../shared/once-per';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { reportedHostname } from '../../../machines/reported-names';

const fingerprint = (etcd: EtcdFacts): string =>
  etcd.members
    .map((m) => `${m.id}:${m.isLearner}`)
    .sort()
    .join(',');

type Reporter = Pick<MachineView, 'gone' | 'facts'>;

const etcdOf = (machine: Reporter): EtcdFacts | undefined => (machine.gone ? undefined : machine.facts?.etcd);

/** Whether etcd members report different member lists, as they may briefly during a membership change. */
export const doMembersDisagree = (machines: readonly Reporter[]): boolean =>
  new Set(reportersOf(machines).map((m) => (m.facts?.etcd ? fingerprint(m.facts.etcd) : ''))).size > 1;

export const observeMembership = oncePer((snapshot: ClusterSnapshot): Membership => {
  const machines = snapshot.machines.filter((m) => m.role === 'control-plane');
  const reporters = reportersOf(machines);
  const [first] = reporters;
  if (first?.facts?.etcd === undefined) {
    return { known: false, reason: 'no-answer' };
  }
  if (doMembersDisagree(machines)) {
    return { known: false, reason: 'members-disagree' };
  }
  const times = reporters.map((m) => m.factsAt?.getTime() ?? 0);
  const { members } = first.facts.etcd;
  const unlisted = machines.filter((m) => !members.some(({ id }) => id === knownMemberId(m)));
  return {
    known: true,
    members: members.map((member) => joinMachine(member, machines, unlisted)),
    seenAt: new Date(Math.min(...times)),
    alarms: [...new Set(reporters.flatMap((m) => etcdOf(m)?.alarms ?? []))],
  };
});

/** Ignores etcd members that have no leader if others have one, because a partitioned member's list may be stale. */
function reportersOf<M extends Reporter>(machines: readonly M[]): readonly M[] {
  const reporting = machines.filter((m) => etcdOf(m) !== undefined);
  const led = reporting.filter((m) => etcdOf(m)?.leaderId !== undefined);
  return led.length > 0 ? led : reporting;
}

export const knownMemberId = (machine: MachineView): string | undefined =>
  etcdOf(machine)?.memberId ?? machine.history.memberId;

/**
 * Matches an etcd member to a machine by member ID, then by hostname: a learner cannot report its ID, and a wiped
 * machine gets a new one.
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
