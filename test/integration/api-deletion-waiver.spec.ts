import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';

const FAILED = { failures: 1, lastFailure: { at: '2026-01-01T00:00:00Z', message: 'the store is full' } };
const NEWEST = { id: '01930b6e-7c00-7000-8000-000000000001', takenAt: '2026-01-01T00:00:00Z' };

let api: TestApi;
let token: string;
let count = 0;
beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'operator');
});
afterAll(() => api.close());

const setWorkersStore = (hasStore: boolean): Promise<unknown> =>
  api.sql.query('UPDATE journal_check SET incarnation = CASE WHEN $1 THEN database_incarnation() END', [
    hasStore,
  ]);
beforeEach(() => setWorkersStore(true));

/** Creates a cluster whose first backup has failed, and then applies the assignment to it. */
async function failingCluster(assignment = 'version = version'): Promise<string> {
  const name = `c${(count += 1)}`;
  await api.send('POST', 'tenants/acme/templates:sync', { token, body: { template: managedTemplate(name) } });
  await api.sql.query('UPDATE clusters SET bootstrapped_at = now(), backup = $2 WHERE name = $1', [
    name,
    FAILED,
  ]);
  await api.sql.query(`UPDATE clusters SET ${assignment} WHERE name = $1`, [name]);
  return name;
}

const remove = (name: string, query = ''): Promise<Answered> =>
  api.send('DELETE', `tenants/acme/clusters/${name}${query}`, { token });
const removeByTemplate = (name: string, query = ''): Promise<Answered> =>
  api.send('POST', `tenants/acme/templates:delete${query}`, {
    token,
    body: { template: managedTemplate(name) },
  });

test.each([
  ['by name', remove],
  ['by template', removeByTemplate],
])('a deletion %s needs the waiver once if the first backup fails', async (_, request) => {
  const name = await failingCluster();
  expect(await request(name)).toMatchObject({ status: 409, body: { code: 'BACKUP_REQUIRED' } });
  const { status, body } = await request(name, '?allowUnprotected=true');
  expect(status).toBe(202);
  expect((await request(name)).body.id).toBe(body.id);
});

test.each([
  ['has never run', 'bootstrapped_at = NULL'],
  ['has an older backup', `backup = backup || '${JSON.stringify({ newest: NEWEST })}'`],
  ['can still get its first backup', 'backup = NULL'],
  ['has backups turned off', `spec = jsonb_set(spec, '{features,backupIntervalSeconds}', '0')`],
])('a cluster that %s needs no waiver', async (_, assignment) => {
  expect((await remove(await failingCluster(assignment))).status).toBe(202);
});

test('an installation without a store needs no waiver', async () => {
  await setWorkersStore(false);
  expect((await remove(await failingCluster())).status).toBe(202);
});

test('a termination needs the waiver even if it is forced, and a refused one keeps the protection', async () => {
  const name = await failingCluster('deletion_protection = true');
  const staff = await api.token('platform', 'platform-admin');
  const post = (path: string, body: object = {}): Promise<Answered> =>
    api.send('POST', `tenants/acme${path}`, { token: staff, body: { reason: 'unpaid', ...body } });
  await post(':suspend');
  expect((await post(`/clusters/${name}:terminate`, { force: true })).body.code).toBe('BACKUP_REQUIRED');
  expect((await post(`/clusters/${name}:terminate`)).body.code).toBe('CLUSTER_PROTECTED');
  expect((await post(`/clusters/${name}:terminate`, { force: true, allowUnprotected: true })).status).toBe(
    202,
  );
});
