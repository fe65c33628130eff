/** Which recorded failures still apply, and which of them halt their change. */
import type { ClusterView, MachineView } from '../../model/cluster-snapshot';
import type { FailedAttempts, FailedRelease, Failure } from '../../model/failed-changes';
import { upgradeHoldOf } from './requested-hold';

export type FailingCluster = Pick<
  ClusterView,
  'failedChanges' | 'upgradeRetriedAt' | 'generation' | 'spec' | 'move' | 'maintenance'
>;

const isRetried = ({ at }: Failure, { upgradeRetriedAt }: FailingCluster): boolean =>
  upgradeRetriedAt !== undefined && upgradeRetriedAt > at;

/** The failure of the template's release. It stands through a retry, until a machine works with that release. */
export function failedRelease({ failedChanges, spec }: FailingCluster): FailedRelease | undefined {
  const failure = failedChanges?.release;
  return failure?.talosVersion === spec.talosVersion ? failure : undefined;
}

/** Whether a retry, or a sync with another version or image, has begun a new attempt at a release since then. */
export const isAttemptedAfter = ({ upgradeRetriedAt, maintenance }: FailingCluster, at: Date): boolean =>
  [upgradeRetriedAt, maintenance?.talosChosenAt].some((began) => began !== undefined && began > at);

export function haltedRelease(cluster: FailingCluster): FailedRelease | undefined {
  const failure = failedRelease(cluster);
  return failure === undefined || isAttemptedAfter(cluster, failure.at) ? undefined : failure;
}

/** New workers get the template's release until it is in doubt, because their pools replace them without losing service. */
export function releaseForNewMachines(
  cluster: FailingCluster & Pick<ClusterView, 'workingRelease' | 'upgradeHold' | 'isTalosWithdrawn'>,
  role: MachineView['role'],
): string {
  const isHeldBack =
    role === 'control-plane' ||
    failedRelease(cluster) !== undefined ||
    cluster.isTalosWithdrawn === true ||
    upgradeHoldOf({ cluster })?.kind === 'aborted';
  return (isHeldBack ? cluster.workingRelease : undefined) ?? cluster.spec.talosVersion;
}

/** The reason of the condition TalosUpToDate. */
export const haltReasonOf = ({ symptom }: FailedRelease): 'RolledBack' | 'UpgradeTimedOut' =>
  symptom === 'UpgradeTimedOut' ? symptom : 'RolledBack';

export const RESIZE_HALTED = 'ResizeHalted';

/** A sync or a retry gives a resize all its attempts again. */
export function failedResize(cluster: FailingCluster): FailedAttempts | undefined {
  const failure = cluster.failedChanges?.resize;
  return failure?.generation === cluster.generation && !isRetried(failure, cluster) ? failure : undefined;
}

export function haltedResize(cluster: FailingCluster): FailedAttempts | undefined {
  const failure = failedResize(cluster);
  return failure?.halt === undefined ? undefined : failure;
}

export function failedMove({ failedChanges, move }: FailingCluster): FailedAttempts | undefined {
  const failure = failedChanges?.move;
  return failure !== undefined && move !== undefined && failure.at >= move.at ? failure : undefined;
}
