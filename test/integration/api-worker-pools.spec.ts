/** Machine classes that the platform offers, and the routes that create clusters and pools without a template. */
import { addRequests, addRequestSet } from '../../src/infrastructure/prisma/provision/add-machine-requests';
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { rowsOf } from '../../src/database/statements/read-cluster-state';
import { ManagedMachineNames } from '../../src/modules/talos-access/talos-cluster.repository';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { recordUsage } from '../../src/infrastructure/prisma/usage/record-usage';
import { createTestApi, HIDDEN_PROVIDER, managedTemplate, type Answered, type TestApi } from '../support/api';
import { until } from '../support/simulated-cloud';
import { OfferedClassRepository } from '../../src/modules/machines/offered-classes/offered-class.repository';
import { TenantUnitOfWork } from '../../src/database/tenant-unit-of-work';
import { GatewayPortRepository } from '../../src/modules/templates/gateway-port.repository';

const PROVIDER = 'secret-worker-fleet';
const SHAPE = { cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };

let api: TestApi;
let operator: string;
let admin: string;
beforeAll(async () => {
  api = await createTestApi();
  operator = await api.token('platform', 'platform-admin');
  admin = await api.token('acme', 'admin');
  await staff('POST', 'tenants/platform/providers', { name: PROVIDER });
});
afterAll(() => api.close());

type Method = Parameters<TestApi['send']>[0];
const staff = (method: Method, path: string, body?: object): Promise<Answered> =>
  api.send(method, path, { token: operator, body });
const acme = (method: Method, path: string, body?: object): Promise<Answered> =>
  api.send(method, `tenants/acme/${path}`, { token: admin, body });
const offer = (name: string, more: object = {}): Promise<Answered> =>
  staff('POST', 'offered-classes', { name, provider: PROVIDER, ...SHAPE, defaultQuota: 3, ...more });
const codesOf = ({ body }: Answered): unknown =>
  (body.errors as { code: string }[] | undefined)?.map(({ code }) => code) ?? body.code;

const connectAgent = (name: string, isolates: boolean): Promise<unknown> =>
  api.sql.query(
    `INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version, last_heartbeat_at, isolates_clusters)
     SELECT gen_random_uuid(), tenant_id, id, $2, '1', now(), $3 FROM providers WHERE name = $1`,
    [PROVIDER, name, isolates],
  );

/** Requests the machines of a cluster's sets, as its reconciler does. */
async function requestMachines(name: string): Promise<string> {
  const prisma = api.app.get(SystemPrisma);
  const id = (await acme('GET', `clusters/${name}`)).body.id as string;
  const { cluster, sets } = rowsOf((await readClusterRecords(prisma, id))!);
  for (const set of sets) {
    await addRequestSet(prisma, cluster, set);
    await addRequests(prisma, cluster, set, set.replicas);
  }
  return id;
}

test('workers without any machine class are refused, with a hint that works on this installation', async () => {
  const { body } = await acme('POST', 'clusters', { name: 'early', workers: 1 });
  expect(body).toMatchObject({
    code: 'MACHINE_CLASS_NOT_FOUND',
    help: expect.stringContaining('--provider'),
  });
});

test('a class needs a provider without control planes that isolates clusters, or an accepted risk', async () => {
  expect(codesOf(await offer('small', { provider: HIDDEN_PROVIDER, acceptSharedNetwork: true }))).toBe(
    'PROVIDER_HOSTS_CONTROL_PLANES',
  );
  expect(codesOf(await offer('small'))).toBe('PROVIDER_NOT_ISOLATED');
  expect((await offer('trusting', { acceptSharedNetwork: true, defaultQuota: 0 })).status).toBe(201);
  await connectAgent('kubevirt', true);
  expect((await offer('small')).body).toMatchObject({ isolation: 'isolated', acceptSharedNetwork: false });
});

test('a tenant sees the classes that it has quota for, and never their provider', async () => {
  const listed = await acme('GET', 'machine-classes');
  expect(listed.body.items).toEqual([
    expect.objectContaining({ name: 'small', provider: '', quota: { limit: 3, used: 0 } }),
  ]);
  expect(
    codesOf(await acme('POST', 'clusters', { name: 'no', workers: 1, machineClass: 'trusting' })),
  ).toEqual(['MACHINE_CLASS_UNKNOWN']);
  await staff('PUT', 'tenants/acme/quota', { classes: { trusting: 1 } });
  const quota = await acme('GET', 'quota');
  expect(quota.body.classes).toEqual([
    { name: 'small', limit: 3, used: 0, isDefault: true },
    { name: 'trusting', limit: 1, used: 0, isDefault: false },
  ]);
  expect(listed.text + quota.text).not.toContain(PROVIDER);
  const other = await api.send('GET', 'tenants/globex/machine-classes', {
    token: await api.token('globex', 'viewer'),
  });
  expect(other.text).not.toContain('trusting');
});

