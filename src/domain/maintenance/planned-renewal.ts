/** Reads the renewal of a control plane from its cluster's conditions. */
import type { ConditionDraft } from '../shared/condition';

export const RENEWAL_ANNOUNCED = 'MaintenancePlanned';

export interface NextRenewal {
  /** It has been announced, so starting the maintenance starts it. */
  readonly planned: boolean;
  readonly message: string;
}

export function nextRenewalOf(conditions: readonly ConditionDraft[]): NextRenewal | undefined {
  const condition = conditions.find(({ type }) => type === 'ControlPlaneRenewed');
  return condition && { planned: condition.reason !== 'RenewalNotDue', message: condition.message };
}

/** The message for the tenant, if a renewal has just been planned. */
export function announceRenewal(
  before: readonly ConditionDraft[],
  after: readonly ConditionDraft[],
): string | undefined {
  const isPlanned = ({ reason }: ConditionDraft): boolean => reason === 'RenewalPlanned';
  return before.some(isPlanned) ? undefined : after.find(isPlanned)?.message;
}
