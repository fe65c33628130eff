/** Whether the cluster's maintenance window keeps the platform from beginning a disruption. */
import { firstOpen } from '../../../clusters/maintenance-window';
import { RENEWAL_NOTICE_MS } from '../../../machines/boot-age';
import { formatTime } from '../../../shared/format-time';
import { oncePer } from '../../../shared/once-per';
import type { ClusterSnapshot } from '../../model/cluster-snapshot';

export interface ClosedWindow {
  readonly kind: 'window';
  readonly opensAt: Date;
}

/** Work on a member with stale pod statuses begins with its reboot, so the window stays closed during the notice of that. */
const openFrom = oncePer(({ cluster, machines, now }: ClusterSnapshot) => {
  const noticeEnds = machines.flatMap(({ gone, history: { hasStaleStatuses, oldSince } }) =>
    !gone && hasStaleStatuses && oldSince ? oldSince.getTime() + RENEWAL_NOTICE_MS : [],
  );
  return firstOpen(cluster.spec.maintenanceWindow, new Date(Math.max(now.getTime(), ...noticeEnds)));
});

/** Undefined if the platform may begin, or the cluster is still being created. It also applies during a restore. */
export function closedWindow(snapshot: ClusterSnapshot): ClosedWindow | undefined {
  const opensAt = openFrom(snapshot);
  return opensAt > snapshot.now && snapshot.cluster.wasReady ? { kind: 'window', opensAt } : undefined;
}

/**
 * Whether someone has asked for the pending work. A request that never settles, as with a dead worker, ends when the
 * platform begins its next upgrade.
 */
export function isRequested({ cluster: { maintenance } }: ClusterSnapshot): boolean {
  const { requested, settled, requestedAt, upgradedAt } = maintenance ?? {};
  return (
    requested !== settled &&
    (upgradedAt === undefined || (requestedAt !== undefined && requestedAt >= upgradedAt))
  );
}

/** Whether someone waits for machines to get their desired configs. */
export const areConfigsRequested = (snapshot: ClusterSnapshot): boolean =>
  isRequested(snapshot) || snapshot.cluster.caRotation !== undefined;

/** The closed window, unless someone has asked for the pending config changes. */
export const awaitedWindow = (snapshot: ClusterSnapshot): ClosedWindow | undefined =>
  areConfigsRequested(snapshot) ? undefined : closedWindow(snapshot);

export const describeWindow = ({ opensAt }: ClosedWindow): string =>
  `waiting for the maintenance window, which opens at ${formatTime(opensAt)}`;
