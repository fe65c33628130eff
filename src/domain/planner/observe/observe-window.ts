/** Whether the cluster's maintenance window keeps the platform from beginning a disruption. */
import { firstOpen } from '../../maintenance/maintenance-window';
import { formatTime } from '../../shared/format-time';
import { oncePer } from '../../shared/once-per';
import { isInService, type ClusterSnapshot } from '../model/cluster-snapshot';

export interface ClosedWindow {
  readonly kind: 'window';
  readonly opensAt: Date;
}

const openFrom = oncePer(({ cluster, now }: ClusterSnapshot) =>
  firstOpen(cluster.spec.maintenanceWindow, now),
);

/** Undefined if the window is open, or the cluster has none. */
export function closedWindow(snapshot: ClusterSnapshot): ClosedWindow | undefined {
  const opensAt = openFrom(snapshot);
  return opensAt > snapshot.now && isInService(snapshot) ? { kind: 'window', opensAt } : undefined;
}

/** The closed window, unless someone has asked for the pending upgrades and config changes. */
export function awaitedWindow(snapshot: ClusterSnapshot): ClosedWindow | undefined {
  const { maintenance, caRotation } = snapshot.cluster;
  return maintenance?.requested === maintenance?.settled && caRotation === undefined
    ? closedWindow(snapshot)
    : undefined;
}

export const describeWindow = ({ opensAt }: ClosedWindow): string =>
  `waiting for the maintenance window, which opens at ${formatTime(opensAt)}`;
