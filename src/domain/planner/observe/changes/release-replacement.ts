/**
 * A member that a Talos release has broken, and that no rollback can take back, gets a successor with the working release.
 * Until that has taken over it stays a member like any other, so a corrected release can still reach it.
 */
import { hasCrashingComponent } from '../../../machines/component-runs';
import { hasOutage, servesKubernetes } from '../../../machines/machine-outages';
import { oncePer } from '../../../shared/once-per';
import {
  controlPlaneSet,
  isProtected,
  machinesByRequest,
  type ClusterSnapshot,
  type MachineRequestView,
  type MachineView,
} from '../../model/cluster-snapshot';
import type { FailedRelease } from '../../model/failed-changes';
import { stayingControlPlane } from '../etcd/control-plane-removals';
import { hasConfig, lacksOnlyExtension } from '../health/machine-health';
import { componentsOf, isComponentBroken } from '../health/observe-components';
import { isOverloaded } from '../health/observe-overload';
import { aliveRequests } from '../supply/observe-requests';
import { isReleaseProven, runsTarget } from './observe-release';
import { rollbackOfRelease } from './observe-rollback';
import { isBrokenByRelease, isUpgrading, runningVersionOf } from './observe-talos-versions';
import { runningReplacement } from './observe-upgrade-replacement';
import { failedRelease } from './standing-failures';

export interface ReleaseReplacement {
  readonly old: MachineView;
  /** The release that the successor gets. */
  readonly release: string;
  /** Undefined until the successor has been requested. */
  readonly request: MachineRequestView | undefined;
  readonly successor: MachineView | undefined;
  /** A second broken machine from which the same successor takes over. */
  readonly partner: MachineView | undefined;
  /** The only member does not serve, so its successor starts from a backup instead of joining it. */
  readonly isRebuild: boolean;
}

/** Whether a member does not work with a release that has failed, be it after an upgrade or since its installation. */
export function hasBrokenRelease({ cluster }: ClusterSnapshot, machine: MachineView): boolean {
  const { role, upgrade, history } = machine;
  if (upgrade?.kind === 'upgrade') {
    return isBrokenByRelease(machine);
  }
  const failed = cluster.failedChanges?.release?.talosVersion;
  return (
    role === 'control-plane' &&
    failed !== undefined &&
    runningVersionOf(machine) === failed &&
    !isOverloaded(machine) &&
    !lacksOnlyExtension(machine) &&
    (hasCrashingComponent(history) || componentsOf(machine).some((name) => isComponentBroken(machine, name)))
  );
}

/** Only its owner replaces a listed machine. */
export const isReplaceable = (machine: MachineView): boolean =>
  machine.requestId !== undefined && !isProtected(machine);

/** A halt from before 0.9.0 replaces nothing, and a successor that fails is the last of its attempt at the release. */
export const findReleaseReplacement = oncePer((snapshot: ClusterSnapshot): ReleaseReplacement | undefined => {
  const failure = failedRelease(snapshot.cluster);
  return failure === undefined || snapshot.cluster.takesBackSince === undefined
    ? undefined
    : describeReplacement(snapshot, failure.replacement);
});

/** Whether only a new attempt at the release stands between a broken member and its replacement. */
export const awaitsNewAttempt = (snapshot: ClusterSnapshot): boolean =>
  failedRelease(snapshot.cluster) !== undefined &&
  findReleaseReplacement(snapshot) === undefined &&
  describeReplacement(snapshot, undefined) !== undefined;

function describeReplacement(
  snapshot: ClusterSnapshot,
  recorded: FailedRelease['replacement'],
): ReleaseReplacement | undefined {
  const old = findOld(snapshot, recorded?.oldRequestId);
  const release = old && releaseToReturnTo(snapshot);
  if (old === undefined || release === undefined) {
    return undefined;
  }
  const own = recorded?.oldRequestId === old.requestId ? recorded : undefined;
  const partner = findPartner(snapshot, old);
  const size = replicasOf(snapshot) + Number(partner !== undefined);
  const request = findRequest(snapshot, old, size, own?.requestId);
  if (own?.hasFailed === true || hasOtherChange(snapshot, old, partner, request)) {
    return undefined;
  }
  const successor = request && machinesByRequest(snapshot).get(request.id);
  const isRebuild = size === 1 && needsRebuild(snapshot, old, successor);
  return !isRebuild || mayRebuild(snapshot, old)
    ? { old, release, request, successor, partner, isRebuild }
    : undefined;
}

function releaseToReturnTo(snapshot: ClusterSnapshot): ReleaseReplacement['release'] | undefined {
  const { workingRelease, wasReady } = snapshot.cluster;
  return wasReady && !isReleaseProven(snapshot) ? workingRelease : undefined;
}

