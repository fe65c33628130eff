/** Recognizes a new machine whose installation has failed, and whether another attempt is possible. */
import type { InstallFailure } from '../../../link/install-failure';
import { hasOutage } from '../../../machines/machine-outages';
import { MINUTE_MS } from '../../../shared/units';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { observeMembership } from '../etcd/observe-membership';

/** How long a logged error counts. Talos retries a pull for 20 minutes without logging it again; 10 more cover its reboot. */
const PULL_LIMIT_MS = 30 * MINUTE_MS;
/** How long before the first failed probe a rebooted machine may have tried to join SideroLink again. */
const PROBE_LAG_MS = 2 * MINUTE_MS;

/** Whether a probe has ever seen Talos on the machine's disk, the machine healthy, or its etcd member. */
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
  // Once Talos is installed, only the pull of a service's image can still block it. That happens in the state `Preparing`.
  const states = ['kubelet', 'etcd'].map((id) => facts?.services?.[id]?.state);
  const isRecent = now.getTime() - failure.at.getTime() < PULL_LIMIT_MS;
  const lacksImage = (isRecent && states.includes('Preparing')) || states.includes('Failed');
  return failure.kind === 'pull' && lacksImage ? failure : undefined;
}

/** Whether the machine is unreachable, and has also shown that it restarted without an installed Talos. */
export function hasLostLink(machine: MachineView): boolean {
  const { rejoin, installFailure, history } = machine;
  if (rejoin === undefined || history.silentSince === undefined || mayBeInstalled(machine)) {
    return false;
  }
  const triedToJoinWithoutIdentity =
    (rejoin.lostAt?.getTime() ?? 0) >= history.silentSince.getTime() - PROBE_LAG_MS;
  const failedSinceLastRejoin =
    installFailure?.kind === 'install' && installFailure.at.getTime() > (rejoin.askedAt?.getTime() ?? 0);
  return triedToJoinWithoutIdentity || failedSinceLastRejoin;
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

/** Whether the machine may be an etcd member. A member that matches no known machine could be this one. */
function mayHoldEtcd(snapshot: ClusterSnapshot, { id, role }: MachineView): boolean {
  const { bootstrappedAt, bootstrapSentAt, bootstrapMachineId } = snapshot.cluster;
  if (role === 'worker' || (bootstrappedAt ?? bootstrapSentAt) === undefined) {
    return false;
  }
  const membership = observeMembership(snapshot);
  return (
    bootstrapMachineId === id ||
    !membership.known ||
    membership.members.some(({ machineId }) => machineId === undefined || machineId === id)
  );
}

/**
 * Whether the machine will get another attempt to install Talos. A new machine would fail in the same way, so this
 * one is replaced only if it has not come back within `limitMs` of its restart.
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
