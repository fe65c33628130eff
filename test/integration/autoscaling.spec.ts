/** The autoscaler's calls against syncs, quotas and holds, on PostgreSQL. */
import type { Answered } from '../support/api';
import {
  createAutoscalerFixture,
  poolTemplate,
  WORKER_PROVIDER,
  type AutoscalerFixture,
} from '../support/autoscaler-fixture';

let world: AutoscalerFixture;
beforeAll(async () => {
  world = await createAutoscalerFixture();
  await world.operator('PUT', 'tenants/acme/quota', { clusters: 50, machines: 100 });
});
afterAll(() => world.close());

const RANGE = 'autoscale: { min: 0, max: 5 }';
const grow = (delta: number): object => ({ id: 'batch', delta });
const acme = (path: string, body?: object): Promise<Answered> =>
  world.tenant('acme', body ? 'POST' : 'GET', path, body);
const sync = (name: string, sizing: string): Promise<Answered> =>
  acme('templates:sync', { template: poolTemplate(name, sizing) });
const codesOf = ({ body }: Answered): unknown => (body.errors as { code: string }[]).map(({ code }) => code);
const events = async (tenant: 'acme' | 'globex', name: string): Promise<string> =>
  (await world.tenant(tenant, 'GET', `clusters/${name}/timeline`)).text;

test('a sync keeps the target within the new range, and the cluster shows only the range', async () => {
  const { id, call } = await world.create('acme', 'kept', 'autoscale: { min: 1, max: 5 }');
  expect((await world.pool(id)).target).toBe(1);
  expect(await call('nodeGroupIncreaseSize', grow(3))).toEqual({});
  const targets = [];
  for (const range of ['min: 1, max: 5', 'min: 0, max: 9', 'min: 0, max: 2', 'min: 3, max: 4']) {
    await sync('kept', `autoscale: { ${range} }`);
    targets.push((await world.pool(id)).target);
  }
  expect(targets).toEqual([4, 4, 2, 3]);
  expect((await acme('clusters/kept')).body.pools).toEqual([
    { name: 'batch', machineClass: 'small', size: 3, autoscale: { min: 3, max: 4 } },
  ]);
});

test("scaling is no drift for Terraform's plan, and does not void a saved one", async () => {
  const { call } = await world.create('acme', 'planned', RANGE);
  const preview = (sizing: string): Promise<Answered> =>
    acme('templates:preview', { template: poolTemplate('planned', sizing) });
  const wider = 'autoscale: { min: 0, max: 9 }';
  const saved = (await preview(wider)).body.token as string;
  await call('nodeGroupIncreaseSize', grow(2));
  expect((await preview(RANGE)).body.action).toBe('none');
  expect((await preview(wider)).body).toMatchObject({ action: 'update', token: saved });
});

test('a fixed pool that becomes autoscaled keeps its machines, and starts none of the waiting maintenance', async () => {
  const { id } = await world.create('acme', 'turned', 'size: 2');
  const requested = async (): Promise<unknown> => (await world.rows(id)).cluster.maintenance?.requested;
  const before = await requested();
  expect((await acme('clusters/turned:scale', { autoscale: { batch: { min: 0, max: 4 } } })).status).toBe(
    202,
  );
  expect([(await world.pool(id)).target, await requested()]).toEqual([2, before]);
});

test('a count for an autoscaled pool is refused, unless the request also ends the autoscaling', async () => {
  const { id } = await world.create('acme', 'counted', RANGE);
  expect(codesOf(await acme('clusters/counted:scale', { machines: { batch: 2 } }))).toEqual([
    'POOL_AUTOSCALED',
  ]);
  await acme('clusters/counted:scale', { machines: { batch: 2 }, autoscale: { batch: null } });
  expect((await world.rows(id)).sets.map(({ replicas, autoscale }) => [replicas, autoscale])).toContainEqual([
    2,
    undefined,
  ]);
});

test('add-pool takes a range or a size, and not both', async () => {
  const { call } = await world.create('acme', 'added', 'size: 0');
  const pool = { name: 'spot', machineClass: 'small', autoscale: { min: 0, max: 2 } };
  expect((await acme('clusters/added:add-pool', { ...pool, size: 1 })).body.code).toBe('REQUEST_INVALID');
  expect((await acme('clusters/added:add-pool', pool)).status).toBe(202);
  expect(await call('nodeGroups')).toEqual({ nodeGroups: [{ id: 'spot', minSize: 0, maxSize: 2 }] });
});

