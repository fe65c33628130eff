/** Tests scaling a running cluster through the API: it follows the rules of a sync, and agrees with the next sync. */
import { createTestApi, type Answered, type TestApi } from '../support/api';

const template = (size: string, gpus: number): string => `kind: Cluster
name: growing
kubernetes: {version: v1.36.3}
talos: {version: v1.13.9}
---
kind: ControlPlane
managed: {enabled: true, size: ${size}}
---
kind: Workers
name: gpu
machineClass: {name: big, size: ${gpus}}
`;

let api: TestApi;
let token: string;
const sync = (size: string, gpus: number): Promise<Answered> =>
  api.send('POST', 'tenants/acme/templates:sync?accept=destroy,revert', {
    token,
    body: { template: template(size, gpus) },
  });
const scale = (body: object, query = ''): Promise<Answered> =>
  api.send('POST', `tenants/acme/clusters/growing:scale${query}`, { token, body });
const sizes = async (): Promise<unknown[]> => {
  const { rows } = await api.sql.query<{ name: string; replicas: number }>(
    'SELECT name, replicas FROM machine_sets ORDER BY name',
  );
  return rows.map(({ name, replicas }) => `${name} ${replicas}`);
};

beforeAll(async () => {
  api = await createTestApi();
  const admin = await api.token('acme', 'admin');
  token = await api.token('acme', 'operator');
  const metal = { name: 'metal' };
  expect((await api.send('POST', 'tenants/acme/providers', { token: admin, body: metal })).status).toBe(201);
  const big = { name: 'big', provider: 'metal', cpus: 1, memoryBytes: 2 ** 31, diskBytes: 2 ** 34 };
  expect((await api.send('POST', 'tenants/acme/machine-classes', { token, body: big })).status).toBe(201);
  expect((await sync('xs', 1)).status).toBe(202);
});
afterAll(() => api.close());

test('a dry run lists the consequences and changes nothing', async () => {
  const { status, body } = await scale({ size: 'm', machines: { gpu: 3 } }, '?dryRun=true');
  expect([status, body.action, await sizes()]).toEqual([200, 'update', ['control-planes 1', 'gpu 1']]);
  expect(JSON.stringify(body.consequences)).toMatch(
    /2 machines of the control plane added.*2 machines of pool gpu added.*replaced by machines of size m/,
  );
});

test('scaling updates the spec, so a template with the same sizes is unchanged', async () => {
  const { status, body } = await scale({ size: 'm', machines: { gpu: 3 } });
  expect([status, body.kind, await sizes()]).toEqual([202, 'update', ['control-planes 3', 'gpu 3']]);
  expect((await sync('m', 3)).body).toMatchObject({ unchanged: true });
  expect((await scale({ machines: { gpu: 3 } })).body).toMatchObject({ unchanged: true });
});

test('a preview token is stale after the cluster changes', async () => {
  const { body } = await scale({ machines: { gpu: 1 } }, '?dryRun=true');
  expect((await sync('m', 2)).status).toBe(202);
  const late = await scale({ machines: { gpu: 1 } }, `?previewToken=${String(body.token)}`);
  expect([late.status, late.body.code, await sizes()]).toEqual([
    412,
    'PREVIEW_STALE',
    ['control-planes 3', 'gpu 2'],
  ]);
});

test.each([
  [{ machines: { cpu: 3 } }, 'SET_UNKNOWN'],
  [{ machines: { 'control-planes': 5 } }, 'SIZE_WANTED'],
  [{ size: 'enormous' }, 'TIER_UNKNOWN'],
])('%j is refused: %s', async (wish, code) => {
  const { status, body } = await scale(wish);
  expect([status >= 400, body.errors]).toMatchObject([true, [{ code }]]);
  expect(await sizes()).toEqual(['control-planes 3', 'gpu 2']);
});

test('a cluster that is being deleted refuses scaling, and lists it in refusedActions', async () => {
  const path = 'tenants/acme/clusters/growing';
  expect((await api.send('GET', path, { token })).body.allowedActions).toContain('scale');
  expect((await api.send('DELETE', path, { token })).status).toBe(202);
  const { refusedActions } = (await api.send('GET', path, { token })).body;
  expect(refusedActions).toContainEqual(
    expect.objectContaining({ action: 'scale', code: 'CLUSTER_DELETING' }),
  );
  expect((await scale({ size: 'l' })).body.code).toBe('CLUSTER_DELETING');
});
