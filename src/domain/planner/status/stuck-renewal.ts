/** Finds the renewal that will come too late unless a person acts. */
import { DAY_MS, HOUR_MS } from '../../shared/units';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import type { Wait } from '../model/wait';
import { failedRenewal, renewalHoldOf } from '../observe/changes/observe-renewal';
import { closedWindow } from '../observe/changes/observe-window';
import { listRenewals, nextRestart, plannedStart, type Renewal } from '../observe/changes/renewal-dates';
import { describeExpiry } from './renewal-condition';

/** How long before its deadline a late renewal raises an alert. */
const WARNING_MS = 7 * DAY_MS;

/** Enough to renew every member. */
const RENEWAL_LIMIT_MS = 6 * HOUR_MS;

export const lateRenewal = (snapshot: ClusterSnapshot): Wait[] =>
  listRenewals(snapshot)
    .flatMap((renewal) => findDelay(snapshot, renewal) ?? [])
    .slice(0, 1);

function findDelay(snapshot: ClusterSnapshot, renewal: Renewal): Wait | undefined {
  const { now, cluster } = snapshot;
  const { machine, bootedAt, announcedAt, deadline } = renewal;
  if (announcedAt === undefined) {
    return undefined;
  }
  const warnedFromMs = machine.history.hasStaleStatuses ? 0 : deadline.getTime() - WARNING_MS;
  const since = new Date(Math.max(announcedAt.getTime(), warnedFromMs));
  if (now < since) {
    return undefined;
  }
  const late = { on: cluster.name, since, machine, expiry: describeExpiry(snapshot, renewal) };
  const missesWindow = (closedWindow(snapshot)?.opensAt ?? now) >= nextRestart(bootedAt, now);
  const hold = renewalHoldOf(snapshot, machine) ?? (missesWindow ? 'window' : undefined);
  if (hold !== undefined) {
    return { ...late, cause: 'RenewalHeld', hold };
  }
  const isOverdue = now.getTime() - plannedStart(snapshot, renewal).getTime() >= RENEWAL_LIMIT_MS;
  return isOverdue || failedRenewal(snapshot, machine) ? { ...late, cause: 'RenewalOverdue' } : undefined;
}
