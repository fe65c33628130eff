/** Konnectivity cannot be turned off on hidden nodes, and a stored cluster without it still syncs. */
import { SyncPlanner } from '../../src/modules/templates/plan-sync';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';

let api: TestApi;
let token: string;
beforeAll(async () => {
  api = await createTestApi({ CONTROL_PLANE_NODES: '' });
  token = await api.token('acme', 'operator');
});
afterAll(() => api.close());

async function sync(name: string, konnectivity?: boolean): Promise<unknown> {
  const features = konnectivity === undefined ? '' : `features: { konnectivity: ${konnectivity} }\n`;
  const template = managedTemplate(name).replace(/^kind: Cluster\n/m, `$&${features}`);
  const { status, body } = await api.send('POST', 'tenants/acme/templates:sync', {
    token,
    body: { template },
  });
  return status < 300 ? 'synced' : body;
}

const refused = (remedy: string): object => ({
  errors: [
    {
      code: 'KONNECTIVITY_REQUIRED',
      path: 'Cluster.features.konnectivity',
      remedy,
      line: expect.any(Number),
    },
  ],
});

const store = (name: string, columns: string): Promise<unknown> =>
  api.sql.query(`UPDATE clusters SET ${columns} WHERE name = $1`, [name]);

test('konnectivity: false is refused for a new cluster, and for one that has konnectivity', async () => {
  expect(await sync('new', false)).toMatchObject(refused('Remove features.konnectivity.'));
  expect(await sync('new')).toBe('synced');
  expect(await sync('new', false)).toMatchObject(refused('Remove features.konnectivity.'));
});

test('a hidden cluster that is stored with konnectivity: false syncs unchanged', async () => {
  await sync('stored');
  await store('stored', `spec = jsonb_set(spec, '{features,konnectivity}', 'false')`);
  expect(await sync('stored', false)).toBe('synced');
  const { rows } = await api.sql.query(`SELECT generation FROM clusters WHERE name = 'stored'`);
  expect(rows).toEqual([{ generation: 1 }]);
});

test('a hidden cluster whose default is off can give konnectivity up only until it has worked', async () => {
  await sync('old');
  await store('old', `konnectivity_default = false, good_features = '{"konnectivity": false}'`);
  expect([await sync('old'), await sync('old', true), await sync('old')]).toEqual([
    'synced',
    'synced',
    'synced',
  ]);
  await sync('old', true);
  await store('old', `good_features = '{"konnectivity": true}'`);
  expect(await sync('old')).toMatchObject(refused('Set features.konnectivity to true.'));
});

test('a cluster with registered nodes can turn konnectivity off', async () => {
  await sync('registered');
  await store('registered', 'hidden_nodes = false');
  expect(await sync('registered', false)).toBe('synced');
});

test('a sync that was checked just before a conversion ended does not turn konnectivity off again', async () => {
  await sync('converted');
  await store('converted', 'hidden_nodes = false');
  await sync('converted', false);
  const planner = api.app.get(SyncPlanner);
  const review = planner.review.bind(planner);
  jest.spyOn(planner, 'review').mockImplementationOnce(async (...request) => {
    const reviewed = await review(...request);
    await store(
      'converted',
      `hidden_nodes = true, converted_at = now(), spec = spec #- '{features,konnectivity}'`,
    );
    return reviewed;
  });
  expect(await sync('converted', false)).toBe('synced');
  const { rows } = await api.sql.query(
    `SELECT spec #> '{features,konnectivity}' AS konnectivity FROM clusters WHERE name = 'converted'`,
  );
  expect(rows).toEqual([{ konnectivity: null }]);
  expect(await sync('converted', false)).toBe('synced');
});
