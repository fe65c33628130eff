/** Stuck objects, and who may force their removal. */
import { managed, startAcmeApi, type AcmeApi } from '../support/acme-api';
import { HIDDEN_PROVIDER, type Answered, type TestApi } from '../support/api';

let api: TestApi;
let operator: string;
let sync: AcmeApi['sync'];
let get: AcmeApi['get'];
beforeAll(async () => {
  ({ api, operator, sync, get } = await startAcmeApi());
});
afterAll(() => api.close());

const post = (path: string, body: object = {}): Promise<Answered> =>
  api.send('POST', `tenants/acme/clusters/${path}`, { token: operator, body });

test('stuck objects are listed for the tenant and the platform, and only the owner can force removal', async () => {
  const staff = await api.token('platform', 'platform-admin');
  await sync(managed('stuck'));
  const { id } = (await get('clusters/stuck')).body;
  const stuck = {
    kind: 'MachineRequest',
    name: 'cp',
    waitsFor: 'WaitingForProvider',
    since: '2026-01-01T00:00:00.000Z',
    message: 'the provider is offline',
    cause: 'WaitingForProvider',
    actor: 'platform',
    action: 'Wait.',
  };
  await api.sql.query(
    `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready) VALUES (gen_random_uuid(), $1, $2, 's', 'cp', 'control-plane', true, 'Deleting', false)`,
    [api.tenantIds.acme, id],
  );
  const become = (forceable: boolean): Promise<unknown> =>
    api.sql.query('UPDATE clusters SET stuck = $2::jsonb WHERE id = $1', [
      id,
      JSON.stringify([{ ...stuck, forceable }]),
    ]);
  await become(false);
  const shown = { cluster: 'stuck', ...stuck, command: null, forceable: false };
  expect((await get('stuck')).body.items).toEqual([shown]);
  expect((await get('stuck?cluster=stuck')).body.items).toHaveLength(1);
  expect((await get('stuck?cluster=none')).body.code).toBe('CLUSTER_NOT_FOUND');
  const { rows } = await api.sql.query('SELECT id FROM providers WHERE name = $1', [HIDDEN_PROVIDER]);
  await api.sql.query(
    `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint) VALUES (gen_random_uuid(), $1, $2, 'vm-left', '10.9.8.7:50000', '10.9.8.7:6443')`,
    [api.tenantIds.platform, rows[0].id],
  );
  const everywhere = await api.send('GET', 'stuck', { token: staff });
  expect(everywhere.body.items).toEqual([
    expect.objectContaining({ tenant: null, cluster: null, name: 'vm-left', waitsFor: 'Owner' }),
    {
      tenant: 'acme',
      managed: true,
      ...shown,
    },
  ]);
  expect((await api.send('GET', 'stuck', { token: operator })).status).toBe(403);

  const force = (token: string, query = ''): Promise<Answered> =>
    api.send('POST', `tenants/acme/clusters/stuck/machines/cp:force-end${query}`, {
      token,
      body: { reason: 'fire' },
    });
  expect((await force(operator)).body.code).toBe('MANAGED_RESOURCE');
  expect((await force(staff)).body.code).toBe('NOT_FORCEABLE');
  expect((await force(staff, '?dryRun=true')).body.code).toBe('NOT_FORCEABLE');
  await become(true);
  expect((await force(operator, '?dryRun=true')).body.code).toBe('MANAGED_RESOURCE');
  expect((await force(staff, '?dryRun=true')).body).toEqual({
    consequences: [
      expect.objectContaining({ destructive: false }),
      expect.objectContaining({ destructive: true }),
    ],
  });
  expect((await force(staff)).body.marks).toMatchObject([
    { kind: 'end', by: 'the platform', reason: 'fire' },
  ]);
  expect((await force(staff)).status).toBe(200);
  const trail = await api.sql.query(
    `SELECT detail->>'reason' AS reason FROM audit_events WHERE action = 'machine.force-end'`,
  );
  expect(trail.rows).toEqual([{ reason: 'fire' }, { reason: 'fire' }]); // in the tenant's log and the platform's
});

test('forcing a removal that waits for the Kubernetes API skips only the drain', async () => {
  await sync(managed('apiless'));
  const since = '2026-01-01T00:00:00.000Z';
  const entry = { kind: 'Machine', name: 'w', waitsFor: 'KubernetesApi', since, message: '', action: '' };
  await api.sql.query(
    `WITH c AS (UPDATE clusters SET stuck = $1 WHERE name = 'apiless' RETURNING *)
         INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
         SELECT gen_random_uuid(), tenant_id, id, 's', 'w', 'worker', false, 'Deleting', false FROM c`,
    [JSON.stringify([{ ...entry, forceable: true }])],
  );
  const force = (query = ''): Promise<Answered> =>
    post(`apiless/machines/w:force-end${query}`, { reason: 'no pods' });
  expect((await force('?dryRun=true')).body.consequences).toEqual([
    { what: expect.stringContaining('without a drain'), destructive: true },
  ]);
  expect((await force()).body.marks).toMatchObject([{ kind: 'skip-drain', reason: 'no pods' }]);
});

test("the deletion of a silent offered worker is the operator's to approve, with a warning about reused IDs", async () => {
  const staff = await api.token('platform', 'platform-admin');
  await sync(managed('silent'));
  const { rows } = await api.sql.query(
    `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
         SELECT gen_random_uuid(), tenant_id, id, 's', 'w', 'worker', false, 'Deleting', false FROM clusters WHERE name = 'silent'
         RETURNING cluster_id AS id`,
  );
  const entry = {
    kind: 'MachineRequest',
    name: 'w',
    since: '2026-01-01T00:00:00.000Z',
    message: '',
    action: '',
  };
  const waitFor = (waitsFor: string) =>
    api.sql.query('UPDATE clusters SET stuck = $2::jsonb WHERE id = $1', [
      rows[0].id,
      JSON.stringify([{ ...entry, waitsFor, forceable: true, ofPlatform: true }]),
    ]);
  const destroy = (token: string, query = '') =>
    api.send('POST', `tenants/acme/clusters/silent/machines/w:force-end${query}`, {
      token,
      body: { reason: 'checked', destroy: true },
    });
  await waitFor('WaitingForProvider');
  expect((await destroy(staff)).body.code).toBe('NOT_FORCEABLE');
  await waitFor('DeletionDecision');
  expect((await destroy(operator)).body.code).toBe('MANAGED_RESOURCE');
  expect(JSON.stringify((await destroy(staff, '?dryRun=true')).body)).toContain('destroys an unrelated VM');
  expect((await destroy(staff)).status).toBe(200);
  const marks = await api.sql.query('SELECT kind, is_override FROM machine_marks WHERE cluster_id = $1', [
    rows[0].id,
  ]);
  expect(marks.rows).toEqual([{ kind: 'end', is_override: true }]);
});
