/** Finds when a cluster's platform config first reached it, so that no earlier fault is blamed on the config. */
import type { ConditionReason, ConditionType } from '../../../shared/condition-names';
import type { ClusterPlan } from '../../model/cluster-plan';
import type { MachineView } from '../../model/cluster-snapshot';
import type { HeldPeriod } from '../../model/verdict';

type Planned = Pick<ClusterPlan, 'conditions' | 'isWithheld'>;
type Configured = Pick<MachineView, 'configAppliedAt' | 'configChange'>;

/** Ends an open wait when a control-plane machine has been sent a config since it began, or the agents restart. */
export function endConfigWait(
  wait: HeldPeriod,
  controlPlane: readonly Configured[],
  plan: Planned,
  now: Date,
): HeldPeriod {
  const times = controlPlane
    .flatMap(({ configChange, configAppliedAt }) => [configChange?.sentAt, configAppliedAt])
    .concat(restartsAgents(plan) ? now : undefined)
    .flatMap((at) => (at !== undefined && at >= new Date(wait.from) ? at.getTime() : []));
  return wait.until !== undefined || times.length === 0
    ? wait
    : { ...wait, until: new Date(Math.min(...times)).toISOString() };
}

/** A platform config can change konnectivity's agents alone. A restart beside pending configs is an earlier one. */
function restartsAgents({ conditions, isWithheld }: Planned): boolean {
  const has = (type: ConditionType, reason: ConditionReason): boolean =>
    conditions.some((one) => one.type === type && one.reason === reason);
  const areConfigsDone = has('ConfigUpToDate', 'AllApplied') || has('ConfigUpToDate', 'Locked');
  return isWithheld !== true && areConfigsDone && has('KonnectivityUpToDate', 'Applying');
}
