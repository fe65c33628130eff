/** Quotas of control-plane sizes. No worker runs, so the tests write the machine requests that the reconciler would. */
import { GIB } from '../../src/domain/shared/units';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';

let api: TestApi;
let operator: string;
let admin: string;

beforeAll(async () => {
  api = await createTestApi();
  operator = await api.token('platform', 'platform-admin');
  admin = await api.token('acme', 'admin');
});
afterAll(() => api.close());
beforeEach(() =>
  api.sql.query(`
    DELETE FROM machine_requests; DELETE FROM machine_request_sets; DELETE FROM machine_sets; DELETE FROM clusters;
    DELETE FROM etcd_backups; DELETE FROM tenant_quotas; DELETE FROM quota_defaults`),
);

const asOperator = (
  method: 'GET' | 'POST' | 'PUT' | 'PATCH',
  path: string,
  body?: object,
): Promise<Answered> => api.send(method, path, { token: operator, body });
const post = (path: string, body?: object): Promise<Answered> =>
  api.send('POST', `tenants/acme/${path}`, { token: admin, body });
const limit = (sizes: object): Promise<Answered> => asOperator('PUT', 'tenants/acme/quota', { sizes });
const outcome = async (answer: Promise<Answered>): Promise<string> => {
  const { status, body } = await answer;
  return status === 202 ? 'accepted' : `${body.code}: ${body.detail}`;
};
const templateOf = (name: string, size: string): string =>
  managedTemplate(name).replace('size: xs', `size: ${size}`);
const sync = (name: string, size = 'xs', more = ''): Promise<string> =>
  outcome(post('templates:sync', { template: templateOf(name, size) + more }));
const resize = (name: string, size: string): Promise<string> =>
  outcome(post(`clusters/${name}:scale?accept=destroy`, { size }));
const usedOf = async (tenant = 'acme'): Promise<Record<string, string>> => {
  const sizes: { name: string; used: number; limit: number | null }[] = (
    await asOperator('GET', `tenants/${tenant}/quota`)
  ).body.sizes;
  return Object.fromEntries(sizes.map((size) => [size.name, `${size.used} of ${size.limit}`]));
};

async function addBackup(cluster: string): Promise<{ id: string; cluster_id: string }> {
  const { rows } = await api.sql.query(
    `INSERT INTO etcd_backups (id, tenant_id, cluster_id, cluster_name, taken_at, reason, snapshot_bytes, stored_bytes,
                               sha256, talos_version, kubernetes_version, verified_at)
     SELECT gen_random_uuid(), tenant_id, id, name, now(), 'schedule', 1, 1, '', '1.8.2', '1.31.1', now()
     FROM clusters WHERE name = $1 RETURNING id, cluster_id`,
    [cluster],
  );
  return rows[0];
}

const THIRD_XS = 'QUOTA_EXCEEDED: the quota is 2 control planes of size xs; 3 requested';
const NO_M = 'QUOTA_EXCEEDED: the quota is 0 control planes of size m; 1 requested';

describe('a tenant that may have two xs control planes', () => {
  beforeEach(() => limit({ xs: 2, '*': 0 }));

  test('gets no third and no m by a sync, a dry run, a creation, a resize or a restore into a new cluster', async () => {
    expect([await sync('one'), await sync('two')]).toEqual(['accepted', 'accepted']);
    const backup = await addBackup('one');
    const restored = `bootstrapSpec:\n  clusterUUID: ${backup.cluster_id}\n  snapshot: ${backup.id}\n`;
    expect([
      await sync('three'),
      await outcome(post('templates:sync?dryRun=true', { template: templateOf('three', 'xs') })),
      await outcome(post('clusters', { name: 'three' })),
      await sync('three', 'xs', restored),
    ]).toEqual([THIRD_XS, THIRD_XS, THIRD_XS, THIRD_XS]);
    expect([
      await sync('big', 'm'),
      await sync('one', 'm'),
      await resize('one', 'm'),
      await sync('big', 'm', restored),
    ]).toEqual([NO_M, NO_M, NO_M, NO_M]);
    expect(await usedOf()).toMatchObject({ xs: '2 of 2', m: '0 of 0' });
  });

  test('gets two of six that it asks for at the same moment', async () => {
    const answers = await Promise.all(['a', 'b', 'c', 'd', 'e', 'f'].map((name) => sync(`shop-${name}`)));
    expect(answers.sort()).toEqual([THIRD_XS, THIRD_XS, THIRD_XS, THIRD_XS, 'accepted', 'accepted']);
  });

  test('gets no third while one is being deleted', async () => {
    await Promise.all([sync('one'), sync('two')]);
    expect((await api.send('DELETE', 'tenants/acme/clusters/one', { token: admin })).status).toBe(202);
    expect(await sync('three')).toBe(THIRD_XS);
  });
});