test('a class that selects machines by label cannot be autoscaled', async () => {
  expect((await acme('machine-classes', { name: 'rack', selector: {} })).status).toBe(201);
  const template = poolTemplate('racked', RANGE).replace('small', 'rack');
  expect(codesOf(await acme('templates:sync', { template }))).toEqual(['AUTOSCALE_UNAVAILABLE']);
});

test('a removed machine is not replaced, even by a reconcile that planned before the removal', async () => {
  const { id, call } = await world.create('acme', 'shrunk', RANGE);
  await call('nodeGroupIncreaseSize', grow(2));
  const [leaving, staying] = await world.provision(id);
  const planned = await world.rows(id);
  const remove = (): Promise<unknown> => call('nodeGroupDeleteNodes', { id: 'batch', nodes: [leaving] });
  expect(await Promise.all([remove(), remove()])).toEqual([{}, {}]);
  await world.request(planned);
  expect(await world.pool(id)).toEqual({ target: 1, alive: [staying!.name] });
  expect(await events('acme', 'shrunk')).toContain(
    `shrinks from 2 to 1 worker: no pod needs ${leaving!.name}`,
  );
});

test('a machine stays while it holds a claimed volume or its volumes are unknown, and goes afterwards', async () => {
  const { id, call } = await world.create('acme', 'stateful', RANGE);
  await call('nodeGroupIncreaseSize', grow(3));
  const nodes = await world.provision(id);
  const [claimed, unknown, released] = nodes.map(({ name }) => name) as [string, string, string];
  world.volumes.set(claimed, [{ name: 'pv-1', node: claimed, claim: 'shop/orders' }]);
  world.volumes.set(unknown, undefined);
  world.volumes.set(released, [{ name: 'pv-2', node: released }]);
  expect(await call('nodeGroupDeleteNodes', { id: 'batch', nodes })).toMatch(/stays, because it holds/);
  expect(await world.pool(id)).toEqual({ target: 2, alive: [claimed, unknown].sort() });
  const timeline = await events('acme', 'stateful');
  expect(timeline).toContain(
    `keeps ${claimed}, because it holds the claimed local volume pv-1 (claim shop/orders)`,
  );
  expect(timeline).toContain(`keeps ${unknown}, because the Kubernetes API did not list its local volumes`);
  expect((await world.rows(id)).sets.flatMap(({ volumeHolders = [] }) => volumeHolders)).toEqual([claimed]);
  world.volumes.clear();
  await call('refresh');
  expect(await call('nodeGroupDeleteNodes', { id: 'batch', nodes })).toEqual({});
  expect(await world.pool(id)).toEqual({ target: 0, alive: [] });
});

test('the preview of a scale-down says that the volumes are unknown while no API server answers', async () => {
  const { id } = await world.create('acme', 'previewed', 'size: 1');
  const [worker] = await world.provision(id);
  await world.api.sql.query('UPDATE clusters SET bootstrapped_at = now() WHERE id = $1', [id]);
  await world.api.sql.query(
    `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
     SELECT gen_random_uuid(), tenant_id, id, 'batch', $2, 'worker', false, 'Ready', true FROM clusters WHERE id = $1`,
    [id, worker!.name],
  );
  const preview = async (sizing: string): Promise<string> =>
    (await acme('templates:preview', { template: poolTemplate('previewed', sizing) })).text;
  expect(await preview('size: 0')).toContain(`Local volumes on ${worker!.name} may be wiped`);
  expect(await preview('size: 2')).not.toContain('Local volumes');
});

test('a paused cluster neither grows nor shrinks, until it is resumed', async () => {
  const { id, call } = await world.create('acme', 'paused', RANGE);
  await call('nodeGroupIncreaseSize', grow(1));
  const nodes = await world.provision(id);
  await acme('clusters/paused:pause', { reason: 'test' });
  expect(await call('nodeGroupIncreaseSize', grow(1))).toMatch(/the cluster is paused/);
  expect(await call('nodeGroupDeleteNodes', { id: 'batch', nodes })).toMatch(/the cluster is paused/);
  expect(await call('nodeGroups')).toEqual({ nodeGroups: [{ id: 'batch', minSize: 1, maxSize: 1 }] });
  await acme('clusters/paused:resume', {});
  expect(await call('nodeGroupDeleteNodes', { id: 'batch', nodes })).toEqual({});
});

