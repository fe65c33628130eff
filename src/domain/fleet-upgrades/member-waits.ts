/** Why a cluster cannot begin an upgrade or a move. Only Ready clusters with a report and without a hold begin. */
import type { Change, ChangeReport } from '../planner/model/change-report';
import { HOUR_MS } from '../shared/units';
import type { AskedVersions } from '../versions/version-verdict';
import type { MemberCluster } from './fleet-member';

/** A config change that takes longer than this may never finish, as with a dead worker. */
const RECONFIGURING_MS = HOUR_MS;

export const ANOTHER_CHANGE = 'another change has not finished';
export const NOT_REPORTED = 'its status is not current';

/** A Talos upgrade that has been given up concerns only a rollout of Talos. */
export const upgradeOf = ({ talosVersion }: AskedVersions, report: ChangeReport): Change =>
  talosVersion === undefined ? report.kubernetes : report.talos;

export function whyChangeWaits(
  overridesWindow: boolean,
  { held, state, report }: MemberCluster,
  now: Date,
): string | undefined {
  if (held !== undefined || state !== 'Ready') {
    return held ?? `it is ${state}`;
  }
  if (report === undefined) {
    return NOT_REPORTED;
  }
  // An upgrade would make the rest of a tenant's config change wait for the window, so a recent one finishes first.
  const since = report.reconfiguringSince;
  const isReconfiguring = since !== undefined && now.getTime() - Date.parse(since) < RECONFIGURING_MS;
  return isReconfiguring && !overridesWindow ? ANOTHER_CHANGE : undefined;
}

export function whyMoveWaits(
  overridesWindow: boolean,
  cluster: MemberCluster,
  now: Date,
): string | undefined {
  return cluster.held === undefined && cluster.state !== 'Ready'
    ? `a drain moves only Ready clusters, and this one is ${cluster.state}`
    : whyChangeWaits(overridesWindow, cluster, now);
}

/** A patch release also waits for the cluster's other upgrades. */
export function whyPatchWaits(
  versions: AskedVersions,
  cluster: MemberCluster,
  now: Date,
): string | undefined {
  const isBusy = cluster.report !== undefined && upgradeOf(versions, cluster.report).isBusy;
  return whyChangeWaits(false, cluster, now) ?? (isBusy ? ANOTHER_CHANGE : undefined);
}
