/** A health check can hold an upgrade without a limit, so a CA rotation and a move do not wait for that upgrade. */
import type { ClusterSnapshot } from '../../model/cluster-snapshot';

export type CheckedRollout = 'Talos' | 'Kubernetes' | 'reboot';

/** The beginning of the names of a rollout's rounds of health checks. */
export const roundPrefix = ({ cluster }: ClusterSnapshot, rollout: CheckedRollout): string =>
  `${cluster.generation} ${rollout} `;

/** Whether a check has failed before the rollout's next step, and has not started again. */
export function hasFailedCheck(snapshot: ClusterSnapshot, rollout: CheckedRollout): boolean {
  const { round = '', results = [] } = snapshot.cluster.healthChecks ?? {};
  return round.startsWith(roundPrefix(snapshot, rollout)) && results.some(({ state }) => state === 'failed');
}
