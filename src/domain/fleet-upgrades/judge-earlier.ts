/** What a cluster's part in a rollout says about the change, for the later clusters of its tenant. */
import type { ChangeReport } from '../planner/model/change-report';
import { hasVersions } from './evaluate-version-member';
import type { FleetMember, MemberCluster } from './fleet-member';
import { upgradeOf } from './member-waits';
import { isTenantsChange } from './park-member';
import type { OrderedRollout, PatchRollout, VersionsRollout } from './rollout';
import { lacksVersions } from './version-changes';

/**
 * - `failed`: the change failed or was taken back, and does not work now.
 * - `unclear`: it had failed, and no report says whether it works now.
 * - `recovered`: it had failed, and works now.
 * - `unfinished`: the cluster does not run the change yet, or has an outage for which the change is not blamed.
 * - `unconfirmed`: it is done, but is not known to be healthy.
 */
export type Standing = 'failed' | 'unclear' | 'recovered' | 'unfinished' | 'unconfirmed' | 'done';

/** Undefined if the cluster holds nobody. */
export function judgeEarlier(
  rollout: OrderedRollout,
  { state, cause, cluster }: FleetMember,
): Standing | undefined {
  if (cluster === undefined || cluster.isDeleting || cluster.hasLifetime) {
    return undefined;
  }
  if (state === 'Waiting' || state === 'Upgrading') {
    return 'unfinished';
  }
  if (state === 'Failed') {
    return judgeFailure(rollout, cluster);
  }
  if (rollout.kind === 'config') {
    return state === 'Done' ? judgeDone(cluster) : undefined;
  }
  if (state === 'Done') {
    return lacksVersions(rollout.versions, cluster) ? 'failed' : judgeDone(cluster);
  }
  return judgeSkipped(rollout, cause, cluster);
}

/** A tenant who aborts an upgrade or takes it back has probably seen a fault, so that counts as a failure. */
function judgeSkipped(
  rollout: VersionsRollout | PatchRollout,
  cause: FleetMember['cause'],
  cluster: MemberCluster,
): Standing | undefined {
  const { versions } = rollout;
  if (cause === 'Unfinished' || cause === 'Degraded') {
    return judgeFailure(rollout, cluster) === 'recovered' ? 'done' : 'unfinished';
  }
  const hasReturned = cluster.talosReturns.some(({ from }) => from === versions.talosVersion);
  const isAborted = cause === 'Aborted' && (hasVersions(versions, cluster) || hasReturned);
  const isTakenBack = cause === 'Superseded' && lacksVersions(versions, cluster);
  if (!isAborted && !isTakenBack) {
    return undefined;
  }
  const standing = judgeFailure(rollout, cluster);
  // An operator's abort gives the same cause to a cluster whose turn had not come, and which may be upgraded later.
  const hasTried =
    isTakenBack || hasReturned || cluster.begunAt !== undefined || hasStopped(rollout, cluster);
  return hasTried || standing === 'recovered' ? standing : 'unfinished';
}

function hasStopped({ versions }: VersionsRollout | PatchRollout, { report }: MemberCluster): boolean {
  const progress = report && upgradeOf(versions, report).progress;
  return progress === 'aborted' || progress === 'failed';
}

function judgeFailure(rollout: OrderedRollout, cluster: MemberCluster): Standing {
  const { report, state } = cluster;
  if (report === undefined) {
    return 'unclear';
  }
  if (!runsChange(rollout, cluster, report) || report.outage !== undefined) {
    return 'failed';
  }
  return state === 'Degraded' ? 'unclear' : 'recovered';
}

const runsChange = (rollout: OrderedRollout, cluster: MemberCluster, report: ChangeReport): boolean =>
  rollout.kind === 'config'
    ? report.platformConfigId === rollout.platformConfigId && report.config.progress === 'done'
    : hasVersions(rollout.versions, cluster) && upgradeOf(rollout.versions, report).progress === 'done';

/** A tenant who keeps changing a cluster must not keep a rollout open that way. */
function judgeDone(cluster: MemberCluster): Standing {
  const { report, state } = cluster;
  if (report?.outage !== undefined) {
    return 'unfinished';
  }
  const isUnconfirmed = report === undefined ? !isTenantsChange(cluster) : state === 'Degraded';
  return isUnconfirmed ? 'unconfirmed' : 'done';
}
