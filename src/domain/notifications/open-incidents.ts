import { CLUSTER_INCIDENTS, type ClusterIncident } from './notification';
import { NOTIFICATION_TABLE } from './notification-table';

/** The incidents that a cluster's events have opened and not ended. `reasons` are those of its events, oldest first. */
export function openIncidents(reasons: readonly string[]): ClusterIncident[] {
  const rows = reasons.flatMap((reason) => NOTIFICATION_TABLE.find((row) => row.reason === reason) ?? []);
  return CLUSTER_INCIDENTS.filter((incident) => {
    const latest = rows.findLast(({ opens, ends }) => (opens ?? ends) === incident);
    return latest?.opens !== undefined;
  });
}
