/** Tests staged fleet upgrades through the API, across tenants and within each tenant's rules. */
import { FleetUpgradeRunner } from '../../src/modules/fleet-upgrades/run-fleet-upgrades';
import { createTestApi, type Answered, type TestApi } from '../support/api';
import { eventually } from '../support/reconcile-fixture';
import { writeReports } from '../support/write-reports';

const TEMPLATE = (name: string, talos = 'v1.8.2'): string =>
  `kind: Cluster\nname: ${name}\nkubernetes:\n  version: v1.31.1\ntalos:\n  version: ${talos}\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  size: m\n`;
const CLUSTERS = ['acme/one', 'acme/two', 'globex/one', 'globex/two'] as const;

let api: TestApi;
let runner: FleetUpgradeRunner;
let staff: string;
let order: string[];

const ask = (path: string, body: object = {}): Promise<Answered> =>
  api.send('POST', `fleet/upgrades${path}`, { token: staff, body });
const WISH = { talosVersion: 'v1.8.3', reason: 'a hole in the kernel', soakSeconds: 0, atOnce: 9 };

/** What the reconciler would write of all clusters: they have what they were asked for, or this. */
async function settle(reason = 'Fine', state = 'Ready'): Promise<void> {
  const of = (type: string): object => ({ type, status: reason === 'Fine' ? 'True' : 'False', reason });
  const conditions = ['Ready', 'TalosUpToDate'].map((type) => ({
    ...of(type),
    message: `${reason} in words`,
    lastTransitionTime: new Date().toISOString(),
  }));
  await api.sql.query(
    `UPDATE clusters SET bootstrapped_at = coalesce(bootstrapped_at, now()), observed_generation = generation, state = $1,
       conditions = $2`,
    [state, JSON.stringify(conditions)],
  );
}

/** Lists the clusters that were set to the new version, in upgrade order. */
async function asked(): Promise<string[]> {
  const { rows } = await api.sql.query<{ name: string }>(
    `SELECT t.name || '/' || c.name AS name FROM clusters c JOIN tenants t ON t.id = c.tenant_id
     WHERE c.spec ->> 'talosVersion' = '1.8.3' ORDER BY md5(c.id::text)`,
  );
  return rows.map(({ name }) => name);
}

const read = async (id: string): Promise<Answered['body']> =>
  (await api.send('GET', `fleet/upgrades/${id}`, { token: staff })).body;

async function until(what: string, id: string, isSo: (run: Answered['body']) => boolean): Promise<void> {
  await eventually(what, async () => {
    await writeReports(api);
    await runner.poll(new Date());
    return isSo(await read(id));
  });
}

const has =
  (state: string, count: number) =>
  (run: Answered['body']): boolean =>
    (run.clusters as { state: string; count: number }[]).some((c) => c.state === state && c.count === count);

beforeAll(async () => {
  api = await createTestApi();
  runner = api.app.get(FleetUpgradeRunner);
  staff = await api.token('platform', 'platform-admin');
  for (const path of CLUSTERS) {
    const [tenant, name] = path.split('/') as ['acme' | 'globex', string];
    const token = await api.token(tenant, 'operator');
    const sent = { token, body: { template: TEMPLATE(name) } };
    expect((await api.send('POST', `tenants/${tenant}/templates:sync`, sent)).status).toBe(202);
  }
  await settle();
  const { rows } = await api.sql.query<{ name: string }>(
    `SELECT t.name || '/' || c.name AS name FROM clusters c JOIN tenants t ON t.id = c.tenant_id ORDER BY md5(c.id::text)`,
  );
  order = rows.map(({ name }) => name);
});
afterAll(() => api.close());

test('a dry run lists the clusters of each stage and starts nothing', async () => {
  const { status, body } = await ask('?dryRun=true', { ...WISH, stages: ['1', '50%'] });
  expect([status, body]).toEqual([
    200,
    {
      clusters: [1, 2, 3, 3].map((stage, index) => ({
        name: order[index],
        talosVersion: '1.8.2',
        kubernetesVersion: '1.31.1',
        stage,
        minor: false,
        upgradeOrder: 'normal',
      })),
      warnings: [],
      consequences: [
        { what: 'Talos 1.8.2 to 1.8.3: 4 clusters', destructive: false },
        { what: `first 1 cluster: ${order[0]}`, destructive: false },
        { what: `then 1 cluster: ${order[1]}`, destructive: false },
        { what: `then 2 clusters: ${order[2]}, ${order[3]}`, destructive: false },
      ],
    },
  ]);
  expect((await api.send('GET', 'fleet/upgrades', { token: staff })).body.items).toEqual([]);
});

