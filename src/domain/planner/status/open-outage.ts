import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { controlPlaneMachines } from '../observe/changes/judge-trial';

/**
 * Whether the control plane needs full probes. The cheap ones only find faults, so they would miss the end of an outage.
 * The next fault would then continue it, and be confirmed too early. Once confirmed, only the outage of a pod counts: the
 * others raise an alarm, or can last for good in a working cluster, as that of a Node without a CNI does.
 */
export const hasOpenOutage = (snapshot: ClusterSnapshot): boolean =>
  controlPlaneMachines(snapshot).some(
    ({ history: { outages = {} } }) =>
      outages.pods !== undefined || Object.values(outages).some(({ confirmed }) => confirmed !== true),
  );
