/** Why a move cannot go on. Only a wait in the provider's queue has no time limit. The messages are for operators. */
import { describeOverlap } from '../../../network/subnet-overlap';
import { MINUTE_MS } from '../../../shared/units';
import {
  machinesByRequest,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineView,
} from '../../model/cluster-snapshot';
import type { MoveView } from '../../model/move-view';
import { isVoter, controlPlaneRemovals, stayingControlPlane } from '../etcd/control-plane-removals';
import { observeMembership } from '../etcd/observe-membership';
import { hasKilledServer } from '../../../machines/machine-history';
import { hasTimedOut } from '../health/has-timed-out';
import { subnetOverlapOf } from '../health/observe-subnets';
import { clashingAddress, controlPlaneRequests, servesWorkers } from './observe-move';
import { isProviderOffline } from './observe-requests';
import { failedMove } from '../changes/standing-failures';
import { leftQueueAt } from './successor-failure';
import { isBeingRemoved } from './read-departure';

/** Shorter than the time after which a starting machine is replaced, which would only repeat the failure. */
export const JOIN_LIMIT_MS = 10 * MINUTE_MS;
/** For any other phase, and for a provider that reports neither a machine nor an error. */
const PHASE_LIMIT_MS = 30 * MINUTE_MS;

export interface MoveFailure {
  readonly message: string;
  readonly isTenantCause?: true;
}

/** Whether a phase that began at `at` has taken `limitMs`. */
type IsOverdue = (at: Date | undefined, limitMs: number) => boolean;

export function findMoveFailure(snapshot: ClusterSnapshot, move: MoveView): MoveFailure | undefined {
  const { clock, isTargetLost, newMachinesAt, state, to } = move;
  if (isTargetLost === true) {
    return { message: `provider ${to} has been declared lost` };
  }
  if (newMachinesAt === 'source' || clock.state === 'stopped') {
    return undefined;
  }
  const failed = failedMove(snapshot.cluster);
  if (failed?.halt !== undefined) {
    return { message: failed.message, ...(failed.cause === 'tenant' && { isTenantCause: true }) };
  }
  const isOverdue: IsOverdue = (at, limitMs) =>
    at !== undefined && hasTimedOut(snapshot, at > clock.since ? at : clock.since, limitMs);
  const machines = machinesByRequest(snapshot);
  const requests = controlPlaneRequests(snapshot).filter(({ moveSide }) => moveSide !== 'source');
  const [overlap] = requests.flatMap(({ id }) => findAddressless(snapshot, machines.get(id)) ?? []);
  if (overlap !== undefined) {
    return overlap;
  }
  const [message] = requests.flatMap((request) => {
    const machine = machines.get(request.id);
    return (
      (machine ? whyNoMember(snapshot, machine, isOverdue) : whyNoMachine(snapshot, request, isOverdue)) ?? []
    );
  });
  if (message !== undefined) {
    return { message };
  }
  if (state !== 'running') {
    return undefined;
  }
  const isStalled = isOverdue(lastProgressOf(snapshot), PHASE_LIMIT_MS);
  return findProtected(snapshot) ?? (isStalled ? describeStall(snapshot) : undefined);
}

/** A machine whose address is inside the cluster's subnets gets no config. Other clusters may still fit its site. */
function findAddressless(
  snapshot: ClusterSnapshot,
  machine: MachineView | undefined,
): MoveFailure | undefined {
  if (machine === undefined || machine.installation === 'ConfigApplied') {
    return undefined;
  }
  const overlap = subnetOverlapOf(snapshot, machine);
  return overlap?.isFatal
    ? { message: describeOverlap(overlap, machine.hostname), isTenantCause: true }
    : undefined;
}

function whyNoMachine(
  snapshot: ClusterSnapshot,
  request: MachineRequestView,
  isOverdue: IsOverdue,
): string | undefined {
  const { name, lastError, givenUp } = request;
  const cause = lastError ?? (isProviderOffline(request) ? 'it is offline' : undefined);
  return givenUp ||
    isOverdue(leftQueueAt(snapshot, request), cause === undefined ? PHASE_LIMIT_MS : JOIN_LIMIT_MS)
    ? `the provider did not create ${name}: ${cause ?? 'it reported nothing'}`
    : undefined;
}

/** Without etcd's member list, or during a restore, a machine that does not join says nothing about its site. */
function whyNoMember(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  isOverdue: IsOverdue,
): string | undefined {
  const { hostname, id, history, configAppliedAt } = machine;
  const clash = clashingAddress(snapshot, machine);
  if (clash !== undefined) {
    return `${hostname} has the address ${clash}, which is in use at the other site; give the sites different networks`;
  }
  const membership = observeMembership(snapshot);
  const canJoin = membership.known && snapshot.cluster.restore === undefined;
  const isNew = history.healthyAt === undefined && !isVoter(membership, id);
  return canJoin && isNew && isOverdue(configAppliedAt, JOIN_LIMIT_MS)
    ? `${hostname} did not join etcd; the sites must reach each other on TCP ports 2379 and 2380, or by KubeSpan on UDP port 51820`
    : undefined;
}

/** A move spares the machines that are locked or excluded from replacement, and halts when only those are left. */
function findProtected(snapshot: ClusterSnapshot): MoveFailure | undefined {
  const left = snapshot.requests.filter(({ moveSide }) => moveSide === 'source');
  const isSpared = (r: MachineRequestView): boolean => !r.outdated && !isBeingRemoved(r);
  return left.length > 0 && left.every(isSpared)
    ? { message: `${left.map(({ name }) => name).join(', ')} is locked or excluded from replacement` }
    : undefined;
}

/** When a machine was last requested, configured or given up. */
function lastProgressOf(snapshot: ClusterSnapshot): Date {
  const times = [
    ...controlPlaneRequests(snapshot).map((request) => leftQueueAt(snapshot, request)),
    ...stayingControlPlane(snapshot).flatMap(({ configAppliedAt }) => configAppliedAt ?? []),
    ...controlPlaneRemovals(snapshot).map(({ requestedAt }) => requestedAt),
  ];
  return new Date(Math.max(0, ...times.map((at) => at.getTime())));
}

function describeStall(snapshot: ClusterSnapshot): MoveFailure {
  const limit = `${PHASE_LIMIT_MS / MINUTE_MS} minutes`;
  const membership = observeMembership(snapshot);
  const voters = stayingControlPlane(snapshot).filter(({ id }) => isVoter(membership, id));
  const agentless = voters.filter(({ facts }) => facts?.lacksAgents === true);
  if (agentless.length > 0 && agentless.length === voters.length) {
    return { message: `no API server has had a konnectivity agent for ${limit}`, isTenantCause: true };
  }
  const unready = voters.find((machine) => !servesWorkers(machine));
  if (unready !== undefined) {
    const fault = agentless.includes(unready) ? 'got no konnectivity agent' : 'was not ready';
    // A conversion may bring the first agents, which the tenant's workers or policies can keep from running.
    const isTenantCause =
      agentless.includes(unready) &&
      (snapshot.cluster.conversion !== undefined || hasKilledServer(unready.history, snapshot.now));
    return {
      message: `the API server of ${unready.hostname} ${fault} within ${limit}`,
      ...(isTenantCause && { isTenantCause }),
    };
  }
  const [leaving] = controlPlaneRemovals(snapshot);
  if (leaving !== undefined) {
    const what = leaving.handedOver ? 'destroyed by its provider' : 'removed';
    return { message: `${leaving.machine.hostname} was not ${what} within ${limit}` };
  }
  return { message: `no member was replaced within ${limit}; run quorate cluster explain for the cause` };
}