describe('with a cluster of the previous minor version', () => {
  const setTalos = (name: string | undefined, version: string): Promise<unknown> =>
    api.sql.query(
      `UPDATE clusters c SET spec = jsonb_set(spec, '{talosVersion}', $1)
       FROM tenants t WHERE t.id = c.tenant_id AND t.name || '/' || c.name = $2`,
      [JSON.stringify(version), name],
    );
  const members = async (id: string): Promise<Answered['body'][]> =>
    (await api.send('GET', `fleet/upgrades/${id}/clusters`, { token: staff })).body.items;

  beforeEach(() => setTalos(order[3], '1.7.6'));
  afterEach(async () => {
    await api.sql.query('DELETE FROM fleet_upgrade_clusters; DELETE FROM fleet_upgrades');
    await Promise.all(order.map((name) => setTalos(name, '1.8.2')));
  });

  test('patchOnly false includes it, and the preview says that this cannot be undone', async () => {
    const { body: preview } = await ask('?dryRun=true', { ...WISH, patchOnly: false });
    expect(preview.consequences.slice(0, 2)).toEqual([
      { what: 'Talos 1.8.2 to 1.8.3: 3 clusters', destructive: false },
      {
        what: `Talos 1.7.6 to 1.8.3 is a minor upgrade, which cannot be undone: 1 cluster (${order[3]})`,
        destructive: false,
        irreversible: true,
      },
    ]);
    const { body: run } = await ask('', { ...WISH, patchOnly: false });
    expect(run).toMatchObject({ patchOnly: false, clusters: [{ state: 'Waiting', count: 4 }] });
    expect((await members(run.id)).at(-1)).toMatchObject({
      name: order[3],
      earlierVersions: { talosVersion: '1.7.6', kubernetesVersion: '1.31.1' },
    });
  });

  test.each([{}, { patchOnly: true }])('a request with %j skips it, and says so', async (terms) => {
    const { body: preview } = await ask('?dryRun=true', { ...WISH, ...terms });
    const skip = { cause: 'MinorUpgrade', message: 'Talos 1.7.6 to 1.8.3 would be a minor upgrade' };
    expect(preview.consequences[2].what).toBe(`skips 1 cluster (${order[3]}): ${skip.message}`);
    expect(preview.clusters.at(-1)).toMatchObject({ name: order[3], stage: null, minor: true, skip });
    const { body: run } = await ask('', { ...WISH, ...terms });
    expect(run).toMatchObject({
      patchOnly: true,
      message: '0 of 4 clusters upgraded, 1 skipped (would be a minor upgrade: 1)',
    });
    expect((await members(run.id)).at(-1)).toMatchObject({ name: order[3], state: 'Skipped', ...skip });
  });

  test('patchOnly skips the clusters that have gone back to that version since the start', async () => {
    const { body: run } = await ask('', { ...WISH, patchOnly: true, stages: ['1'] });
    await Promise.all(order.map((name) => setTalos(name, '1.7.6')));
    await until('all are skipped', run.id, has('Skipped', 4));
    expect((await members(run.id))[0]).toMatchObject({
      message: 'the cluster would now need a minor upgrade',
    });
    expect(await asked()).toEqual([]);
  });

  test('a request is refused if every cluster would need a minor upgrade, and names the option', async () => {
    await Promise.all(order.map((name) => setTalos(name, '1.7.6')));
    const { body } = await ask('', WISH);
    expect(body).toMatchObject({
      code: 'FLEET_UPGRADE_EMPTY',
      detail: expect.stringContaining('4 clusters would need a minor upgrade'),
      help: expect.stringContaining('--include-minor'),
    });
  });
});

test('single-machine clusters do not block a fleet upgrade of the others', async () => {
  const alone = order.slice(0, 3);
  const resize = (size: string): Promise<unknown> =>
    api.sql.query(
      `UPDATE clusters c SET spec = jsonb_set(spec, '{controlPlane,source,size}', $1)
       FROM tenants t WHERE t.id = c.tenant_id AND t.name || '/' || c.name = ANY ($2)`,
      [JSON.stringify(size), alone],
    );
  await resize('xs');
  expect((await ask('?dryRun=true', WISH)).status).toBe(200);
  await resize('m');
});

