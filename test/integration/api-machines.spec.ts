/** Tests how a tenant searches and filters its own machines. */
import { newId } from '../../src/platform/ids';
import { createTestApi, type TestApi } from '../support/api';

let api: TestApi;
let token: string;
const free = newId();
beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'admin');
  for (const name of ['rack-1', 'rack-2']) {
    await api.send('POST', 'tenants/acme/providers', { token, body: { name } });
  }
  const rows = [
    { id: free, host: null, rack: 'rack-1', cluster: null, facts: {} },
    { id: newId(), host: 'shop-gpu-1', rack: 'rack-1', cluster: newId(), facts: { contact: 'configured' } },
    { id: newId(), host: 'shop-cp-1', rack: 'rack-2', cluster: newId(), facts: { contact: 'unreachable' } },
  ];
  for (const { id, host, rack, cluster, facts } of rows) {
    await api.sql.query(
      `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, hostname, cluster_id, facts)
       SELECT $1::uuid, $2, id, $1::uuid::text, '10.9.8.7:50000', '10.9.8.7:6443', $4, $5::uuid, $6 FROM providers WHERE name = $3`,
      [id, api.tenantIds.acme, rack, host, cluster, facts],
    );
  }
});
afterAll(() => api.close());

test.each([
  { query: '', found: [null, 'shop-gpu-1', 'shop-cp-1'] },
  { query: 'search=GPU', found: ['shop-gpu-1'] },
  { query: 'search=shop_cp', found: [] },
  { query: 'search=%25', found: [] },
  { query: `search=${free}`, found: [null] },
  { query: 'free=true', found: [null] },
  { query: 'free=false&provider=rack-1', found: ['shop-gpu-1'] },
  { query: 'contact=unreachable', found: ['shop-cp-1'] },
])('machines?$query returns the matching machines', async ({ query, found }) => {
  const { body } = await api.send('GET', `tenants/acme/machines?${query}`, { token });
  expect((body.items as { hostname: string | null }[]).map(({ hostname }) => hostname)).toEqual(found);
});