test('creating a cluster writes a template with the default class, and never changes an existing cluster', async () => {
  expect((await acme('POST', 'clusters', { name: 'shop', workers: 2 })).body).toMatchObject({
    kind: 'create',
  });
  expect((await acme('GET', 'clusters/shop')).body).toMatchObject({
    size: 'xs',
    pools: [{ name: 'workers', machineClass: 'small', size: 2 }],
  });
  expect(codesOf(await acme('POST', 'clusters', { name: 'shop' }))).toBe('CLUSTER_NAME_TAKEN');
  expect((await acme('POST', 'clusters', { name: 'injected', size: 'xs\n---\nkind: Workers' })).status).toBe(
    422,
  );
});

test('an offered class is refused for a control plane', async () => {
  const template = managedTemplate('own').replace(/managed:[^]*/, 'machineClass: { name: small, size: 1 }\n');
  expect(codesOf(await acme('POST', 'templates:sync', { template }))).toEqual(['MACHINE_CLASS_FOR_WORKERS']);
});

test('of two pools that race for the last machine of the quota, one is refused', async () => {
  await acme('POST', 'clusters', { name: 'blog' });
  const pool = { name: 'extra', machineClass: 'small', size: 1 };
  const answers = await Promise.all(
    ['shop', 'blog'].map((name) => acme('POST', `clusters/${name}:add-pool`, pool)),
  );
  expect(answers.map(({ status }) => status).sort()).toEqual([202, 429]);
  const winner = answers[0]?.status === 202 ? 'shop' : 'blog';
  expect((await acme('POST', `clusters/${winner}:add-pool`, pool)).body.unchanged).toBe(true);
  expect(codesOf(await acme('POST', `clusters/${winner}:add-pool`, { ...pool, size: 0 }))).toEqual([
    'SET_EXISTS',
  ]);
  expect(
    (await acme('POST', `clusters/${winner}:remove-pool?accept=destroy`, { name: 'extra' })).status,
  ).toBe(202);
  expect(codesOf(await acme('POST', `clusters/${winner}:remove-pool`, { name: 'extra' }))).toEqual([
    'SET_UNKNOWN',
  ]);
});

test("the tenant's talosctl reaches workers of an offered class, and not its managed machine", async () => {
  const id = await requestMachines('shop');
  await api.sql.query(
    `INSERT INTO machines (id, tenant_id, provider_id, request_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, cluster_id, hostname)
     SELECT id, tenant_id, provider_id, id, name, 'talos', 'kube', cluster_id, name FROM machine_requests WHERE cluster_id = $1`,
    [id],
  );
  const nodes = await new ManagedMachineNames(api.app.get(SystemPrisma)).of(id, api.tenantIds.acme);
  expect(nodes.map(({ role, managed, endpoint }) => [role, managed, endpoint])).toEqual([
    ['control-plane', true, undefined],
    ['worker', false, 'talos'],
    ['worker', false, 'talos'],
  ]);
});

test('an offered class whose machines have no SideroLink needs a gateway port', async () => {
  const ports = new GatewayPortRepository(api.app.get(SystemPrisma));
  const source = { kind: 'class', className: 'small', size: 1 } as const;
  expect(await ports.givesDirectMachines(api.tenantIds.globex, source)).toBe(true);
});

