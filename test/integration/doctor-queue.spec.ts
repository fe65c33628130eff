/** What `quorate-admin doctor` reads from the queue. `.ci/run` repeats it on Redis. */
import { DAY_MS, HOUR_MS } from '../../src/domain/shared/units';
import { JobIntervals, PeriodicJobs } from '../../src/infrastructure/bullmq/periodic-jobs';
import { connectQueues } from '../../src/infrastructure/bullmq/queue-connection';
import { doctor, WorkingInstallation } from '../support/doctor';
import { flushQueue, queueBackend } from '../support/queue-backend';
import { silent } from '../support/reconcile-fixture';
import { until } from '../support/simulated-cloud';

let installation: WorkingInstallation;
beforeAll(async () => {
  installation = await WorkingInstallation.start();
  // Its first connection creates the queue's tables.
  await doctor(installation.env);
});
afterEach(() => jest.restoreAllMocks());
afterAll(() => installation.close());

it.each([
  ['an hour ago', -HOUR_MS, /^FAIL {2}jobs: These jobs are overdue: journal\./],
  ['in 61 days', 61 * DAY_MS, /^FAIL {2}jobs: The clock was set back.*: journal\./],
])('fails if a job last ran %s, until a worker runs it again', async (_, offsetMs, expected) => {
  const { api, env } = installation;
  await flushQueue(api.sql);
  const settings = { ...env, ...queueBackend() };
  const start = async (): Promise<PeriodicJobs> => {
    const queue = { queueUrl: settings.QUEUE_URL, systemUrl: api.database.systemUrl, poolSize: 3 };
    const jobs = new PeriodicJobs(await connectQueues(queue), new JobIntervals(), silent);
    jobs.register('journal', () => Promise.resolve());
    await jobs.start();
    return jobs;
  };
  const realNow = Date.now;
  jest.spyOn(Date, 'now').mockImplementation(() => realNow() + offsetMs);
  await (await start()).stop();
  jest.restoreAllMocks();
  expect(await doctor(settings)).toMatch(expected);
  const jobs = await start();
  await until('it passes', async () => (await doctor(settings)) === '').finally(() => jobs.stop());
  await flushQueue(api.sql);
});
