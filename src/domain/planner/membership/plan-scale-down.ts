/**
 * Chooses a control-plane machine to remove when there are too many, or one is being replaced. Removes one at a
 * time, never the last, and only if etcd keeps quorum.
 */
import { hasOutage } from '../../machines/machine-outages';
import type { Membership } from '../../quorum/etcd-membership';
import { mayRemove } from '../../quorum/check-membership-change';
import { counted } from '../../shared/counted';
import { scaleDownOrder } from '../observe/supply/scale-down-order';
import { NOTHING, waitFor, type Decision } from '../model/cluster-plan';
import {
  controlPlaneSet,
  machinesByRequest,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineSetView,
  type MachineView,
} from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';
import { hasConfig, isLeader } from '../observe/health/machine-health';
import { refusalOf } from '../disruption/membership-change';
import { isVoter, memberOf } from '../observe/etcd/control-plane-removals';
import { servesWorkers } from '../observe/supply/observe-move';
import { aliveRequests } from '../observe/supply/observe-requests';
import { whyNotServing } from '../observe/supply/observe-successor';
import { runningReplacement } from '../observe/changes/observe-upgrade-replacement';
import { providesComponent, whyNeeded } from '../observe/health/needed-machines';
import { isOverloaded } from '../observe/health/observe-overload';
import { waitsForExtension } from '../../machines/boot-waits';
import { componentsOf } from '../observe/health/observe-components';
import { observeSuccession } from '../observe/supply/observe-succession';
import type { WaitOf } from '../model/wait';
import { findReleaseReplacement } from '../observe/changes/release-replacement';
import { discardedByRestore } from '../observe/etcd/unfit-for-restore';

export function planScaleDown(snapshot: ClusterSnapshot, membership: Membership): Decision {
  const set = controlPlaneSet(snapshot);
  if (set === undefined) {
    return NOTHING;
  }
  return set.sourceKind === 'machines'
    ? planNamed(snapshot, set, membership)
    : planRequested(snapshot, set, membership);
}

interface Surplus {
  readonly machine: MachineView | undefined;
  readonly name: string;
  readonly giveUp: ClusterStep;
}

interface Successor {
  readonly machine: MachineView | undefined;
  readonly name: string;
}

function describeOutdated(snapshot: ClusterSnapshot, hasSuccessor: boolean): string {
  if (!hasSuccessor) {
    return "the machine no longer matches its set's machine spec";
  }
  return runningReplacement(snapshot)?.isRenewal === true
    ? 'a new machine has taken over'
    : 'a machine with another Talos version has taken over';
}

function planRequested(snapshot: ClusterSnapshot, set: MachineSetView, membership: Membership): Decision {
  const alive = aliveRequests(snapshot, set.id);
  const count = alive.length - set.replicas;
  if (count <= 0 || discardedByRestore(snapshot).length > 0) {
    return NOTHING;
  }
  const machines = machinesByRequest(snapshot);
  const upgraded = (runningReplacement(snapshot) ?? findReleaseReplacement(snapshot))?.old.requestId;
  const partner = findReleaseReplacement(snapshot)?.partner?.requestId;
  const outdated = alive.filter((r) => r.outdated || r.id === upgraded || r.id === partner);
  const replaced = describeOutdated(snapshot, upgraded !== undefined);
  const because =
    outdated.length > 0
      ? replaced
      : `the control plane has ${counted(count, 'machine')} more than the desired ${set.replicas}`;
  const ordered = [...(outdated.length > 0 ? outdated : alive)].sort(scaleDownOrder(snapshot));
  const { move, restore } = snapshot.cluster;
  if ((move !== undefined && move.state !== 'done') || restore !== undefined) {
    const turnOf = (r: MachineRequestView): number =>
      turnToLeave(snapshot, membership, r, machines.get(r.id));
    ordered.sort((a, b) => turnOf(a) - turnOf(b));
  }
  const spare = withoutNeeded(snapshot, set, ordered);
  if (spare.length === 0) {
    return {
      steps: [],
      waiting: ordered.slice(0, 1).map(({ name }) => ({ on: name, cause: 'SuccessorMissing' })),
    };
  }
  const pool = spare.map((r): Surplus => ({
    machine: machines.get(r.id),
    name: r.name,
    giveUp: step('RequestDeprovision', r.name, because, { requestId: r.id }),
  }));
  const successors = alive
    .filter((r) => outdated.length > 0 && !outdated.includes(r))
    .map(({ id, name }) => ({ machine: machines.get(id), name }));
  return removeSurplus(snapshot, membership, pool, count, successors);
}

