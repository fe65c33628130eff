/** Judges a periodic job by its last run. */
export const JOB_STATES = ['OK', 'Failing', 'Overdue', 'Unknown'] as const;

/** Covers a run's own duration, and the delay before a worker records it. */
const SLACK_MS = 5 * 60_000;

interface Runs {
  readonly ranAt: Date | null;
  readonly failedAt: Date | null;
  /** Undefined if its schedule could not be read. */
  readonly everyMs: number | undefined;
}

export function evaluateJobState({ ranAt, failedAt, everyMs }: Runs, now: Date): (typeof JOB_STATES)[number] {
  if (ranAt === null) {
    return 'Unknown';
  }
  if (everyMs !== undefined && now.getTime() - ranAt.getTime() > everyMs + SLACK_MS) {
    return 'Overdue';
  }
  if (failedAt !== null && failedAt >= ranAt) {
    return 'Failing';
  }
  return everyMs === undefined ? 'Unknown' : 'OK';
}
