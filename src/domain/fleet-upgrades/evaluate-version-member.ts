/** The state of a cluster in the rollout of versions or of a patch release. */
import type { Change } from '../planner/model/change-report';
import {
  done,
  failed,
  type MemberCause,
  type MemberCheck,
  type MemberCluster,
  type Outcome,
} from './fleet-member';
import { upgradeOf } from './member-waits';
import type { VersionsRollout } from './rollout';
import { isMinorUpgrade } from './version-changes';
import type { AskedVersions } from '../versions/version-verdict';

/** Undefined if the cluster still waits for its turn. */
export function evaluateVersionMember(
  { versions, overridesWindow, patchOnly }: Omit<VersionsRollout, 'kind'>,
  check: MemberCheck,
): Outcome | undefined {
  const { state, cause, cluster, isParked, isAborted } = check;
  const awaitsOverride = state === 'Waiting' && overridesWindow && mayAwaitWindow(versions, cluster);
  if (hasVersions(versions, cluster) && !awaitsOverride) {
    // The tenant started this upgrade on a degraded cluster, so it does not count as a failure.
    if (state === 'Waiting' && cause === 'Degraded') {
      return {
        state: 'Skipped',
        cause: 'Degraded',
        message: 'the cluster was already degraded, and its tenant is upgrading it',
      };
    }
    const outcome = checkUpgrade(versions, cluster);
    return outcome.state === 'Upgrading' && isAborted && isParked
      ? {
          state: 'Skipped',
          cause: 'Unfinished',
          message: 'the cluster keeps the target versions, and finishes by itself',
        }
      : outcome;
  }
  const left = checkLeftTarget(versions, check);
  if (left !== undefined) {
    return left;
  }
  if (cluster.isNotDue === true) {
    return { state: 'Skipped', cause: 'NotDue', message: 'the cluster no longer needs this release' };
  }
  // Its tenant can take back a Kubernetes version that no machine has yet.
  if (patchOnly && isMinorUpgrade(versions, cluster)) {
    return { state: 'Skipped', cause: 'MinorUpgrade', message: 'the cluster would now need a minor upgrade' };
  }
  return isAborted
    ? { state: 'Skipped', cause: 'Aborted', message: 'the upgrade had not started' }
    : undefined;
}

/** Without a report, an upgrade that the rollout has not begun may be waiting for its window. */
const mayAwaitWindow = (versions: AskedVersions, { report, begunAt }: MemberCluster): boolean =>
  report === undefined ? begunAt === undefined : upgradeOf(versions, report).progress === 'deferred';

/** The template may have returned from the target before the rollout saw how the upgrade ended. */
function checkLeftTarget(
  { talosVersion }: AskedVersions,
  { state, cluster, startedAt }: MemberCheck,
): Outcome | undefined {
  const { end } =
    cluster.talosReturns.find(({ from, at }) => from === talosVersion && new Date(at) >= startedAt) ?? {};
  if (end?.kind === 'halted') {
    const message = `${end.message}; the cluster is back on Talos ${cluster.talosVersion}`;
    return { state: 'Failed', message, isTenantFailure: end.isTenantFailure };
  }
  if (state !== 'Upgrading') {
    return undefined;
  }
  return end === undefined
    ? { state: 'Skipped', cause: 'Superseded', message: 'the tenant has since requested other versions' }
    : { state: 'Skipped', cause: end.kind === 'aborted' ? 'Aborted' : 'Withdrawn', message: end.message };
}

const SKIPS: Readonly<Partial<Record<Change['progress'], MemberCause>>> = {
  blocked: 'Unfinished',
  aborted: 'Aborted',
  withdrawn: 'Withdrawn',
};

/** Evaluates a cluster whose spec has the target versions. */
function checkUpgrade(versions: AskedVersions, cluster: MemberCluster): Outcome {
  const { report, held } = cluster;
  if (report === undefined) {
    return { state: 'Upgrading', message: '' };
  }
  const { progress, message, fault = report.outage } = upgradeOf(versions, report);
  const cause = SKIPS[progress];
  if (cause !== undefined) {
    return { state: 'Skipped', cause, message };
  }
  if (fault !== undefined) {
    return failed(cluster, fault);
  }
  return progress === 'done' ? done(report) : { state: 'Upgrading', message: held ?? message };
}

export const hasVersions = (
  { talosVersion, kubernetesVersion }: AskedVersions,
  cluster: Required<AskedVersions>,
): boolean =>
  (talosVersion ?? cluster.talosVersion) === cluster.talosVersion &&
  (kubernetesVersion ?? cluster.kubernetesVersion) === cluster.kubernetesVersion;
