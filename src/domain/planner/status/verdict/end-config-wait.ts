/** Finds when a cluster's platform config first reached it, so that no earlier fault is blamed on the config. */
import type { ConditionReason, ConditionType } from '../../../shared/condition-names';
import type { ClusterPlan } from '../../model/cluster-plan';
import type { MachineView } from '../../model/cluster-snapshot';
import type { HeldPeriod } from '../../model/verdict';

type Planned = Pick<ClusterPlan, 'conditions' | 'isWithheld'>;
type Configured = Pick<MachineView, 'configAppliedAt' | 'configChange'>;

/** Ends an open wait when a control-plane machine has been sent a config since it began, or none needs one. */
export function endConfigWait(
  wait: HeldPeriod,
  controlPlane: readonly Configured[],
  plan: Planned,
  now: Date,
): HeldPeriod {
  const times = controlPlane
    .flatMap(({ configChange, configAppliedAt }) => [configChange?.sentAt, configAppliedAt])
    .concat(needsNoMachine(plan) ? now : undefined)
    .flatMap((at) => (at !== undefined && at >= new Date(wait.from) ? at.getTime() : []));
  return wait.until !== undefined || times.length === 0
    ? wait
    : { ...wait, until: new Date(Math.min(...times)).toISOString() };
}

/** The machines may still have the config from an earlier attempt, or it may change konnectivity's agents alone. */
function needsNoMachine({ conditions, isWithheld }: Planned): boolean {
  const reasonOf = (type: ConditionType): ConditionReason | undefined =>
    conditions.find((one) => one.type === type)?.reason;
  const configs = reasonOf('ConfigUpToDate');
  const agents = reasonOf('KonnectivityUpToDate');
  if (agents === undefined) {
    return configs === 'AllApplied';
  }
  // A restart of the agents beside pending configs is an earlier one.
  return agents === 'Applying' && isWithheld !== true && (configs === 'AllApplied' || configs === 'Locked');
}