test('of two resizes and a creation at the same moment, one gets the last m', async () => {
  await Promise.all([sync('one'), sync('two')]);
  await limit({ m: 1 });
  const answers = await Promise.all([resize('one', 'm'), resize('two', 'm'), sync('three', 'm')]);
  expect(answers.filter((answer) => answer === 'accepted')).toHaveLength(1);
});

test('a control plane beyond the quota can still be changed, restored in place and moved', async () => {
  await sync('shop', 'm');
  await limit({ '*': 0 });
  await asOperator('POST', 'tenants/platform/providers', { name: 'rack-two' });
  await api.sql.query(`UPDATE clusters SET bootstrapped_at = now(), state = 'Ready'`);
  const labelled = templateOf('shop', 'm').replace('kubernetes:', 'labels:\n  team: web\nkubernetes:');
  expect(await outcome(post('templates:sync', { template: labelled }))).toBe('accepted');
  expect(
    (await asOperator('POST', 'tenants/acme/clusters/shop:move', { to: 'rack-two', reason: 'old' })).status,
  ).toBe(200);
  expect(
    await outcome(post('clusters/shop:restore', { backup: (await addBackup('shop')).id, reason: 'lost' })),
  ).toBe('accepted');
});

describe.each([
  ['xs', 0],
  ['s', 1],
])('an m that is resized to %s', (size, kept) => {
  beforeEach(async () => {
    await limit({ m: 1 });
    await sync('shop', 'm');
    await api.sql.query(`
      INSERT INTO machine_request_sets (id, tenant_id, cluster_id, machine_set_id, provider_id, name, replicas, shape)
      SELECT gen_random_uuid(), p.tenant_id, s.cluster_id, s.id, p.id, s.name, 3, '{}'
      FROM machine_sets s, providers p WHERE p.alias = 'default'`);
    await addRequests(1, 3, '1 hour');
    expect(await resize('shop', size)).toBe('accepted');
  });

  const addRequests = (first: number, last: number, age: string): Promise<unknown> =>
    api.sql.query(
      `INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, phase, created_at)
       SELECT gen_random_uuid(), tenant_id, cluster_id, id, provider_id, n, $1, 'Provisioned', now() - $4::interval
       FROM machine_request_sets, generate_series($2::int, $3::int) n`,
      [{ shape: { cpus: 2, memoryBytes: 4 * GIB, diskBytes: 20 * GIB } }, first, last, age],
    );
  const destroyOldMachines = (): Promise<unknown> =>
    api.sql.query(`UPDATE machine_requests SET phase = 'Deprovisioned' WHERE name::int > $1`, [kept]);

  test('counts as an m until its old machines are gone', async () => {
    expect(await sync('other', 'm')).toContain(
      '2 requested, counting resized ones until their old machines are destroyed',
    );
    await destroyOldMachines();
    expect(await sync('other', 'm')).toBe('accepted');
  });

  test('can return to its size meanwhile', async () => {
    expect(await resize('shop', 'm')).toBe('accepted');
    expect(await usedOf()).toMatchObject({ m: '1 of 1', [size]: '0 of null' });
  });

  test('still counts as an m after a second resize', async () => {
    expect(await resize('shop', 'l')).toBe('accepted');
    expect(await usedOf()).toMatchObject({ m: '1 of 1', l: '1 of null' });
  });
});

describe('the default quota', () => {
  const DEFAULTS = { clusters: 4, sizes: { xs: 3, '*': 0 } };

  test('is shown, and applies to a new tenant but not to one from before size quotas', async () => {
    expect((await asOperator('PUT', 'fleet/quota-defaults', DEFAULTS)).body).toMatchObject({
      clusters: 4,
      machines: 5000,
      sizes: expect.arrayContaining([
        { name: 'xs', limit: 3 },
        { name: 'xl', limit: 0 },
      ]),
    });
    await asOperator('POST', 'tenants', { name: 'trial' });
    expect((await asOperator('GET', 'tenants/trial/quota')).body.clusters.limit).toBe(4);
    expect(await usedOf('trial')).toMatchObject({ xs: '0 of 3', xl: '0 of 0' });
    expect((await asOperator('GET', 'tenants/acme/quota')).body.clusters.limit).toBe(500);
    expect(await sync('huge', 'xl')).toBe('accepted');
  });

  test("applies to each size for which a tenant has no limit, and /options shows the tenant's", async () => {
    await asOperator('PUT', 'fleet/quota-defaults', DEFAULTS);
    await limit({ s: 1, l: null });
    const { body } = await api.send('GET', 'options', { token: admin });
    expect((body.sizes as { quota: number | null }[]).map(({ quota }) => quota)).toEqual([3, 1, 0, null, 0]);
  });

  test('is what an omitted amount is reset to, and omitted sizes stay', async () => {
    await asOperator('PUT', 'fleet/quota-defaults', DEFAULTS);
    await limit({ m: 1 });
    expect((await asOperator('PUT', 'tenants/acme/quota', {})).body).toMatchObject({
      clusters: { limit: 4 },
      sizeLimits: { m: 1 },
    });
  });

  test.each(['fleet/quota-defaults', 'tenants/acme/quota'])(
    '%s refuses an unknown size, and names the known ones',
    async (path) => {
      expect((await asOperator('PUT', path, { sizes: { xxl: 1 } })).body).toMatchObject({
        code: 'TIER_NOT_FOUND',
        help: 'The sizes are xs, s, m, l, xl.',
      });
    },
  );
});

