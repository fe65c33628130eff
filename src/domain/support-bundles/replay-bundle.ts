/** The report of `npm run replay`: what this checkout plans from a bundle's snapshot, and whether the server planned the same. */
import { sortKeys } from '../shared/sort-keys';
import { replayDecision, type RecordedDecision, type Replay } from './record-decision';

interface Bundle {
  readonly quorateVersion?: string;
  readonly sections?: { readonly decision?: RecordedDecision | null };
}

export interface ReplayReport {
  readonly isSame: boolean;
  readonly text: string;
}

/** Returns undefined if the bundle has no snapshot. */
export function replayBundle(bundle: Bundle | null): ReplayReport | undefined {
  const decision = bundle?.sections?.decision;
  if (!decision?.snapshot) {
    return undefined;
  }
  const server = `Quorate ${bundle?.quorateVersion ?? 'of an unknown version'}`;
  let replay: Replay;
  try {
    replay = replayDecision(decision);
  } catch (error) {
    return reportFailure(error, decision, server);
  }
  return reportPlan(replay, decision, server);
}

function reportFailure(error: unknown, { plan }: RecordedDecision, server: string): ReplayReport {
  const isSame = plan === null;
  const lines = [
    `The planner failed: ${(error instanceof Error ? error.stack : undefined) ?? String(error)}`,
    '',
    isSame
      ? `The planner of ${server} also failed on this snapshot.`
      : `This differs from ${server}, which recorded a plan. Check out that version, and use the unedited file.`,
  ];
  return { isSame, text: lines.join('\n') };
}

function reportPlan({ plan, outline }: Replay, decision: RecordedDecision, server: string): ReplayReport {
  // A JSON formatter may have sorted the keys.
  const isSame = JSON.stringify(sortKeys(outline)) === JSON.stringify(sortKeys(decision.plan));
  const lines = [
    `State: ${plan.state} (${plan.explain.summary})`,
    ...plan.steps.map(({ type, target, because }) => `Step: ${type} ${target}: ${because}`),
    ...plan.explain.waiting.map(({ on, message }) => `Waiting: ${on}: ${message}`),
    ...plan.explain.refused.map(({ action, target, reason }) => `Refused: ${action} ${target}: ${reason}`),
    ...plan.conditions.map(
      ({ type, status, reason, message }) => `Condition: ${type}=${status} ${reason}: ${message}`,
    ),
    '',
    ...(isSame
      ? [`This is the plan that ${server} recorded.`]
      : [
          `This differs from the plan that ${server} recorded.`,
          `Recorded: ${JSON.stringify(decision.plan)}`,
          `Replayed: ${JSON.stringify(outline)}`,
        ]),
  ];
  return { isSame, text: lines.join('\n') };
}