test('workers count as usage from their creation until their removal, for their tenant only', async () => {
  await api.sql.query(
    `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
     SELECT id, ordered_by, cluster_id, 'workers', name, 'worker', false, 'Requested', false FROM machine_requests WHERE offered_class = 'small'`,
  );
  const usage = async (): Promise<unknown> => (await acme('GET', 'usage?from=2020-01-01')).body.workers;
  await recordUsage(api.app.get(SystemPrisma));
  expect(await usage()).toEqual([]);
  // Each change is recorded late, so its time must come from the stored rows.
  const exists = [{ type: 'Exists', status: 'True', lastTransitionTime: '2025-01-01T10:00:00Z' }];
  for (const change of [
    `UPDATE cluster_machines SET state = 'Booting', conditions = '${JSON.stringify(exists)}'`,
    `UPDATE cluster_machines SET state = 'Running'`,
    `WITH removed AS (DELETE FROM cluster_machines RETURNING tenant_id, id)
     INSERT INTO outbox (tenant_id, kind, object_id, change, created_at)
     SELECT tenant_id, 'ClusterMachine', id, 'deleted', '2025-01-01T11:30Z' FROM removed`,
  ]) {
    await api.sql.query(change);
    await recordUsage(api.app.get(SystemPrisma));
  }
  expect(await usage()).toEqual([
    expect.objectContaining({ cluster: 'shop', machineClass: 'small', hours: 3 }),
  ]);
  expect((await acme('GET', 'usage:export?from=2020-01-01&of=workers')).text).toMatch(
    /\nacme,shop,[\w-]+,small,3,false,/,
  );
  expect((await staff('GET', 'fleet/usage:export?from=2020-01-01&of=totals')).text).toMatch(
    /^tenant,kind,name,hours,from,to\n(acme,control-plane,.*\n)*acme,worker,small,3,2020-01-01T/,
  );
  const other = await api.send('GET', 'tenants/globex/usage?from=2020-01-01', {
    token: await api.token('globex', 'viewer'),
  });
  expect(other.body.workers).toEqual([]);
});

test('a class in use can be neither deleted nor hidden by a class of the tenant', async () => {
  expect((await staff('DELETE', 'offered-classes/small')).body).toMatchObject({
    code: 'MACHINE_CLASS_IN_USE',
    detail: expect.stringContaining('acme/shop'),
  });
  expect(codesOf(await acme('POST', 'machine-classes', { name: 'small', selector: {} }))).toBe(
    'MACHINE_CLASS_NAME_TAKEN',
  );
  expect(codesOf(await acme('DELETE', 'machine-classes/small'))).toBe('MACHINE_CLASS_NOT_FOUND');
});

test('with an agent that isolates clusters only partly, scaling up and new offers are refused, and the class has unknown isolation', async () => {
  await connectAgent('proxmox', false);
  await api.sql.query(`UPDATE provider_agents SET partly_isolates_clusters = true WHERE name = 'proxmox'`);
  expect(codesOf(await acme('POST', 'clusters/shop:scale', { machines: { workers: 3 } }))).toBe(
    'MACHINE_CLASS_UNAVAILABLE',
  );
  expect(codesOf(await offer('another'))).toBe('PROVIDER_NOT_ISOLATED');
  expect((await staff('GET', 'offered-classes')).body.items).toContainEqual(
    expect.objectContaining({ name: 'small', isolation: 'unknown', acceptSharedNetwork: false }),
  );
  await staff('DELETE', `tenants/platform/providers/${PROVIDER}/agents/proxmox`);
});

test("a set's first requests are no repairs, and those that follow leaving machines are", async () => {
  const id = await requestMachines('shop');
  const repairs = async (): Promise<unknown[]> => {
    const sql = `SELECT DISTINCT spec -> 'isRepair' AS is FROM machine_requests
                 WHERE cluster_id = $1 AND deprovision_requested_at IS NULL`;
    return (await api.sql.query(sql, [id])).rows.map(({ is }) => is);
  };
  expect(await repairs()).toEqual([null]);
  await api.sql.query('UPDATE machine_requests SET deprovision_requested_at = now() WHERE cluster_id = $1', [
    id,
  ]);
  await requestMachines('shop');
  expect(await repairs()).toEqual([true]);
  await api.sql.query(
    'DELETE FROM machine_requests WHERE cluster_id = $1 AND deprovision_requested_at IS NOT NULL',
    [id],
  );
  await requestMachines('shop');
});

test('an agent that does not isolate clusters stops a class from growing, but not from shrinking', async () => {
  await connectAgent('libvirt', false);
  expect(codesOf(await acme('POST', 'clusters/shop:scale', { machines: { workers: 3 } }))).toBe(
    'MACHINE_CLASS_UNAVAILABLE',
  );
  expect((await acme('POST', 'clusters/shop:scale', { machines: { workers: 0 } })).status).toBe(202);
  await staff('DELETE', `tenants/platform/providers/${PROVIDER}/agents/libvirt`);
});

test('removed machines hold their quota until they are destroyed', async () => {
  const add = (): Promise<Answered> =>
    acme('POST', 'clusters/blog:add-pool', { name: 'moved', machineClass: 'small', size: 2 });
  expect(codesOf(await add())).toBe('QUOTA_EXCEEDED');
  await api.sql.query(
    `UPDATE machine_requests SET phase = 'Deprovisioned', deprovision_requested_at = now() WHERE offered_class = 'small'`,
  );
  expect((await add()).status).toBe(202);
});

