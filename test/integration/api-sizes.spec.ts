/** Sizes are the operator's data, and a cluster keeps the resources that its size had when it was chosen. */
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';

const GIB = 2 ** 30;
const WIDE = {
  machines: 3,
  cpus: 6,
  memoryBytes: 12 * GIB,
  diskBytes: 40 * GIB,
  etcdQuotaBytes: 3 * GIB,
  description: 'Wide',
};
let api: TestApi;
let staff: string;
let admin: string;

beforeAll(async () => {
  api = await createTestApi();
  staff = await api.token('platform', 'platform-admin');
  admin = await api.token('acme', 'admin');
});
afterAll(() => api.close());

const put = (name: string, body: object, headers = {}): Promise<Answered> =>
  api.send('PUT', `sizes/${name}`, { token: staff, body, headers });
const sync = (name: string, size: string): Promise<Answered> =>
  api.send('POST', 'tenants/acme/templates:sync', {
    token: admin,
    body: { template: managedTemplate(name).replace(/size: \w+/, `size: ${size}`) },
  });
const scale = (name: string, size: string, query = ''): Promise<Answered> =>
  api.send('POST', `tenants/acme/clusters/${name}:scale${query}`, { token: admin, body: { size } });
const offered = async (): Promise<string[]> =>
  ((await api.send('GET', 'options', { token: admin })).body.sizes as { name: string }[]).map(
    ({ name }) => name,
  );
const listed = async (name: string): Promise<unknown> =>
  ((await api.send('GET', 'sizes', { token: staff })).body.items as { name: string }[]).find(
    (one) => one.name === name,
  );

async function stored(
  name: string,
): Promise<{ generation: number; replicas: number; source: object } | undefined> {
  const { rows } = await api.sql.query<{ generation: number; replicas: number; source: object }>(
    'SELECT generation, replicas, source FROM clusters c JOIN machine_sets s ON s.cluster_id = c.id WHERE c.name = $1',
    [name],
  );
  return rows[0];
}

test('a new size is offered among the built-in ones, and gives a cluster its machines', async () => {
  expect(await offered()).toEqual(['xs', 's', 'm', 'l', 'xl']);
  expect((await sync('early', 'wide')).body.errors).toMatchObject([{ code: 'TIER_UNKNOWN' }]);
  expect((await put('wide', WIDE)).body).toMatchObject({ ...WIDE, builtIn: false, version: 1 });
  expect(await offered()).toEqual(['xs', 's', 'm', 'l', 'wide', 'xl']);
  expect((await sync('shop', 'wide')).status).toBe(202);
  expect(await stored('shop')).toMatchObject({
    replicas: 3,
    source: { tier: { shape: { cpus: 6 }, etcdQuotaBytes: 3 * GIB } },
  });
  expect((await api.send('GET', 'version-policies/tiers/wide', { token: staff })).status).toBe(200);
});

test.each(['s', 'edited'])(
  'editing size %s changes a cluster neither by itself nor by a sync, but by a resize',
  async (size) => {
    if (size === 'edited') {
      await put(size, WIDE);
    }
    const name = `of-${size}`;
    await sync(name, size);
    const before = await stored(name);
    await put(size, { ...WIDE, machines: 5, cpus: 12 });
    expect((await sync(name, size)).status).toBeLessThan(300);
    expect(await stored(name)).toEqual(before);
    expect(await listed(size)).toMatchObject({ clusters: 1, outdatedClusters: 1 });

    expect((await scale(name, size, '?dryRun=true')).text).toContain(`replaced by machines of size ${size}`);
    expect((await scale(name, size)).status).toBe(202);
    expect(await stored(name)).toMatchObject({ replicas: 5, source: { tier: { shape: { cpus: 12 } } } });
    expect(await listed(size)).toMatchObject({ clusters: 1, outdatedClusters: 0 });
  },
);

test('a built-in size with a new description is stored by name alone, as before', async () => {
  await put('l', {
    machines: 3,
    cpus: 4,
    memoryBytes: 8 * GIB,
    diskBytes: 40 * GIB,
    etcdQuotaBytes: 4 * GIB,
    description: 'New',
  });
  await sync('plain', 'l');
  expect((await stored('plain'))?.source).toEqual({ kind: 'managed', provider: 'default', size: 'l' });
});

test('a retired size stays with its clusters, and no other can choose it until it is restored', async () => {
  await sync('keeper', 'm');
  await sync('mover', 'xs');
  const before = await stored('keeper');
  await api.send('POST', 'sizes/m:retire', { token: staff, body: {} });
  expect(await offered()).not.toContain('m');
  expect([(await sync('keeper', 'm')).status < 300, (await scale('keeper', 'm')).status < 300]).toEqual([
    true,
    true,
  ]);
  expect(await stored('keeper')).toEqual(before);
  for (const refused of [await sync('late', 'm'), await scale('mover', 'm')]) {
    expect(refused.body.errors).toMatchObject([
      { code: 'TIER_RETIRED', remedy: expect.not.stringContaining(' m (') },
    ]);
  }
  await api.send('POST', 'sizes/m:restore', { token: staff, body: {} });
  expect((await sync('late', 'm')).status).toBe(202);
  const { rows } = await api.sql.query(
    "SELECT action FROM audit_events WHERE object = 'size/m' ORDER BY seq",
  );
  expect(rows).toEqual([{ action: 'size.retire' }, { action: 'size.restore' }]);
});

test.each([
  [{ machines: 2 }, 'must be 1, 3 or 5'],
  [{ memoryBytes: GIB }, 'between 2 and 1024 GiB'],
  [{ memoryBytes: 2 * GIB }, 'must not exceed the memory'],
  [{ diskBytes: 10 * GIB }, 'four times the etcd quota'],
  [{ description: 'a\nb' }, 'one line'],
])('a size with %j is refused with "%s"', async (change, words) => {
  const { status, text } = await put('bad', { ...WIDE, ...change });
  expect([status < 500, text]).toEqual([true, expect.stringContaining(words)]);
  expect(await listed('bad')).toBeUndefined();
});

test('adding a size with If-Match "0" does not overwrite a built-in one', async () => {
  expect((await put('xl', WIDE, { 'if-match': '"0"' })).body).toMatchObject({
    status: 412,
    code: 'ALREADY_EXISTS',
    detail: 'size xl already exists',
  });
});

test('adding a standby pool or a Kubernetes release with If-Match "0" changes no existing one', async () => {
  const adding = { token: staff, headers: { 'if-match': '"0"' } };
  const addPool = (count: number): Promise<Answered> =>
    api.send('POST', 'standby-pools:set', { ...adding, body: { size: 'xs', count } });
  expect((await addPool(1)).status).toBe(200);
  expect([(await addPool(5)).body.code, (await addPool(0)).body.code]).toEqual([
    'ALREADY_EXISTS',
    'ALREADY_EXISTS',
  ]);
  expect((await api.send('GET', 'standby-pools', { token: staff })).body.items).toMatchObject([{ count: 1 }]);

  const release = 'kubernetes-releases/1.36.19';
  expect((await api.send('PUT', release, { ...adding, body: {} })).status).toBe(200);
  await api.send('PUT', release, { token: staff, body: { withdrawn: 'it leaks memory' } });
  expect((await api.send('PUT', release, { ...adding, body: {} })).body.detail).toBe(
    'the withdrawn release 1.36.19 already exists',
  );
});