test.each([
  { name: 'no version', body: { reason: 'why' }, code: 'REQUEST_INVALID' },
  {
    name: 'a version that no cluster is below',
    body: { ...WISH, talosVersion: '1.8.2' },
    code: 'FLEET_UPGRADE_EMPTY',
  },
  {
    name: 'an unknown version',
    body: { ...WISH, talosVersion: '1.8.99' },
    code: 'FLEET_UPGRADE_REFUSED',
  },
  { name: 'tenants without clusters', body: { ...WISH, tenants: ['nobody'] }, code: 'FLEET_UPGRADE_EMPTY' },
])('refuses a request with $name', async ({ body, code }) => {
  expect((await ask('', body)).body.code).toBe(code);
});

test('a failed canary halts the fleet upgrade until it is resumed', async () => {
  const { status, body: run } = await ask('', { ...WISH, stages: ['1'] });
  expect([status, run.state, run.clusters]).toEqual([
    201,
    'Running',
    [{ state: 'Waiting', label: 'Waiting', count: 4 }],
  ]);
  expect((await ask('', WISH)).body.code).toBe('FLEET_UPGRADE_OPEN');
  await until('the first is asked', run.id, has('Upgrading', 1));
  expect(await asked()).toEqual(order.slice(0, 1));

  await settle('RolledBack', 'Upgrading');
  await until('it halts', run.id, ({ state }) => state === 'Halted');
  await writeReports(api);
  await runner.poll(new Date());
  expect((await read(run.id)).message).toBe(`0 of 4 clusters upgraded; ${order[0]}: RolledBack in words`);
  await settle();
  expect((await ask(`/${run.id}:resume`)).body.state).toBe('Running');
  await until('all others are asked', run.id, has('Upgrading', 3));
  await settle();
  await until('it is over', run.id, ({ endedAt }) => endedAt !== null);
  expect(await read(run.id)).toMatchObject({
    state: 'Succeeded',
    clusters: [
      { state: 'Done', count: 3 },
      { state: 'Failed', count: 1 },
    ],
  });
  expect((await ask(`/${run.id}:pause`)).body.code).toBe('FLEET_UPGRADE_OVER');
  const { body } = await api.send('GET', `fleet/upgrades/${run.id}/clusters?state=Failed`, { token: staff });
  expect(body.items).toMatchObject([{ name: order[0], message: 'RolledBack in words' }]);
});

test('the tenant audit log names the platform', async () => {
  const token = await api.token('acme', 'admin');
  const { body } = await api.send('GET', 'tenants/acme/audit?action=cluster.upgrade', { token });
  const entries = body.items as { actor: string; object: string }[];
  expect(entries.map(({ object }) => object).sort()).toEqual(['cluster/one', 'cluster/two']);
  expect(entries.every(({ actor }) => actor.startsWith('platform:platform-admin'))).toBe(true);
});

test('an aborted fleet upgrade starts no more clusters, and allows a new one', async () => {
  await api.sql.query(`UPDATE clusters SET spec = jsonb_set(spec, '{talosVersion}', '"1.8.2"')`);
  const { body: run } = await ask('', { ...WISH, stages: ['1'] });
  await until('the first is asked', run.id, has('Upgrading', 1));
  expect((await ask(`/${run.id}:abort`)).body.state).toBe('Aborted');
  await until('the others are left alone', run.id, has('Skipped', 3));
  expect((await read(run.id)).endedAt).toBeNull();
  await settle();
  await until('the one in flight has finished', run.id, ({ endedAt }) => endedAt !== null);
  expect(await asked()).toEqual(order.slice(0, 1));
  expect((await ask('', WISH)).status).toBe(201);
});

test('a cluster whose upgrade request fails is skipped and blocks no other', async () => {
  await api.sql.query(`DELETE FROM fleet_upgrades`);
  await api.sql.query(`UPDATE clusters SET spec = jsonb_set(spec, '{talosVersion}', '"1.8.2"')`);
  await settle();
  await api.sql.query(
    `UPDATE clusters c SET spec = spec - 'features' FROM tenants t WHERE t.id = c.tenant_id AND t.name || '/' || c.name = $1`,
    [order[1]],
  );
  const { body: run } = await ask('', { ...WISH, stages: [] });
  await until('all others are asked', run.id, has('Upgrading', 3));
  const skipped = await api.send('GET', `fleet/upgrades/${run.id}/clusters?state=Skipped`, { token: staff });
  expect(skipped.body.items).toMatchObject([
    { name: order[1], message: expect.stringMatching(/the worker log/) },
  ]);
});