test("an emptied pool that changes its class gets its next machines from that class's provider", async () => {
  await acme('POST', 'providers', { name: 'own-rack' });
  await acme('POST', 'machine-classes', { name: 'own', provider: 'own-rack', ...SHAPE, cpus: 8 });
  const template = (await acme('GET', 'clusters/shop/template')).body.template as string;
  const changed = template.replace('name: small', 'name: own').replace('size: 0', 'size: 1');
  expect((await acme('POST', 'templates:sync?accept=destroy,revert', { template: changed })).status).toBe(
    202,
  );
  const { rows } = await api.sql.query(
    `SELECT p.name, r.tenant_id, r.offered_class, r.spec #> '{shape,cpus}' AS cpus FROM machine_requests r JOIN providers p ON p.id = r.provider_id
     WHERE r.cluster_id = $1 AND r.name LIKE '%workers%' AND r.phase = 'Pending'`,
    [await requestMachines('shop')],
  );
  expect(rows).toEqual([{ name: 'own-rack', tenant_id: api.tenantIds.acme, offered_class: null, cpus: 8 }]);
});

test("a tenant's provider is deleted with its free machines and join tokens, once no class or cluster uses it", async () => {
  const remove = (name = 'old-rack'): Promise<Answered> => acme('DELETE', `providers/${name}`);
  await acme('POST', 'providers', { name: 'old-rack' });
  await acme('POST', 'providers/old-rack/join-tokens', {});
  await acme('POST', 'machine-classes', { name: 'old', provider: 'old-rack', ...SHAPE });
  const { rows } = await api.sql.query(
    `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, cluster_id)
     SELECT gen_random_uuid(), tenant_id, id, n::text, '', '', (SELECT id FROM clusters WHERE name = 'shop' AND n = 1)
     FROM providers, generate_series(1, 2) n WHERE name = 'old-rack' RETURNING provider_id`,
  );
  const id = [rows[0].provider_id];
  const left = async (): Promise<unknown> => {
    const sql = `SELECT (SELECT count(*)::int FROM machines WHERE provider_id = $1) AS machines,
      (SELECT count(*)::int FROM provider_join_tokens WHERE provider_id = $1 AND revoked_at IS NULL) AS tokens`;
    return (await api.sql.query(sql, id)).rows[0];
  };
  expect((await remove()).body).toMatchObject({
    code: 'PROVIDER_IN_USE',
    detail: expect.stringContaining('the machine class old, 1 machine in clusters'),
  });
  expect(await left()).toEqual({ machines: 2, tokens: 1 });
  await acme('DELETE', 'machine-classes/old');
  await api.sql.query('UPDATE machines SET cluster_id = NULL WHERE provider_id = $1', id);
  expect([(await remove()).status, await left()]).toEqual([204, { machines: 0, tokens: 0 }]);
  expect([codesOf(await remove()), codesOf(await remove(PROVIDER))]).toEqual([
    'PROVIDER_NOT_FOUND',
    'PROVIDER_NOT_FOUND',
  ]);
});

describe("with a quota of one machine of each of two classes, a tenant's", () => {
  let token: string;
  let id: string;
  const sync = async (pool: string, className: string): Promise<void> => {
    const workers = `---\nkind: Workers\nname: ${pool}\nmachineClass: { name: ${className}, size: 1 }\n`;
    const body = { template: managedTemplate('tight') + workers };
    const answer = await api.send('POST', 'tenants/globex/templates:sync?accept=destroy', { token, body });
    expect(answer.status).toBe(202);
    id = (await api.send('GET', 'tenants/globex/clusters/tight', { token })).body.id as string;
  };
  /** Asks several times at once for far more workers than the pool needs, and counts the tenant's. */
  const request = async (pool: string, terms: Parameters<typeof addRequests>[4]): Promise<unknown> => {
    const prisma = api.app.get(SystemPrisma);
    const { cluster, sets } = rowsOf((await readClusterRecords(prisma, id))!);
    const set = sets.find(({ name }) => name === pool)!;
    await addRequestSet(prisma, cluster, set);
    const times = terms?.isRemediation ? [1] : [1, 2, 3];
    await Promise.all(
      times.map(() => prisma.$transaction((tx) => addRequests(tx, cluster, set, 100, terms))),
    );
    const sql = 'SELECT offered_class FROM machine_requests WHERE cluster_id = $1 ORDER BY 1';
    return (await api.sql.query({ text: sql, values: [id], rowMode: 'array' })).rows.flat();
  };
  const beginRemovals = (): Promise<unknown> =>
    api.sql.query('UPDATE machine_requests SET deprovision_requested_at = now() WHERE cluster_id = $1', [id]);

  beforeAll(async () => {
    token = await api.token('globex', 'admin');
    await offer('one', { defaultQuota: 1 });
    await offer('two', { defaultQuota: 1 });
  });

  test('pool that changes its class back and forth gets no worker while the old ones are leaving', async () => {
    for (const className of ['one', 'two', 'one', 'two']) {
      await sync('web', className);
      await request('web', { surge: { exist: true, shareClass: false } });
      await beginRemovals();
    }
    expect(await request('web', {})).toEqual(['one', 'two']);
  });

  test('renamed pool is accepted, and gets one worker more for its surge', async () => {
    await sync('web-v2', 'two');
    expect(await request('web-v2', {})).toEqual(['one', 'two']);
    expect(await request('web-v2', { surge: { exist: true, shareClass: true } })).toEqual([
      'one',
      'two',
      'two',
    ]);
  });

  test('repair gets its one machine all the same', async () => {
    await beginRemovals();
    expect(await request('web-v2', { isRemediation: true })).toEqual(['one', 'two', 'two', 'two']);
  });

  test('quota of all machines counts those of every class', async () => {
    await staff('PUT', 'tenants/globex/quota', { machines: 5, classes: { two: 100 } });
    expect(await request('web-v2', {})).toHaveLength(5);
  });
});

