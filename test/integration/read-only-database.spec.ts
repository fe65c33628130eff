/** The API on a database that refuses writes, as a standby does before its promotion. */
import { DenialLog } from '../../src/modules/access/denial-log';
import { RouteRegistry } from '../../src/platform/http/route-registry';
import { newId } from '../../src/platform/ids';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';
import { poll } from '../support/poll';

const SHOP = 'tenants/acme/clusters/shop';
let api: TestApi;
let token: string;
let staff: string;

beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'admin');
  staff = await api.token('platform', 'platform-admin');
  await api.send('POST', 'tenants/acme/templates:sync', {
    token,
    body: { template: managedTemplate('shop') },
  });
  await api.sql.query(`UPDATE clusters SET state = 'Ready', bootstrapped_at = now()`);
});
afterAll(() => api.close());
afterEach(() => setReadOnly(false));

/** The setting applies to new sessions, so the API's are ended. */
async function setReadOnly(isReadOnly: boolean): Promise<void> {
  const name = new URL(api.database.adminUrl).pathname.slice(1);
  await api.sql.query(`ALTER DATABASE ${name} SET default_transaction_read_only = ${isReadOnly}`);
  await api.sql.query(
    'SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = $1 AND pid <> pg_backend_pid()',
    [name],
  );
  await poll('the API has reconnected', async () => (await api.send('GET', SHOP, { token })).status === 200, {
    withinMs: 60_000,
    everyMs: 10,
    retriesErrors: false,
  });
  // Each token is then due to record its use.
  await api.sql.query('UPDATE api_tokens SET last_used_at = NULL');
}

const outcomeOf = ({ status, body }: Answered): string => `${status} ${body?.code ?? ''}`.trim();

test('every GET route answers as before, except those that must be audited', async () => {
  const paths = api.app
    .get(RouteRegistry)
    .routes.filter(({ method, path }) => method === 'GET' && !path.endsWith('/watch'))
    .map(({ path }) => path);
  const readAll = async (): Promise<Map<string, string>> => {
    const outcomes = new Map<string, string>();
    for (const path of paths) {
      const url = path
        .replace('{tenant}', 'acme')
        .replace('{cluster}', 'shop')
        .replaceAll(/\{\w+\}/g, newId());
      const answer = await api.send('GET', url, { token: path.includes('{tenant}') ? token : staff });
      outcomes.set(path, outcomeOf(answer));
    }
    return outcomes;
  };
  const before = await readAll();
  await setReadOnly(true);
  const changed = [...(await readAll())].filter(([path, outcome]) => outcome !== before.get(path));
  expect([...before.values()].filter((outcome) => outcome === '200').length).toBeGreaterThan(40);
  expect(changed).toEqual([
    ['access', '503 DATABASE_READ_ONLY'],
    ['tenants/{tenant}/audit:export', '503 DATABASE_READ_ONLY'],
    ['tenants/{tenant}/clusters/{cluster}/template', '503 DATABASE_READ_ONLY'],
  ]);
});

test('a write and a kubeconfig get 503 DATABASE_READ_ONLY, and work once the database is writable', async () => {
  const ask = async (): Promise<string[]> =>
    [
      await api.send('POST', 'tenants/acme/tokens', { token, body: { name: 'ci', role: 'viewer' } }),
      await api.send('POST', 'tenants', { token: staff, body: { name: 'initech' } }),
      await api.send('POST', `${SHOP}/kubeconfig`, { token, body: {} }),
    ].map(outcomeOf);
  await setReadOnly(true);
  expect(await ask()).toEqual(Array(3).fill('503 DATABASE_READ_ONLY'));
  await setReadOnly(false);
  expect(await ask()).toEqual(['201', '201', '201']);
});

test('a denied request is audited once the database is writable', async () => {
  const viewer = await api.token('globex', 'viewer');
  await setReadOnly(true);
  expect((await api.send('GET', 'tenants/globex/tokens', { token: viewer })).status).toBe(403);
  await api.app.get(DenialLog).write();
  await setReadOnly(false);
  await api.app.get(DenialLog).write();
  const { rows } = await api.sql.query('SELECT outcome FROM audit_events WHERE tenant_id = $1', [
    api.tenantIds.globex,
  ]);
  expect(rows).toEqual([{ outcome: 'denied' }]);
});
