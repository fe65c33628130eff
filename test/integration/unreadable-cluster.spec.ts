import { createTestApi, managedTemplate, type TestApi } from '../support/api';

let api: TestApi;
beforeAll(async () => {
  api = await createTestApi();
});
afterAll(() => api.close());

test("a cluster whose stored spec is empty is marked in its tenant's list beside the others, and can be paused", async () => {
  const token = await api.token('acme', 'admin');
  for (const name of ['damaged', 'sound']) {
    await api.send('POST', 'tenants/acme/templates:sync', {
      token,
      body: { template: managedTemplate(name) },
    });
  }
  await api.sql.query(`UPDATE clusters SET spec = '{}' WHERE name = 'damaged'`);
  expect((await api.send('GET', 'tenants/acme/clusters', { token })).body.items).toMatchObject([
    { name: 'damaged', verdict: { status: 'unknown', reason: 'SpecUnreadable' } },
    { name: 'sound', verdict: { reason: 'NotProbed' } },
  ]);
  const paused = await api.send('POST', 'tenants/acme/clusters/damaged:pause', {
    token,
    body: { reason: 'damaged' },
  });
  expect(paused.status).toBe(200);
  const staff = await api.token('platform', 'platform-admin');
  expect((await api.send('GET', 'fleet/clusters', { token: staff })).body.items).toHaveLength(2);
});
