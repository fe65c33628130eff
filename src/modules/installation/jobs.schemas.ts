import { z } from 'zod';
import { JOB_STATES } from '../../domain/shared/job-state';
import { Count, Time } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';

const runs = {
  lastRunAt: Time.nullable().describe('When its last run ended. Workers record that every ten seconds.'),
  lastFailure: z.strictObject({ at: Time, message: z.string() }).nullable(),
};

const QueueView = z
  .strictObject({
    name: z.string(),
    backlog: z
      .strictObject({
        waiting: Count.describe('The jobs that are due, and that no worker has taken.'),
        active: Count,
        delayed: Count.describe('The jobs that are not due yet.'),
      })
      .nullable()
      .describe('Null if the queue could not be read.'),
    ...runs,
  })
  .meta({ id: 'Queue' });

const PeriodicJobView = z
  .strictObject({
    name: z.string(),
    state: z
      .enum(JOB_STATES)
      .describe(
        'Overdue: no run has ended for five minutes beyond its interval. Failing: its last run failed.',
      ),
    intervalSeconds: z.number().nullable().describe('Null if its schedule could not be read.'),
    nextRunAt: Time.nullable(),
    ...runs,
  })
  .meta({ id: 'PeriodicJob' });

export const listJobs = declareRoute({
  id: 'listJobs',
  method: 'GET',
  path: 'installation/jobs',
  tag: 'Platform',
  summary:
    'Operators only: shows the queues and the periodic jobs, with their backlog, last run and last failure',
  access: { resource: 'installation', verb: 'get' },
  response: z
    .strictObject({
      problem: z.string().nullable().describe('Why the queues could not be read.'),
      queues: z.array(QueueView),
      jobs: z.array(PeriodicJobView),
    })
    .meta({ id: 'Jobs' }),
});
