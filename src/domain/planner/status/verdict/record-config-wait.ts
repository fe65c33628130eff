/** Remembers how long a cluster's newest platform config waited, so that no earlier fault is blamed on it. */
import type { ConditionReason, ConditionType } from '../../../shared/condition-names';
import type { ClusterPlan } from '../../model/cluster-plan';
import type { HeldPeriod } from '../../model/verdict';
import { DEFERRALS } from '../condition-queries';

/** A platform config reaches a cluster in machine configs and in the manifest of konnectivity's agents. */
const PARTS: readonly ConditionType[] = ['ConfigUpToDate', 'KonnectivityUpToDate'];
const WAITS: readonly ConditionReason[] = [...DEFERRALS, 'Locked', 'WebhookCanBlock', 'Waiting'];

type Planned = Pick<ClusterPlan, 'conditions' | 'steps' | 'isWithheld'>;

/**
 * Undefined if the config did not wait. A wait ends with the first plan that may apply any part of the config, and
 * does not begin again, because a machine may have that part.
 */
export function recordConfigWait(
  before: HeldPeriod | undefined,
  isNewConfig: boolean,
  plan: Planned,
  now: Date,
): HeldPeriod | undefined {
  if (isNewConfig) {
    return isWaiting(plan) ? { from: now.toISOString() } : undefined;
  }
  const hasEnded = before !== undefined && before.until === undefined && !isWaiting(plan);
  return hasEnded ? { ...before, until: now.toISOString() } : before;
}

function isWaiting({ conditions, steps, isWithheld }: Planned): boolean {
  if (isWithheld === true) {
    return !steps.some(({ type }) => type === 'ApplyConfig');
  }
  const pending = conditions.filter(({ type, status }) => PARTS.includes(type) && status === 'False');
  return pending.length > 0 && pending.every(({ reason }) => WAITS.includes(reason));
}
