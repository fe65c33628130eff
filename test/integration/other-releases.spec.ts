import { Client } from 'pg';
import { OtherReleases, RELEASE_SUFFIX } from '../../src/database/other-releases';
import { WORKER_SESSION } from '../../src/database/statements/worker-sessions';
import { createTestApi, type TestApi } from '../support/api';
import { eventually } from '../support/reconcile-fixture';

let api: TestApi;
beforeAll(async () => {
  api = await createTestApi();
});
afterAll(() => api.close());

const areRunning = (): Promise<boolean> => api.app.get(OtherReleases).areRunning();

test.each([
  ['a process that names no release', 'quorate 0123abcd max 23', true],
  ['a process of a later release', 'quorate 0123abcd max 23 release 99.0.0', true],
  ["another release's worker behind a pooler", 'quorate-leader-8', true],
  ['another process of this release', `quorate 0123abcd max 23${RELEASE_SUFFIX}`, false],
  ['a worker of this release', WORKER_SESSION, false],
  ['another program', 'psql', false],
])('%s (%s) counts as another release: %s', async (_, name, counts) => {
  const session = new Client({ connectionString: api.database.systemUrl, application_name: name });
  await session.connect();
  const found = await areRunning().finally(() => session.end());
  await eventually('only this release runs', async () => !(await areRunning()));
  expect(found).toBe(counts);
});
