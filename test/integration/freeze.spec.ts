/** Tests a change freeze: tenants' changes are refused with its reason, and no step starts. */
import { createTestApi, type Answered, type TestApi } from '../support/api';
import {
  createReconcileFixture,
  FakeReconciler,
  plan,
  step,
  type ReconcileFixture,
} from '../support/reconcile-fixture';

const TEMPLATE =
  'kind: Cluster\nname: shop\nkubernetes:\n  version: v1.31.1\ntalos:\n  version: v1.8.2\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  size: xs\n';

describe('over REST', () => {
  let api: TestApi;
  let staff: string;
  let admin: string;
  beforeAll(async () => {
    api = await createTestApi();
    staff = await api.token('platform', 'platform-admin');
    admin = await api.token('acme', 'admin');
    expect((await ask('templates:sync', { template: TEMPLATE })).status).toBe(202);
    const frozen = await api.send('PUT', 'freeze', {
      token: staff,
      body: { reason: 'the storage is moved' },
    });
    expect(frozen.body).toMatchObject({ frozen: true, reason: 'the storage is moved' });
  });
  afterAll(() => api.close());

  const ask = (path: string, body: object = {}): Promise<Answered> =>
    api.send('POST', `tenants/acme/${path}`, { token: admin, body });

  test('a change is refused with 503, the reason and Retry-After', async () => {
    const { status, body, headers } = await ask('templates:sync', { template: TEMPLATE });
    expect([status, body.code, body.retryable]).toEqual([503, 'PLATFORM_FROZEN', true]);
    expect(body.detail).toContain('the storage is moved');
    expect(headers['retry-after']).toBe('60');
  });

  test.each([
    { what: 'a preview', path: 'templates:preview', body: { template: TEMPLATE }, status: 200 },
    { what: 'a validation', path: 'templates:validate', body: { template: TEMPLATE }, status: 200 },
    { what: 'a pause', path: 'clusters/shop:pause', body: { reason: 'to try' }, status: 503 },
    { what: 'a new token', path: 'tokens', body: { name: 'robot', role: 'viewer' }, status: 503 },
  ])('$what returns $status', async ({ path, body, status }) => {
    expect((await ask(path, body)).status).toBe(status);
  });

  test('access can still be revoked', async () => {
    await api.token('acme', 'viewer');
    const { body } = await api.send('GET', 'tenants/acme/tokens', { token: admin });
    const { name } =
      (body.items as { name: string; role: string }[]).find(({ role }) => role === 'viewer') ?? {};
    const { status } = await api.send('DELETE', `tenants/acme/tokens/${name}`, { token: admin });
    expect(status).toBe(204);
  });

  test('operators can still make changes, and tenants see the reason but not the author', async () => {
    const made = await api.send('POST', 'tenants', { token: staff, body: { name: 'meanwhile' } });
    expect(made.status).toBe(201);
    const told = await api.send('GET', 'freeze', { token: await api.token('globex', 'viewer') });
    expect(told.body).toMatchObject({ frozen: true, reason: 'the storage is moved', by: null });
    expect((await api.send('GET', 'freeze', { token: staff })).body.by).toMatch(/^token:platform-admin/);
  });

  test('unfreezing allows changes, and both are audited', async () => {
    expect((await api.send('DELETE', 'freeze', { token: staff })).status).toBe(204);
    expect((await ask('clusters/shop:pause', { reason: 'to try' })).status).toBe(200);
    const { rows } = await api.sql.query<{ action: string }>(
      `SELECT action FROM audit_events WHERE tenant_id = $1 AND object = 'platform' ORDER BY seq`,
      [api.tenantIds.platform],
    );
    expect(rows.map(({ action }) => action)).toEqual(['platform.freeze', 'platform.unfreeze']);
  });
});

describe('during a reconcile', () => {
  let world: ReconcileFixture;
  beforeAll(async () => {
    world = await createReconcileFixture();
  });
  afterAll(() => world.close());

  test('after the database has failed over, no step starts until a worker has checked it', async () => {
    const { key } = await world.cluster(await world.tenant());
    const reconciler = new FakeReconciler();
    reconciler.plans = [plan({ steps: [step('Planned')] })];
    await world.sql(`UPDATE journal_check SET incarnation = 'the former primary'`);
    const result = await world.loop({ reconciler }).run(key);
    await world.sql('UPDATE journal_check SET incarnation = database_incarnation()');
    expect([result, reconciler.executed]).toEqual(['failed', []]);
  });

  test('the running step finishes, and the next planned step does not start', async () => {
    const tenantId = await world.tenant();
    const { key, id } = await world.cluster(tenantId);
    const reconciler = new FakeReconciler();
    reconciler.plans = [plan({ steps: [step('Running'), step('Next')] })];
    reconciler.onExecute = async () => {
      await world.sql(`INSERT INTO platform_freezes VALUES ($1, 'token:ann', now(), 'to try')`, [tenantId]);
    };
    expect(await world.loop({ reconciler }).run(key)).toBe('settled');
    expect(reconciler.executed).toEqual(['Running']);
    const journal = await world.sql('SELECT type, outcome FROM step_journal WHERE cluster_id = $1', [id]);
    expect(journal).toEqual([{ type: 'Running', outcome: 'done' }]);
  });
});