const replicasOf = (snapshot: ClusterSnapshot): number => controlPlaneSet(snapshot)?.replicas ?? 0;

/**
 * Finds the only member that `old` failed to replace, if that has lost a component too. Each then has what the other
 * lacks, and of two voters neither may restart, so only a third machine lets them leave.
 */
function findPartner(snapshot: ClusterSnapshot, old: MachineView): MachineView | undefined {
  const lacksComponent = (machine: MachineView): boolean =>
    hasOutage(machine, 'pods') && !hasOutage(machine, 'serving');
  return replicasOf(snapshot) === 1 && lacksComponent(old)
    ? stayingControlPlane(snapshot).find(
        (m) => m.firstSeenAt < old.firstSeenAt && isReplaceable(m) && lacksComponent(m),
      )
    : undefined;
}

/** A resize or a move brings machines with the working release too. */
function hasOtherChange(
  snapshot: ClusterSnapshot,
  { setId }: MachineView,
  partner: MachineView | undefined,
  request: MachineRequestView | undefined,
): boolean {
  const alive = aliveRequests(snapshot, setId).filter(({ id }) => id !== partner?.requestId);
  return (
    alive.filter((one) => one !== request).length !== replicasOf(snapshot) ||
    alive.some(({ outdated }) => outdated) ||
    runningReplacement(snapshot) !== undefined
  );
}

/** A member whose etcd is down admits no successor, and is repaired like any other. A restart does not end a replacement. */
function findOld(snapshot: ClusterSnapshot, begunFor: string | undefined): MachineView | undefined {
  const members = stayingControlPlane(snapshot).filter(isReplaceable);
  const isBroken = (machine: MachineView): boolean =>
    runsTarget(snapshot, machine) &&
    hasBrokenRelease(snapshot, machine) &&
    !isUpgrading(machine) &&
    rollbackOfRelease(snapshot, machine) === undefined;
  const begun = members.find(({ requestId }) => requestId === begunFor);
  if (begun !== undefined && (isBroken(begun) || runningVersionOf(begun) === undefined)) {
    return begun;
  }
  return members
    .filter((machine) => isBroken(machine) && !hasOutage(machine, 'etcd') && !machine.remediationPaused)
    .sort((a, b) => (a.hostname < b.hostname ? -1 : 1))[0];
}

/** Until it is recorded, the successor's request is the one beyond the control plane's size that has no member. */
function findRequest(
  snapshot: ClusterSnapshot,
  { setId }: MachineView,
  size: number,
  recordedId: string | undefined,
): MachineRequestView | undefined {
  const alive = aliveRequests(snapshot, setId);
  const isUnused = ({ id, talosVersion }: MachineRequestView): boolean => {
    const machine = machinesByRequest(snapshot).get(id);
    return talosVersion !== snapshot.cluster.spec.talosVersion && !(machine && hasConfig(machine));
  };
  return (
    alive.find(({ id }) => id === recordedId) ?? (alive.length > size ? alive.findLast(isUnused) : undefined)
  );
}

/** A restored etcd that has yet to serve cannot be restored again, so it gets a second member instead. */
function needsRebuild(
  snapshot: ClusterSnapshot,
  { facts }: MachineView,
  successor: MachineView | undefined,
): boolean {
  const serves = facts !== undefined && servesKubernetes(facts);
  return !serves && !(successor && hasConfig(successor)) && snapshot.cluster.restore?.begunAt === undefined;
}

/** A provider without power operations keeps no disk. */
const mayRebuild = ({ cluster, backupsOff }: ClusterSnapshot, { power }: MachineView): boolean =>
  backupsOff !== true && cluster.spec.features.backupIntervalSeconds > 0 && power !== undefined;

/** Whether a new machine would get the very release with which this member has failed or gone silent. */
export function lacksWorkingRelease(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { cluster } = snapshot;
  const { upgrade, role, gone } = machine;
  const failed = failedRelease(cluster)?.talosVersion;
  const isSilenced =
    role === 'control-plane' &&
    upgrade?.kind === 'upgrade' &&
    upgrade.failure === 'UpgradeTimedOut' &&
    upgrade.target === failed &&
    runningVersionOf(machine) === undefined;
  return (
    failed !== undefined &&
    cluster.workingRelease === undefined &&
    !gone &&
    (isSilenced || (runsTarget(snapshot, machine) && hasBrokenRelease(snapshot, machine))) &&
    (upgrade?.schematicId ?? machine.wantedSchematic) === machine.wantedSchematic
  );
}
