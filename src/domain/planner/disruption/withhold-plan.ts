/**
 * Withholds every step, including deletion, while a cluster is paused or the installation is frozen. Probes and status
 * updates continue, and the withheld steps show as refused. Only a step that changes nothing but records may go ahead,
 * such as the withdrawal of a restore, which would otherwise run at the cluster's next outage.
 */
import { counted } from '../../shared/counted';
import type { ClusterPlan } from '../model/cluster-plan';
import type { Hold } from '../../shared/hold';
import { formatTime } from '../../shared/format-time';
import { findStepRules } from '../model/step-rules';
import type { Refusal } from '../model/refusal';

const HELD_MS = 10_000;

export function withholdPlan(plan: ClusterPlan, { by, at, reason }: Hold): ClusterPlan {
  const message = `paused by ${by} at ${formatTime(at)}: ${reason}`;
  const held = withhold(plan, message, {
    reason: 'Paused',
    arithmetic: { by, at: at.toISOString(), why: reason },
  });
  return {
    ...held,
    conditions: [...plan.conditions, { type: 'Paused', status: 'True', reason: 'PausedOnRequest', message }],
  };
}

/** Withholds a plan's steps while the installation is frozen. Tenants read the message, so it names no operator. */
export function freezePlan(plan: ClusterPlan, { at, reason }: Hold): ClusterPlan {
  const since = at.toISOString();
  return plan.steps.length === 0
    ? plan
    : withhold(plan, `platform operators froze changes at ${since}: ${reason}`, {
        reason: 'PlatformFrozen',
        arithmetic: { at: since, why: reason },
      });
}

function withhold(
  plan: ClusterPlan,
  message: string,
  refusal: Pick<Refusal, 'reason' | 'arithmetic'>,
): ClusterPlan {
  const { summary, next, refused } = plan.explain;
  const goesAhead = ({ type }: { readonly type: string }): boolean =>
    findStepRules(type)?.runsDuring === 'everyHold';
  const held = next
    .filter((one) => !goesAhead(one))
    .map(({ type, target }) => ({ action: type, target, ...refusal }));
  return {
    ...plan,
    steps: plan.steps.filter(goesAhead),
    explain: {
      ...plan.explain,
      summary: `${message}; ${held.length === 0 ? summary : `${counted(held.length, 'step is', 'steps are')} on hold`}`,
      next: next.filter(goesAhead),
      refused: [...refused, ...held],
    },
    requeueAfterMs: Math.max(plan.requeueAfterMs ?? 0, HELD_MS),
  };
}
