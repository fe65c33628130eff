/** Where a move to another provider stands. */
import { MINUTE_MS } from '../../../shared/units';
import {
  activeMachines,
  controlPlaneSet,
  machinesByRequest,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineView,
} from '../../model/cluster-snapshot';
import { isVoter } from '../etcd/leaving-machines';
import { observeMembership } from '../etcd/observe-membership';
import { aliveRequests } from './observe-requests';
import { closedWindow, type ClosedWindow } from '../changes/observe-window';
import { hasTimedOut } from '../health/has-timed-out';

/** Shorter than the time after which a starting machine is replaced, which would only repeat the failure. */
export const JOIN_LIMIT_MS = 10 * MINUTE_MS;
/** For a provider that reports neither a machine nor an error. */
const SUPPLY_LIMIT_MS = 30 * MINUTE_MS;

export const isMoving = ({ cluster }: ClusterSnapshot): boolean => cluster.move?.state === 'running';

export const controlPlaneRequests = (snapshot: ClusterSnapshot): readonly MachineRequestView[] =>
  aliveRequests(snapshot, controlPlaneSet(snapshot)?.id ?? '');

export const windowOfMove = (snapshot: ClusterSnapshot): ClosedWindow | undefined =>
  snapshot.cluster.move?.overridesWindow === true ? undefined : closedWindow(snapshot);

/** The window has closed between two members. One that has been added still replaces an old one, which keeps the voters odd. */
export const mustSuspendMove = (snapshot: ClusterSnapshot): boolean =>
  isMoving(snapshot) &&
  windowOfMove(snapshot) !== undefined &&
  controlPlaneRequests(snapshot).length <= (controlPlaneSet(snapshot)?.replicas ?? 0);

/** An address of a new machine that a member has too, or depends on, as when two sites use one private network. */
export function clashingAddress(
  snapshot: ClusterSnapshot,
  { id, role, facts }: MachineView,
): string | undefined {
  if (!isMoving(snapshot) || role !== 'control-plane' || facts?.contact !== 'maintenance') {
    return undefined;
  }
  const taken = activeMachines(snapshot)
    .filter((m) => m.role === 'control-plane' && m.id !== id)
    .flatMap((m) => [...(m.facts?.network?.addresses ?? []), ...(m.facts?.network?.dependsOn ?? [])]);
  return facts.network?.addresses.find((address) => taken.includes(address));
}

/** Why a new machine will not become a member. Without etcd's member list, nothing is concluded. */
export function findMoveFailure(snapshot: ClusterSnapshot): string | undefined {
  const membership = observeMembership(snapshot);
  const machines = machinesByRequest(snapshot);
  const isOlder = (since: Date | undefined, ms: number): boolean =>
    since !== undefined && hasTimedOut(snapshot, since, ms);
  const failureOf = (request: MachineRequestView): string | undefined => {
    const machine = machines.get(request.id);
    if (machine === undefined) {
      const limitMs = request.lastError === undefined ? SUPPLY_LIMIT_MS : JOIN_LIMIT_MS;
      return request.givenUp || isOlder(request.createdAt, limitMs)
        ? `the provider did not create ${request.name}: ${request.lastError ?? 'it reported nothing'}`
        : undefined;
    }
    const clash = clashingAddress(snapshot, machine);
    if (clash !== undefined) {
      return `${machine.hostname} has the address ${clash}, which is in use at the other site; give the sites different networks`;
    }
    const isNew = machine.history.healthyAt === undefined && !isVoter(membership, machine.id);
    return isNew && isOlder(machine.configAppliedAt, JOIN_LIMIT_MS)
      ? `${machine.hostname} did not join etcd; the sites must reach each other on TCP ports 2379 and 2380, or by KubeSpan on UDP port 51820`
      : undefined;
  };
  const newcomers = membership.known
    ? controlPlaneRequests(snapshot).filter((r) => r.isElsewhere !== true)
    : [];
  return newcomers.flatMap((request) => failureOf(request) ?? [])[0];
}
