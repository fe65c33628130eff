/** Builds the report that rollouts count. */
import { ELECTED_COMPONENTS } from '../../../kubernetes/leader-leases';
import type { ChangeReport } from '../../model/change-report';
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import { hasKills } from '../../observe/health/observe-controllers';
import { reportConfig } from './report-config';
import { reportUpgrade } from './report-upgrade';
import { findOutage, unmet, type ReportedStatus } from './reported-status';

export function reportChange(status: ReportedStatus): ChangeReport {
  const { snapshot, platformConfigId, state } = status;
  const outage = state === 'Degraded' ? findOutage(status) : undefined;
  const reconfiguring = unmet(status, ['ConfigUpToDate']).find(
    ({ reason }) => reason === 'Applying' || reason === 'WaitingForReboot',
  );
  return {
    generation: snapshot.cluster.generation,
    ...(platformConfigId !== undefined && { platformConfigId }),
    state,
    talos: reportUpgrade(status, 'talosVersion'),
    kubernetes: reportUpgrade(status, 'kubernetesVersion'),
    config: reportConfig(status),
    ...(outage && { outage }),
    ...(reconfiguring && { reconfiguringSince: reconfiguring.lastTransitionTime }),
    hasLed: ELECTED_COMPONENTS.every((component) => hasLed(snapshot, component)),
    hasKills: hasKills(snapshot),
  };
}

/** A component that runs on no machine needs no proof. */
function hasLed({ machines }: ClusterSnapshot, component: (typeof ELECTED_COMPONENTS)[number]): boolean {
  const runs = machines.flatMap(({ gone, history }) => (gone ? [] : (history.runs?.[component] ?? [])));
  return runs.length === 0 || runs.some((run) => run.hasLed);
}
