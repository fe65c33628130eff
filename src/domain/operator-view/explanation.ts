/** The operators' view of a cluster's `explain`, stuck objects and replacements. */
import { PLATFORM_OPERATOR } from '../access/pause-owner';
import { RECOVERED } from '../planner/backups/platform-recovery';
import type { ClusterState, StuckObject } from '../planner/model/cluster-plan';
import type { Explain } from '../planner/model/plan';
import type { Refusal, RefusalReason } from '../planner/model/refusal';
import { findStepRules } from '../planner/model/step-rules';
import type { DescribedWait } from '../planner/model/wait';
import { ASKED_FOR } from '../planner/observe/health/unhealthy-machines';
import { summaryOf } from '../planner/status/explain-plan';
import type { ConditionDraft } from '../shared/condition';
import type { Hold } from '../shared/hold';
import { describeReason, NEEDS_SESSION } from './conditions';
import { THE_TENANT } from './holds';

const UNNAMED = 'an object of the tenant';

/** The operators' view of the cluster's other fields. */
interface SeenCluster {
  readonly state: string;
  readonly conditions: readonly ConditionDraft[];
  readonly pause: Pick<Hold, 'by' | 'reason'> | null;
}

export function explainForOperators(explain: Partial<Explain>, cluster: SeenCluster): Partial<Explain> {
  const waiting = (explain.waiting ?? []).map(waitForOperators);
  const refused = (explain.refused ?? []).map(refusalForOperators);
  return {
    ...(explain.summary !== undefined && { summary: summarize(cluster, waiting, refused) }),
    next: (explain.next ?? []).map(stepForOperators),
    waiting,
    refused,
  };
}

/** The stored summary quotes conditions and waits, so it is composed again from those that operators see. */
function summarize(
  { state, conditions, pause }: SeenCluster,
  waiting: readonly DescribedWait[],
  refused: readonly Refusal[],
): string {
  const recovery = conditions.find(({ type }) => type === RECOVERED);
  if (recovery !== undefined) {
    return `reconciliation is on hold after a platform restore, and ${recovery.message}`;
  }
  const status = summaryOf(state as ClusterState, conditions, waiting);
  return [
    ...(refused.some(({ reason }) => reason === 'PlatformFrozen')
      ? ['platform operators froze changes']
      : []),
    ...(pause === null ? [] : [`paused by ${pause.by}: ${pause.reason}`]),
    state === 'Deleting' ? `being deleted: ${status}` : status,
  ].join('; ');
}

function waitForOperators({
  on,
  cause,
  message,
  operatorSubject,
  operatorMessage,
}: DescribedWait): DescribedWait {
  return { on: operatorSubject ?? on, cause, message: operatorMessage ?? message };
}

export function stuckForOperators<S extends Pick<StuckObject, 'message' | 'operatorMessage'>>(stuck: S): S {
  return { ...stuck, message: stuck.operatorMessage ?? stuck.message };
}

const shownOfStep = (type: string): 'all' | 'target' | 'type' => findStepRules(type)?.operatorsSee ?? 'type';

const targetOf = (type: string, target: string): string => (shownOfStep(type) === 'type' ? UNNAMED : target);

function stepForOperators({ type, target, because }: Explain['next'][number]): Explain['next'][number] {
  return {
    type,
    target: targetOf(type, target),
    because: shownOfStep(type) === 'all' ? because : NEEDS_SESSION,
  };
}

/** With these reasons, `by` and `why` name another planner or an operator's freeze. */
const OF_PLATFORM: readonly RefusalReason[] = ['HeldBack', 'PlatformFrozen'];

/** Replaces the fields of a refusal's arithmetic that are no numbers or times. */
const HIDDEN_DETAILS: Readonly<Record<string, unknown>> = { by: THE_TENANT, why: NEEDS_SESSION, budgets: [] };

function refusalForOperators(refusal: Refusal): Refusal {
  const { action, target, reason, arithmetic } = refusal;
  const seen = { ...refusal, target: targetOf(action, target) };
  if (arithmetic === undefined || OF_PLATFORM.includes(reason) || arithmetic['by'] === PLATFORM_OPERATOR) {
    return seen;
  }
  const details = Object.entries(arithmetic).map(
    ([key, value]) => [key, HIDDEN_DETAILS[key] ?? value] as const,
  );
  return { ...seen, arithmetic: Object.fromEntries(details) };
}

/** The message of a requested replacement has the user's reason. */
export function replacementForOperators<R extends { readonly reason: string; readonly message: string }>(
  replacement: R,
): R {
  return replacement.reason === ASKED_FOR
    ? { ...replacement, message: describeReason(ASKED_FOR) }
    : replacement;
}