describe('a partial update', () => {
  const QUOTA = 'tenants/acme/quota';
  const DEFAULTS = 'fleet/quota-defaults';
  const FULL = { clusters: 2, machines: 5, tokens: 7, serviceAddresses: 1, sizes: { xs: 2, s: 1, '*': 0 } };

  test.each([QUOTA, DEFAULTS])('of %s keeps every limit that it omits', async (path) => {
    const before = (await asOperator('PUT', path, FULL)).body;
    expect((await asOperator('PATCH', path, {})).body).toEqual(before);
    expect((await asOperator('PATCH', path, { serviceAddresses: 4 })).body).toEqual({
      ...before,
      serviceAddresses: path === QUOTA ? { limit: 4, used: 0 } : 4,
    });
    const { body } = await asOperator('PATCH', path, { sizes: { xs: 'default', m: null } });
    expect(body.sizeLimits).toEqual({ s: 1, m: null, '*': 0 });
  });

  test("resets an amount to the operator's default, and that to the built-in one", async () => {
    await asOperator('PUT', QUOTA, FULL);
    await asOperator('PATCH', DEFAULTS, { clusters: 9 });
    expect((await asOperator('PATCH', QUOTA, { clusters: 'default' })).body.clusters.limit).toBe(9);
    expect((await asOperator('PATCH', DEFAULTS, { clusters: 'default' })).body.clusters).toBe(500);
  });

  test('leaves the other sizes of a tenant from before size quotas unlimited', async () => {
    await asOperator('PATCH', DEFAULTS, { sizes: { '*': 0 } });
    expect((await asOperator('PATCH', QUOTA, { sizes: { xs: 1 } })).body.sizeLimits).toEqual({
      xs: 1,
      '*': null,
    });
  });

  test("sets and resets one offered class's limit", async () => {
    await asOperator('POST', 'tenants/platform/providers', { name: 'racks' });
    const shape = { provider: 'racks', cpus: 2, memoryBytes: 4 * GIB, diskBytes: 20 * GIB };
    for (const name of ['one', 'two']) {
      await asOperator('POST', 'offered-classes', {
        name,
        ...shape,
        defaultQuota: 3,
        acceptSharedNetwork: true,
      });
    }
    await asOperator('PATCH', QUOTA, { classes: { one: 5, two: 6 } });
    expect((await asOperator('PATCH', QUOTA, { classes: { one: 'default' } })).body.classes).toMatchObject([
      { name: 'one', limit: 3, isDefault: true },
      { name: 'two', limit: 6, isDefault: false },
    ]);
  });

  test.each([QUOTA, DEFAULTS])('of %s loses none of five concurrent changes', async (path) => {
    const sizes = { xs: 1, s: 2, m: 3, l: 4, xl: 5 };
    await Promise.all(
      Object.entries(sizes).map(([size, count]) => asOperator('PATCH', path, { sizes: { [size]: count } })),
    );
    expect((await asOperator('GET', path)).body.sizeLimits).toMatchObject(sizes);
  });

  test.each([
    [{ sizes: { huge: 1 } }, 'TIER_NOT_FOUND'],
    [{ classes: { huge: 1 } }, 'MACHINE_CLASS_NOT_FOUND'],
    [{ clusters: null }, 'REQUEST_INVALID'],
  ])('with %j gets %s, and so does a new tenant, which is not created', async (quota, code) => {
    expect((await asOperator('PATCH', QUOTA, quota)).body.code).toBe(code);
    expect((await asOperator('POST', 'tenants', { name: 'never', quota })).body.code).toBe(code);
    expect((await asOperator('GET', 'tenants/never')).status).toBe(404);
  });
});
