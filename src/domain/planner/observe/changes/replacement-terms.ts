/** When a Talos upgrade or a renewal may replace the only control-plane machine, and when that is no longer wanted. */
import { findReplacementObstacle } from '../../../clusters/upgrade-by-replacement';
import { hasOutage } from '../../../machines/machine-outages';
import {
  controlPlaneSet,
  isProtected,
  type ClusterSnapshot,
  type MachineView,
} from '../../model/cluster-snapshot';
import { hasConfig } from '../health/machine-health';
import type { RunningReplacement } from './observe-upgrade-replacement';
import { isReleaseProven } from './observe-release';
import { machinesToRenew, renewalHoldOf } from './observe-renewal';
import { upgradeHoldOf } from './requested-hold';
import { observeRollout } from './observe-talos-versions';
import { isDeferral, talosHoldOf } from './upgrade-hold';
import { MINUTE_MS } from '../../../shared/units';

/** What rules a replacement out, also after it has begun. */
export function whyNotReplace(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  const { cluster, requests, upgradesInPlace } = snapshot;
  const obstacle = findReplacementObstacle({
    controlPlane: controlPlaneSet(snapshot),
    features: cluster.spec.features,
    upgradesInPlace,
    isProtected: isProtected(machine),
  });
  const isOutdated = requests.some(({ id, outdated }) => id === machine.requestId && outdated);
  if (obstacle === 'not-single' || isOutdated) {
    return 'the control plane is being changed';
  }
  if (cluster.restore !== undefined) {
    return 'etcd is being restored';
  }
  if (obstacle === 'not-allowed') {
    return 'upgrades by replacement need backups, and the platform must allow them';
  }
  return obstacle === 'protected' ? 'the machine is locked or protected' : undefined;
}

/** The window, the backup and the health checks that an upgrade passed at its beginning count for this long. */
const CHECKS_COUNT_MS = 10 * MINUTE_MS;

export const hasOutdatedChecks = ({ now }: ClusterSnapshot, { at, successor }: RunningReplacement): boolean =>
  now.getTime() - at.getTime() >= CHECKS_COUNT_MS && !(successor && hasConfig(successor));

const isHeld = (snapshot: ClusterSnapshot, { old, isRenewal }: RunningReplacement): boolean =>
  (isRenewal ? renewalHoldOf(snapshot, old) : upgradeHoldOf(snapshot)) !== undefined;

const isDeferred = (snapshot: ClusterSnapshot, { old, isRenewal }: RunningReplacement): boolean =>
  isRenewal ? !machinesToRenew(snapshot).includes(old) : isDeferral(talosHoldOf(snapshot));

/** A successor that has its config is past the point at which a pause of the rollout stops it, like a rebooting machine. */
export function whyUnwanted(snapshot: ClusterSnapshot, running: RunningReplacement): string | undefined {
  const { old, successor, target } = running;
  if (snapshot.cluster.spec.talosVersion !== target) {
    return 'the template has another Talos version now';
  }
  const { isWithdrawn } = observeRollout(snapshot);
  if ((isWithdrawn || isHeld(snapshot, running)) && !(successor && hasConfig(successor))) {
    return isWithdrawn ? 'the release has been withdrawn' : 'upgrades are on hold';
  }
  if (hasOutdatedChecks(snapshot, running) && isDeferred(snapshot, running)) {
    return 'it may no longer begin now';
  }
  // A machine that is down gets a repair instead of a successor, because only a repair may use the provider's reserve.
  if (successor === undefined && hasOutage(old, 'silence')) {
    return 'the machine needs a repair first';
  }
  // The old machine would reboot into the release next, so a successor that has it first shows whether it works.
  const isOnTrial = successor !== undefined && hasConfig(successor) && !isReleaseProven(snapshot);
  return isOnTrial && snapshot.cluster.restore === undefined ? undefined : whyNotReplace(snapshot, old);
}
