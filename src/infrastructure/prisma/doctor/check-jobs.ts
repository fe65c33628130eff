/** The `doctor` check that workers run their periodic jobs, and keep up with the journal and the outbox. */
import { ANY_WORKER } from '../../../database/other-releases';
import { findStalledJobs } from '../../bullmq/periodic-jobs';
import { connectQueues } from '../../bullmq/queue-connection';
import { findFutureSchedules } from '../clock/future-schedules';
import { withClient } from '../database-checks';
import { ConfigError, sessionUrls, type ConfigValues } from '../../../platform/config/config';

const BEHIND_MINUTES = 5;

interface Progress {
  readonly hasWorker: boolean;
  /** The age of the oldest row that waits, in minutes; null if none does. */
  readonly journal: number | null;
  readonly outbox: number | null;
}

const minutesSince = (column: string): string => `(abs(extract(epoch FROM now() - ${column})) / 60)::int`;
const PROGRESS = `
  SELECT EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND application_name ~ '${ANY_WORKER}') AS "hasWorker",
         (SELECT ${minutesSince('changed_at')} FROM journal_outbox ORDER BY id LIMIT 1) AS journal,
         (SELECT ${minutesSince('created_at')} FROM outbox WHERE seq IS NULL ORDER BY id LIMIT 1) AS outbox`;

export async function checkJobs(values: ConfigValues): Promise<void> {
  const { progress, tables } = await withClient(values.DATABASE_SYSTEM_URL, async (client) => ({
    progress: (await client.query<Progress>(PROGRESS)).rows[0],
    tables: await findFutureSchedules(client),
  }));
  if (progress?.hasWorker !== true) {
    throw new ConfigError(
      'No worker is running, so nothing is probed, repaired or backed up. Start a process with the worker role.',
    );
  }
  const queue = { queueUrl: values.QUEUE_URL, systemUrl: sessionUrls(values).system, poolSize: 2 };
  const { overdue, ahead } = await findStalledJobs(await connectQueues(queue));
  const early = [...ahead, ...tables];
  const problems = [
    overdue.length > 0 &&
      `These jobs are overdue: ${overdue.join(', ')}. Read the workers' logs, and restart them.`,
    early.length > 0 &&
      `The clock was set back, and work waits for a wrong time: ${early.join(', ')}. Workers correct that within a minute. If they do not, compare the clocks of their hosts and of PostgreSQL.`,
    (progress.journal ?? 0) > BEHIND_MINUTES &&
      `The journal is ${progress.journal} minutes behind. Look for the job "journal" in the workers' logs.`,
    (progress.outbox ?? 0) > BEHIND_MINUTES &&
      `The outbox is ${progress.outbox} minutes behind, so changes are not carried out. Restart the workers.`,
  ].filter((problem) => problem !== false);
  if (problems.length > 0) {
    throw new ConfigError(problems.join('\n      '));
  }
}