describe("a tenant's limits for two offered classes", () => {
  const limits = async (): Promise<unknown> => {
    const classes = (await staff('GET', 'tenants/acme/quota')).body.classes as {
      name: string;
      limit: number;
    }[];
    return classes.filter(({ name }) => ['kept', 'renewed'].includes(name)).map(({ limit }) => limit);
  };

  const terms = { acceptSharedNetwork: true };

  beforeAll(async () => {
    await offer('kept', terms);
    await offer('renewed', terms);
    await staff('PATCH', 'tenants/acme/quota', { classes: { kept: 40, renewed: 50 } });
  });

  test('stay when a second class of the same name is refused', async () => {
    expect(codesOf(await offer('renewed', terms))).toBe('MACHINE_CLASS_NAME_TAKEN');
    expect(await limits()).toEqual([40, 50]);
  });

  test('can be changed after one class is deleted, and a new class of its name has its default', async () => {
    await staff('DELETE', 'offered-classes/renewed');
    expect((await staff('PATCH', 'tenants/acme/quota', { classes: { kept: 41 } })).status).toBeLessThan(300);
    expect(await limits()).toEqual([41]);
    await offer('renewed', { ...terms, defaultQuota: 2 });
    expect(await limits()).toEqual([41, 2]);
  });
});

test("deleting a class waits for a sync that checked it, so that the sync's sets cannot fall to an offered class", async () => {
  await acme('POST', 'machine-classes', { name: 'mine', selector: { rack: 'a' } });
  const waiting = `SELECT FROM pg_locks WHERE locktype = 'advisory' AND NOT granted
    AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`;
  let deleted: Answered | undefined;
  const [deletion] = await api.app.get(TenantUnitOfWork).run(api.tenantIds.acme, async (tx) => {
    await api.app.get(OfferedClassRepository).hold(tx);
    const sent = acme('DELETE', 'machine-classes/mine').then((answer) => (deleted = answer));
    await until(
      'the deletion waits or ends',
      async () => deleted !== undefined || (await api.sql.query(waiting)).rowCount === 1,
    );
    expect(deleted?.status).toBeUndefined();
    return [sent] as const;
  });
  expect((await deletion).status).toBe(204);
});

test('a class has a data disk only if it asks for one of at least 1 GiB, and not with a selector', async () => {
  await staff('POST', 'tenants/platform/providers', { name: 'disks' });
  const terms = { provider: 'disks', acceptSharedNetwork: true };
  expect((await offer('storage', { ...terms, dataDiskBytes: 2 ** 30 })).body).toMatchObject({
    ...SHAPE,
    dataDiskBytes: 2 ** 30,
  });
  expect((await offer('diskless', terms)).body).not.toHaveProperty('dataDiskBytes');
  expect((await acme('GET', 'machine-classes')).body.items).toContainEqual(
    expect.objectContaining({ name: 'storage', dataDiskBytes: 2 ** 30 }),
  );
  expect((await offer('tiny', { ...terms, dataDiskBytes: 100 })).text).toContain('dataDiskBytes');
  const selected = await acme('POST', 'machine-classes', {
    name: 'rack',
    selector: {},
    dataDiskBytes: 2 ** 30,
  });
  expect(selected.text).toContain('cannot be combined with selector');
});