/**
 * Around a move or a restore, what is of least use goes first. After a halt, that is what the move added. The leader goes
 * last, so that leadership changes once.
 */
function turnToLeave(
  snapshot: ClusterSnapshot,
  membership: Membership,
  { moveSide }: MachineRequestView,
  machine: MachineView | undefined,
): number {
  if (machine === undefined || !mayWork(machine)) {
    return machine === undefined ? 0 : 1;
  }
  if (!isVoter(membership, machine.id)) {
    return hasConfig(machine) ? 3 : 2;
  }
  const isOld = snapshot.cluster.move?.state === 'halted' && moveSide === 'source';
  return 4 + 4 * Number(servesWorkers(machine)) + 2 * Number(isOld) + Number(isLeader(machine));
}

const mayWork = (machine: MachineView): boolean => !machine.gone && !hasOutage(machine, 'silence');

/**
 * Leaves out the working machines that are needed until their successors exist. Quorum does not protect them while they
 * are outside etcd, as all are during a restore. A successor that has never answered may not boot at all.
 */
function withoutNeeded(
  snapshot: ClusterSnapshot,
  { id: setId, replicas }: MachineSetView,
  ordered: readonly MachineRequestView[],
): readonly MachineRequestView[] {
  if (!snapshot.cluster.wasReady) {
    return ordered;
  }
  const machines = machinesByRequest(snapshot);
  const works = ({ id }: MachineRequestView): boolean => {
    const machine = machines.get(id);
    return (
      machine !== undefined &&
      mayWork(machine) &&
      (hasConfig(machine) || machine.facts?.contact === 'maintenance')
    );
  };
  const spare = aliveRequests(snapshot, setId).filter(works).length - replicas;
  if (spare <= 0) {
    return ordered.filter((request) => !works(request));
  }
  // Only one member leaves at a time, but the machines outside etcd are all given up together.
  const needed = snapshot.cluster.bootstrappedAt === undefined ? ordered.filter(works).slice(spare) : [];
  return ordered.filter((request) => !needed.includes(request));
}

function planNamed(snapshot: ClusterSnapshot, set: MachineSetView, membership: Membership): Decision {
  const wanted = new Set(set.wantedMachineIds);
  const pool = snapshot.machines
    .filter((m) => m.setId === set.id && !wanted.has(m.id))
    .sort(
      (a, b) =>
        Number(isVoter(membership, a.id)) - Number(isVoter(membership, b.id)) || (a.id < b.id ? -1 : 1),
    )
    .map((machine): Surplus => ({
      machine,
      name: machine.hostname,
      giveUp: step('MarkRemoval', machine.hostname, 'removed from the template', {
        machineId: machine.id,
      }),
    }));
  const successors = snapshot.wanted
    .filter((w) => w.setId === set.id)
    .map((w) => ({ machine: snapshot.machines.find(({ id }) => id === w.machineId), name: w.hostname }));
  return removeSurplus(snapshot, membership, pool, pool.length, successors);
}

/**
 * After a resize is taken back, an established member is not on trial. With stale pod statuses it can pass no check until
 * its renewal, which waits for the surplus machines to leave. Its running containers must then be evidence enough.
 */
