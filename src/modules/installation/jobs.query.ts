import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { redactText } from '../../domain/machine-config/secrets/redact-text';
import { evaluateJobState } from '../../domain/shared/job-state';
import { optionalTimeOf, timeOf } from '../../platform/http/names';
import type { ResponseOf } from '../../platform/http/route';
import { QueueReader, type QueueContents } from './installation-state';
import { JobRunRepository, type JobRun } from './job-run.repository';
import type { listJobs } from './jobs.schemas';

type Jobs = ResponseOf<typeof listJobs>;

const NEVER: JobRun = { ranAt: null, failedAt: null, error: null };

export class ListJobs extends Query<Jobs> {}

@QueryHandler(ListJobs)
export class ListJobsHandler implements IQueryHandler<ListJobs> {
  constructor(
    private readonly queues: QueueReader,
    private readonly runs: JobRunRepository,
  ) {}

  async execute(): Promise<Jobs> {
    const [{ counts, schedules, problem }, stored, ofReconciles] = await Promise.all([
      this.readQueues(),
      this.runs.list(),
      this.runs.ofReconciles(),
    ]);
    const { reconcile, bulk, collection, periodic } = this.queues.names;
    const names = [...new Set([...schedules.map(({ name }) => name), ...stored.keys()])]
      .filter((name) => name !== collection)
      .sort();
    const runsOf = (name: string): JobRun => stored.get(name) ?? NEVER;
    const queue = (name: string, runs: JobRun): Jobs['queues'][number] => ({
      name,
      backlog: counts.get(name) ?? null,
      ...presentRuns(runs),
    });
    const now = new Date();
    return {
      problem,
      queues: [
        queue(reconcile, ofReconciles),
        queue(collection, runsOf(collection)),
        queue(periodic, latestOf(names.map(runsOf))),
        queue(bulk, ofReconciles),
      ],
      jobs: names.map((name) => {
        const { everyMs, nextAt = null } = schedules.find((one) => one.name === name) ?? {};
        return {
          name,
          state: evaluateJobState({ ...runsOf(name), everyMs }, now),
          intervalSeconds: everyMs === undefined ? null : everyMs / 1000,
          nextRunAt: optionalTimeOf(nextAt),
          ...presentRuns(runsOf(name)),
        };
      }),
    };
  }

  /** The stored runs matter most while the queue is down, so its failure does not fail the request. */
  private readQueues(): Promise<QueueContents & Pick<Jobs, 'problem'>> {
    return this.queues.read().then(
      (contents) => ({ ...contents, problem: null }),
      (error: unknown) => ({
        counts: new Map(),
        schedules: [],
        problem: redactText(error instanceof Error ? error.message : String(error)),
      }),
    );
  }
}

function latestOf(runs: readonly JobRun[]): JobRun {
  const latest = (key: 'ranAt' | 'failedAt'): JobRun =>
    runs.toSorted((a, b) => (b[key]?.getTime() ?? 0) - (a[key]?.getTime() ?? 0))[0] ?? NEVER;
  return { ...latest('failedAt'), ranAt: latest('ranAt').ranAt };
}

const presentRuns = ({
  ranAt,
  failedAt,
  error,
}: JobRun): Pick<Jobs['jobs'][number], 'lastRunAt' | 'lastFailure'> => ({
  lastRunAt: optionalTimeOf(ranAt),
  lastFailure: failedAt && { at: timeOf(failedAt), message: redactText(error ?? '') },
});
