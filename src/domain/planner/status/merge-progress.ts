/** Updates an operation's progress stages and keeps their ISO 8601 timestamps. */
import type { ProgressStage } from '../model/cluster-plan';

export interface TimedStage extends ProgressStage {
  readonly startedAt?: string;
  readonly finishedAt?: string;
}

/** A progress stage starts when it is first seen running or done, and finishes when it is first seen done. */
export function mergeProgress(
  previous: readonly TimedStage[],
  stages: readonly ProgressStage[],
  now: Date,
): TimedStage[] {
  return stages.map((stage) => {
    const before = previous.find((r) => r.name === stage.name);
    if (stage.state === 'pending') {
      return stage;
    }
    const startedAt = before?.startedAt ?? now.toISOString();
    return stage.state === 'done'
      ? { ...stage, startedAt, finishedAt: before?.finishedAt ?? now.toISOString() }
      : { ...stage, startedAt };
  });
}