function servesUnverified(
  snapshot: ClusterSnapshot,
  membership: Membership,
  machine: MachineView | undefined,
): boolean {
  if (machine?.facts?.podStatusesStale !== true) {
    return false;
  }
  const succession = observeSuccession(snapshot);
  return (
    succession?.change === 'resize' &&
    succession.successors.every((one) => one.machine !== machine) &&
    !isOverloaded(machine) &&
    !waitsForExtension(machine.facts) &&
    machine.facts.lacksAgents !== true &&
    isVoter(membership, machine.id) &&
    componentsOf(machine).every((name) => providesComponent(machine, name))
  );
}

/** Removes surplus control-plane machines, starting with those outside etcd. A healthy voter waits for the successors. */
function removeSurplus(
  snapshot: ClusterSnapshot,
  membership: Membership,
  pool: readonly Surplus[],
  count: number,
  successors: readonly Successor[],
): Decision {
  const { bootstrappedAt, bootstrapMachineId } = snapshot.cluster;
  // The machine chosen for bootstrap counts as an etcd member, because this reconcile may bootstrap it.
  const isInEtcd = ({ machine }: Surplus): boolean =>
    machine !== undefined &&
    hasConfig(machine) &&
    (bootstrappedAt !== undefined || (machine.id === bootstrapMachineId && !machine.gone));
  const outside = pool.filter((s) => !isInEtcd(s)).slice(0, count);
  if (outside.length > 0) {
    return { steps: outside.map((s) => s.giveUp), waiting: [] };
  }
  const [first] = pool;
  if (first === undefined) {
    return NOTHING;
  }

  const awaited = successors.filter(({ machine }) => !servesUnverified(snapshot, membership, machine));
  const awaitedBy = ({ machine }: Surplus): WaitOf<'SuccessorNotReady'>['successors'] =>
    awaited.flatMap((successor) => {
      const why = whyNotServing(snapshot, successor.machine, machine);
      return why === undefined ? [] : { name: successor.name, why };
    });
  const isBroken = first.machine !== undefined && !isVoter(membership, first.machine.id);
  const replaced = pool.filter((one) => isBroken || awaitedBy(one).length === 0);
  if (replaced.length === 0) {
    return waitFor({ on: first.name, cause: 'SuccessorNotReady', successors: awaitedBy(first) });
  }
  // If the control plane needs them all, `withoutServiceLoss` reports the wait.
  const spare = replaced.filter(
    ({ machine }) => machine === undefined || whyNeeded(snapshot, machine) === undefined,
  );
  const due = spare.length > 0 ? spare : replaced;
  const checked = due.map((s) => ({ ...s, verdict: checkRemoval(snapshot, membership, s) }));
  const next = checked.find((s) => s.verdict === undefined || s.verdict.allowed);
  if (next !== undefined) {
    return { steps: [next.giveUp], waiting: [] };
  }
  const verdict = checked[0]?.verdict;
  return verdict === undefined || verdict.allowed
    ? NOTHING
    : {
        ...waitFor({ on: first.name, cause: 'QuorumRule', change: 'scale down', refusal: verdict.reason }),
        // Without an etcd member list only a repair or a rebuild can help, so the waiting scale-down must not block them.
        ...(membership.known && { holds: `${first.name} is waiting to leave the control plane` }),
        refused: [refusalOf(first.giveUp.type, first.name, verdict)],
      };
}

/** Checks whether etcd keeps quorum without a machine. Undefined if the machine is not an etcd member. */
function checkRemoval(
  { now }: ClusterSnapshot,
  membership: Membership,
  { machine }: Surplus,
): ReturnType<typeof mayRemove> | undefined {
  const terms = { now, changeInFlight: false };
  if (!membership.known || machine === undefined) {
    return mayRemove(membership, '', terms);
  }
  const member = memberOf(membership, machine.id);
  return member === undefined ? undefined : mayRemove(membership, member.id, terms);
}