test("a lack of capacity reaches the autoscaler and the tenant without the provider's name", async () => {
  const { id, call } = await world.create('acme', 'full', RANGE);
  await call('nodeGroupIncreaseSize', grow(1));
  await world.request(await world.rows(id));
  const error = { code: 'CAPACITY_DEPLETED', message: `${WORKER_PROVIDER} is full` };
  await world.api.sql.query(
    "UPDATE machine_requests SET phase = 'Failed', last_error = $2 WHERE cluster_id = $1",
    [id, error],
  );
  await call('refresh');
  const { instances } = (await call('nodeGroupNodes', { id: 'batch' })) as { instances: [{ id: string }] };
  expect(instances).toMatchObject([
    { status: { errorInfo: { errorCode: 'NoCapacity', instanceErrorClass: 1 } } },
  ]);
  const [{ id: providerID }] = instances;
  expect(
    await call('nodeGroupDeleteNodes', { id: 'batch', nodes: [{ name: providerID, providerID }] }),
  ).toEqual({});
  expect(await world.pool(id)).toEqual({ target: 0, alive: [] });
  const timeline = await events('acme', 'full');
  expect(timeline).toContain('its machine class has no capacity');
  expect(timeline + JSON.stringify(instances)).not.toContain(WORKER_PROVIDER);
});

test.each([
  [3, 3, undefined],
  [3, 4, 'The pool cannot grow to 4, because your quota is 3 machines of class small.'],
  [500, 200, 'The pool cannot grow to 200, because your quota is 100 machines.'],
])('with a class quota of %i, a maximum of %i previews with the warning %p', async (small, max, reason) => {
  await world.operator('PUT', 'tenants/globex/quota', { machines: 100, classes: { small } });
  const template = poolTemplate('hopeful', `autoscale: { min: 0, max: ${max} }`);
  const { body } = await world.tenant('globex', 'POST', 'templates:preview', { template });
  const warnings = body.warnings as { code: string; reason: string }[];
  expect(warnings.find(({ code }) => code === 'AUTOSCALE_ABOVE_QUOTA')?.reason).toBe(reason);
});

test('two clusters that grow at once share one quota, and a suspension stops all scaling', async () => {
  await world.operator('PUT', 'tenants/globex/quota', { classes: { small: 3 } });
  const clusters = [await world.create('globex', 'a', RANGE), await world.create('globex', 'b', RANGE)];
  const answers = await Promise.all(clusters.map(({ call }) => call('nodeGroupIncreaseSize', grow(2))));
  expect(answers.filter((answer) => typeof answer === 'string')).toEqual([
    expect.stringContaining('quota of machines of class small is used up'),
  ]);
  expect((await world.tenant('globex', 'GET', 'quota')).body.classes).toMatchObject([
    { name: 'small', used: 2 },
  ]);

  const { call } = clusters[answers.findIndex((answer) => typeof answer === 'string')]!;
  await call('refresh');
  expect(await call('nodeGroups')).toEqual({ nodeGroups: [{ id: 'batch', minSize: 0, maxSize: 1 }] });
  expect((await world.operator('POST', 'tenants/globex:suspend', { reason: 'unpaid' })).status).toBe(200);
  expect(await call('nodeGroupIncreaseSize', grow(1))).toMatch(/the tenant is suspended/);
  await call('refresh');
  const grown = clusters[answers.findIndex((answer) => typeof answer !== 'string')]!;
  await grown.call('refresh');
  expect(await grown.call('nodeGroups')).toEqual({ nodeGroups: [{ id: 'batch', minSize: 2, maxSize: 2 }] });
  expect(await grown.call('nodeGroupDeleteNodes', { id: 'batch', nodes: [] })).toMatch(
    /the tenant is suspended/,
  );
  expect((await events('globex', 'a')) + (await events('globex', 'b'))).toContain(
    'pool batch keeps its size: the tenant is suspended',
  );
});
