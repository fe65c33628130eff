/** Decides whether a cluster's fault began before or after it got the platform config of a rollout. */
import { firstOpen } from '../clusters/maintenance-window';
import type { Condition } from '../shared/condition';
import type { MemberCluster } from './fleet-member';

/**
 * A cluster that began outside its maintenance window gets the config when that opens, or when someone asks for its
 * pending changes. Only the latest request and the current window are stored, so a request or a changed spec can leave
 * the order unknown.
 */
export function faultOrder(cluster: MemberCluster, fault: Condition): 'before' | 'after' | 'unknown' {
  const { begunAt, requestedAt, hasChanged, timing, conditions } = cluster;
  const faultAt = new Date(fault.lastTransitionTime);
  if (begunAt === undefined || begunAt === null || faultAt < new Date(begunAt)) {
    return 'before';
  }
  const wasApplied = conditions.some(({ type, status, lastTransitionTime }) => {
    const since = new Date(lastTransitionTime);
    return type === 'ConfigUpToDate' && status === 'True' && since >= new Date(begunAt) && since < faultAt;
  });
  const isRequested = requestedAt !== undefined && requestedAt !== null;
  const followsRequest = isRequested && faultAt >= new Date(requestedAt);
  if (wasApplied || followsRequest || faultAt >= firstOpen(timing?.window, new Date(begunAt))) {
    return 'after';
  }
  return isRequested || hasChanged === true ? 'unknown' : 'before';
}
