/** Recognizes a new machine whose installation has failed, and whether another attempt is possible. */
import type { InstallFailure } from '../../../link/install-failure';
import { hasOutage } from '../../../machines/machine-outages';
import { MINUTE_MS } from '../../../shared/units';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { observeMembership } from '../etcd/observe-membership';

/** Talos tries a pull for 20 minutes and logs each error only once. The rest is for its reboot to be noticed. */
const PULL_LIMIT_MS = 30 * MINUTE_MS;
/** A rebooted machine can call the link before a probe has found it unreachable. */
const NOTICE_MS = 2 * MINUTE_MS;

const mayBeInstalled = ({ history }: MachineView): boolean =>
  (history.disk ?? history.healthyAt ?? history.memberId) !== undefined;

/** The logged failure that still keeps the machine from starting. */
export function currentInstallFailure(
  { now }: ClusterSnapshot,
  machine: MachineView,
): InstallFailure | undefined {
  const { installFailure: failure, facts, gone } = machine;
  if (failure === undefined || gone) {
    return undefined;
  }
  if (!mayBeInstalled(machine)) {
    return failure;
  }
  // Talos pulls a service's image while it prepares the service.
  const states = ['kubelet', 'etcd'].map((id) => facts?.services?.[id]?.state);
  const isRecent = now.getTime() - failure.at.getTime() < PULL_LIMIT_MS;
  const isPulling = (isRecent && states.includes('Preparing')) || states.includes('Failed');
  return failure.kind === 'pull' && isPulling ? failure : undefined;
}

/** Whether the machine is unreachable, and has also shown that it restarted without an installed Talos. */
export function hasLostLink(machine: MachineView): boolean {
  const { rejoin, installFailure, history } = machine;
  if (rejoin === undefined || history.silentSince === undefined || mayBeInstalled(machine)) {
    return false;
  }
  const hasCalled = (rejoin.lostAt?.getTime() ?? 0) >= history.silentSince.getTime() - NOTICE_MS;
  const hasGivenUp =
    installFailure?.kind === 'install' && installFailure.at.getTime() > (rejoin.askedAt?.getTime() ?? 0);
  return hasCalled || hasGivenUp;
}

/** Whether the machine's provider should restart it with a fresh secret, and safely can. */
export function needsRejoin(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { rejoin, power, locked, replacementAsked } = machine;
  return (
    hasLostLink(machine) &&
    hasOutage(machine, 'silence') &&
    rejoin?.isPending !== true &&
    power !== undefined &&
    !locked &&
    replacementAsked === undefined &&
    !mayHoldEtcd(snapshot, machine)
  );
}

/** Once etcd may exist, only its member list can show that a machine is no member. */
function mayHoldEtcd(snapshot: ClusterSnapshot, { id, role }: MachineView): boolean {
  const { bootstrappedAt, bootstrapSentAt, bootstrapMachineId } = snapshot.cluster;
  if (role === 'worker' || (bootstrappedAt ?? bootstrapSentAt) === undefined) {
    return false;
  }
  const membership = observeMembership(snapshot);
  return (
    bootstrapMachineId === id ||
    !membership.known ||
    membership.members.some(({ machineId = id }) => machineId === id)
  );
}

/**
 * Whether the machine will get another attempt to install Talos. A replacement would meet the same cause, so it is
 * left for a machine that has not come back within `limitMs` of its restart.
 */
export function awaitsInstallRetry(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  limitMs: number,
): boolean {
  const { rejoin, installFailure, facts } = machine;
  if (rejoin === undefined || mayBeInstalled(machine)) {
    return false;
  }
  const isWithin = (at: Date | undefined, ms: number): boolean =>
    at !== undefined && snapshot.now.getTime() - at.getTime() < ms;
  return (
    needsRejoin(snapshot, machine) ||
    (rejoin.askedAt !== undefined && facts?.contact === 'maintenance') ||
    isWithin(rejoin.askedAt, limitMs) ||
    isWithin(installFailure?.at, PULL_LIMIT_MS)
  );
}
