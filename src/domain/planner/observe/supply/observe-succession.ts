/** Finds the new control-plane machines that have yet to prove themselves, and the machines that they are to replace. */
import { MINUTE_MS } from '../../../shared/units';
import {
  controlPlaneSet,
  isInService,
  machinesByRequest,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineSetView,
  type MachineView,
} from '../../model/cluster-snapshot';
import { isVoter, stayingControlPlane } from '../etcd/control-plane-removals';
import { observeMembership } from '../etcd/observe-membership';
import { controlPlaneRequests, isMoving } from './observe-move';
import { isBeingRemoved } from './read-departure';
import { findReleaseReplacement } from '../changes/release-replacement';

/** A call to leave etcd has ended by then. */
const LEAVE_CALL_MS = 5 * MINUTE_MS;

export interface Successor {
  readonly name: string;
  /** Undefined if the template lists the machine. */
  readonly request: MachineRequestView | undefined;
  readonly machine: MachineView | undefined;
}

export interface Succession {
  /**
   * In a `join`, machines are added to a control plane that grows or is repaired, and wait for no old one. In a `return`,
   * one with the working release replaces a member that another release has broken.
   */
  readonly change: 'upgrade' | 'renewal' | 'return' | 'resize' | 'move' | 'listing' | 'join';
  /** It includes those whose removal has begun and can still be taken back. */
  readonly olds: readonly MachineView[];
  /** From the newest to the oldest. */
  readonly successors: readonly Successor[];
}

/** Undefined while no machine serves that a new one could be compared with. */
export function observeSuccession(snapshot: ClusterSnapshot): Succession | undefined {
  const set = controlPlaneSet(snapshot);
  if (set === undefined || !isInService(snapshot) || snapshot.cluster.restore !== undefined) {
    return undefined;
  }
  const { old, request, successor } = findReleaseReplacement(snapshot) ?? {};
  if (old !== undefined && request !== undefined) {
    return {
      change: 'return',
      olds: [old],
      successors: [{ name: request.name, request, machine: successor }],
    };
  }
  return set.sourceKind === 'machines' ? ofListed(snapshot, set) : ofRequested(snapshot);
}

function ofListed(snapshot: ClusterSnapshot, { wantedMachineIds }: MachineSetView): Succession {
  const staying = stayingControlPlane(snapshot);
  const olds = snapshot.machines.filter(
    (m) => m.role === 'control-plane' && !wantedMachineIds.includes(m.id) && m.removal?.leftAt === undefined,
  );
  const successors = staying
    .filter(({ id }) => wantedMachineIds.includes(id))
    .sort((a, b) => (b.configAppliedAt?.getTime() ?? 0) - (a.configAppliedAt?.getTime() ?? 0))
    .map((machine) => ({ name: machine.hostname, request: undefined, machine }));
  return { change: olds.length > 0 ? 'listing' : 'join', olds, successors };
}

function ofRequested(snapshot: ClusterSnapshot): Succession {
  const machines = machinesByRequest(snapshot);
  const isUpgraded = (machine: MachineView | undefined): boolean =>
    machine?.upgradeReplacement?.state === 'running';
  const isOld = ({ id, outdated }: MachineRequestView): boolean => outdated || isUpgraded(machines.get(id));
  const olds = snapshot.requests.filter(isOld).flatMap((request) => {
    const machine = machines.get(request.id);
    return machine?.role === 'control-plane' && mayStay(snapshot, request, machine) ? machine : [];
  });
  // A resize that is taken back outdates the new machines, and the established members are not on trial.
  const isEstablished = ({ id }: MachineRequestView): boolean => {
    const { firstSeenAt, history } = machines.get(id) ?? {};
    const isOlder = (old: MachineView): boolean => firstSeenAt !== undefined && firstSeenAt < old.firstSeenAt;
    return history?.healthyAt !== undefined && olds.length > 0 && olds.every(isOlder);
  };
  const successors = controlPlaneRequests(snapshot)
    .filter((request) => !isEstablished(request))
    .filter(({ id }) => !isUpgraded(machines.get(id)))
    .filter(({ outdated }) => !outdated || olds.some(isUpgraded))
    .reverse()
    .map((request) => ({ name: request.name, request, machine: machines.get(request.id) }));
  if (olds.some(isUpgraded)) {
    const isRenewal = olds.some((old) => isUpgraded(old) && old.upgradeReplacement?.isRenewal === true);
    return { change: isRenewal ? 'renewal' : 'upgrade', olds: olds.filter(isUpgraded), successors };
  }
  const replacing = isMoving(snapshot) ? 'move' : 'resize';
  return { change: olds.length > 0 ? replacing : 'join', olds, successors };
}

function mayStay(snapshot: ClusterSnapshot, request: MachineRequestView, machine: MachineView): boolean {
  if (!isBeingRemoved(request)) {
    return true;
  }
  const { leaveAskedAt, leftAt, failedAt } = machine.removal ?? {};
  const hasNotLeft =
    leaveAskedAt === undefined ||
    (snapshot.now.getTime() - leaveAskedAt.getTime() >= LEAVE_CALL_MS &&
      isVoter(observeMembership(snapshot), machine.id));
  return (
    hasNotLeft &&
    (leftAt ?? failedAt ?? request.gateOpenedAt ?? request.isAtLostSite) === undefined &&
    machine.history.memberId !== undefined &&
    !machine.gone &&
    !snapshot.remediations.some(({ requestId }) => requestId === request.id)
  );
}
