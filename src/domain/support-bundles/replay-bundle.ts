/** The report of `npm run replay`: what this checkout plans from a bundle's snapshot, and whether the server planned the same. */
import { replayDecision, type RecordedDecision } from './record-decision';

interface Bundle {
  readonly quorateVersion?: string;
  readonly sections?: { readonly decision?: RecordedDecision };
}

export interface ReplayReport {
  readonly isSame: boolean;
  readonly text: string;
}

/** Returns undefined if the bundle has no snapshot. An error of the planner is thrown. */
export function replayBundle(bundle: Bundle | null): ReplayReport | undefined {
  const decision = bundle?.sections?.decision;
  if (decision === undefined) {
    return undefined;
  }
  const { plan, outline } = replayDecision(decision);
  const isSame = JSON.stringify(outline) === JSON.stringify(decision.plan);
  const server = `Quorate ${bundle?.quorateVersion ?? 'of an unknown version'}`;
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
