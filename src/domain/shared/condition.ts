/** Kubernetes-style status conditions. `Unknown` never means `False`. */
import type { ConditionType, ConditionReason } from './condition-names';

export type ConditionStatus = 'True' | 'False' | 'Unknown';

export interface Condition {
  readonly type: ConditionType;
  readonly status: ConditionStatus;
  /** A stable CamelCase reason that tools can match on. */
  readonly reason: ConditionReason;
  /** A human-readable message. It must not name objects hidden from the tenant. */
  readonly message: string;
  /** When `status` last changed, in ISO 8601. */
  readonly lastTransitionTime: string;
}

export type ConditionDraft = Omit<Condition, 'lastTransitionTime'>;

/** Merges new conditions into the previous ones. The transition time changes only with the status. */
export function mergeConditions(
  previous: readonly Condition[],
  drafts: readonly ConditionDraft[],
  now: Date,
): Condition[] {
  return drafts.map((draft) => {
    const before = previous.find((c) => c.type === draft.type);
    const lastTransitionTime =
      before?.status === draft.status ? before.lastTransitionTime : now.toISOString();
    return { ...draft, lastTransitionTime };
  });
}
