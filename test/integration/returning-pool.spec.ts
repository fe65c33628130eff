/** A pool that left the template and returns while its workers still exist is bound to their source. */
import { createTestApi, managedTemplate, type TestApi } from '../support/api';

const SHAPE = { cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
const ofClass = (name: string): string => `machineClass: { name: ${name}, size: 1 }`;
const LISTED = 'machines: [430d882a-51a8-48b3-ae00-90c5b0b5b0b0]';

let api: TestApi;
let token: string;
beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'admin');
  const staff = await api.token('platform', 'platform-admin');
  await api.send('POST', 'tenants/platform/providers', { token: staff, body: { name: 'fleet' } });
  for (const name of ['small', 'large']) {
    const body = { name, provider: 'fleet', ...SHAPE, defaultQuota: 9, acceptSharedNetwork: true };
    await api.send('POST', 'offered-classes', { token: staff, body });
  }
  const selector = { name: 'racked', selector: { rack: 'a' } };
  await api.send('POST', 'tenants/acme/machine-classes', { token, body: selector });
});
afterAll(() => api.close());

async function sync(name: string, source?: string): Promise<string[]> {
  const pool = source === undefined ? '' : `\n---\nkind: Workers\nname: web\n${source}\n`;
  const body = { template: managedTemplate(name) + pool };
  const answer = await api.send('POST', 'tenants/acme/templates:sync?accept=destroy', { token, body });
  return answer.status < 300 ? [] : answer.body.errors.map(({ code }: { code: string }) => code);
}

async function removePoolWithWorker(name: string): Promise<void> {
  expect(await sync(name, ofClass('small'))).toEqual([]);
  await api.sql.query(
    `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready, message, conditions)
     SELECT gen_random_uuid(), tenant_id, id, 'web', 'web-1', 'worker', false, 'Ready', true, '', '[]'
     FROM clusters WHERE name = $1`,
    [name],
  );
  expect(await sync(name)).toEqual([]);
}

test('a removed pool with a worker may return with its class or another offered one, but with no other source', async () => {
  await removePoolWithWorker('a');
  expect(await sync('a', LISTED)).toEqual(['SOURCE_IMMUTABLE']);
  expect(await sync('a', ofClass('racked'))).toEqual(['SOURCE_IMMUTABLE']);
  expect(await sync('a', ofClass('large'))).toEqual([]);
  expect(await sync('a')).toEqual([]);
  expect(await sync('a', ofClass('small'))).toEqual([]);
});

test('a pool that release 0.7.0 removed may return with a class, but not with listed machines', async () => {
  await removePoolWithWorker('b');
  await api.sql.query(`UPDATE machine_sets SET turnover = turnover - 'lastClass'`);
  expect(await sync('b', LISTED)).toEqual(['SOURCE_IMMUTABLE']);
  expect(await sync('b', ofClass('small'))).toEqual([]);
});

test('a removed pool whose workers are gone may return with any source', async () => {
  await removePoolWithWorker('c');
  await api.sql.query('DELETE FROM cluster_machines');
  expect(await sync('c', ofClass('racked'))).toEqual([]);
});
