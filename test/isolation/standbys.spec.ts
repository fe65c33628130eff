/** Standbys before and after a claim. No worker runs, so the tests write what the reconciler would. */
import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { Client } from 'pg';
import { STANDBY_TENANT_ID } from '../../src/domain/standbys/standby';
import { MachineRequestRepository } from '../../src/modules/providers/machines/machine-request.repository';
import { FleetUpgradeRunRepository } from '../../src/modules/fleet-upgrades/fleet-upgrade-run.repository';
import { PoolKeeper } from '../../src/modules/standbys/pool-keeper';
import { StandbyRepository } from '../../src/modules/templates/standbys/standby.repository';
import { withinReach } from '../../src/database/cluster-reach';
import { TenantUnitOfWork } from '../../src/database/tenant-unit-of-work';
import { newId } from '../../src/platform/ids';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { recordUsage } from '../../src/infrastructure/prisma/usage/record-usage';
import { createTestApi, HIDDEN_PROVIDER, type Answered, type TestApi } from '../support/api';
import { eventually } from '../support/reconcile-fixture';
import { fittingTemplate, selectFrom } from '../support/standbys';

/** What a claim does with each table that has a tenant and a cluster. A new table must be added here. */
const AT_CLAIM = {
  /** `claim_standby` gives the rows to the tenant. */
  moved: ['config_patches', 'machine_sets'],
  /** `claim_standby` deletes the rows. */
  dropped: [
    'cluster_machines',
    'cluster_monitors',
    'cluster_samples',
    'events',
    'operations',
    'remediations',
    'step_journal',
  ],
  /** The platform tenant owns the rows of every managed control plane. */
  platform: ['fleet_upgrade_clusters', 'machine_request_sets', 'machine_requests', 'machines', 'secrets'],
  /** A standby has no such rows: no backups, workers, audit policy, template changes or requests. */
  absent: [
    'backup_schedules',
    'etcd_backups',
    'cluster_revisions',
    'machine_marks',
    'kubernetes_audit_batches',
    'kubernetes_audit_losses',
    'usage_periods',
    'worker_usage_periods',
    'deleted_cluster_labels',
    'service_addresses',
  ],
};

const SAMPLE_VALUES: Readonly<Record<string, string>> = {
  uuid: 'gen_random_uuid()',
  text: `'from-the-pool'`,
  jsonb: `'{}'`,
  boolean: 'false',
  'timestamp with time zone': 'now()',
  bytea: `''`,
};

let api: TestApi;
const tokens = { platform: '', acme: '', globex: '' };
const select = (text: string, ...values: unknown[]): Promise<unknown[]> =>
  selectFrom(api.sql, text, ...values);
const operator = (method: 'GET' | 'POST', path: string, body?: object): Promise<Answered> =>
  api.send(method, path, { token: tokens.platform, body });
const post = (tenant: 'acme' | 'globex', verb: string, template: string): Promise<Answered> =>
  api.send('POST', `tenants/${tenant}/templates:${verb}`, { token: tokens[tenant], body: { template } });
const ownerOf = async (id: string): Promise<unknown> =>
  (await select('SELECT t.name FROM clusters c JOIN tenants t ON t.id = tenant_id WHERE c.id = $1', id))[0];
const keep = (): Promise<void> => api.app.get(PoolKeeper).poll();

/** Inserts a row of the cluster, with arbitrary values in its other required columns. */
async function addRow(table: string, given: Readonly<Record<string, string>>): Promise<void> {
  const { rows } = await api.sql.query<{ name: string; type: string }>(
    `SELECT column_name AS name, data_type AS type FROM information_schema.columns
     WHERE table_name = $1 AND is_nullable = 'NO' AND column_default IS NULL`,
    [table],
  );
  const values = {
    ...Object.fromEntries(
      rows.map(({ name, type }) => [name, SAMPLE_VALUES[type] ?? (type === 'ARRAY' ? `'{}'` : '0')]),
    ),
    ...Object.fromEntries(Object.entries(given).map(([name, value]) => [name, api.sql.escapeLiteral(value)])),
  };
  await select(
    `INSERT INTO ${table} (${Object.keys(values).join()}) VALUES (${Object.values(values).join()})`,
  );
}

/** Replaces all clusters by one Ready standby, and returns its ID. */
async function readyStandby(): Promise<string> {
  await select('TRUNCATE clusters, operations, machine_requests');
  await keep();
  await select(`UPDATE operations SET state = 'Succeeded', finished_at = now()`);
  const [id] = await select(
    `UPDATE clusters SET state = 'Ready', observed_generation = 1, bootstrapped_at = now() - interval '2 days',
       created_at = now() - interval '2 days', conditions = '[{"type": "ConfigUpToDate", "status": "True"}]' RETURNING id`,
  );
  await select(
    `INSERT INTO reconcile_keys (key, tenant_id) SELECT 'cluster:' || id, tenant_id FROM clusters`,
  );
  // No worker writes the journal here, so its oldest change is kept from aging.
  await select(`UPDATE journal_outbox SET changed_at = 'infinity'`);
  return String(id);
}

/** Calls the database function as a request of that tenant would, and rolls back. */
async function claimAs(tenantId: string, id: string, role = 'none'): Promise<unknown> {
  const client = new Client(api.database.appUrl);
  await client.connect();
  try {
    await client.query('BEGIN');
    await client.query(`SELECT set_config('app.tenant_id', $1, true), set_config('role', $2, true)`, [
      tenantId,
      role,
    ]);
    return (await selectFrom(client, `SELECT claim_standby($1, 'taken')`, [id]))[0];
  } finally {
    await client.end();
  }
}

/** Migrates a template database as an owner that is not a superuser, so that row-level security binds the function. */
async function templateOfPlainOwner(): Promise<string> {
  const name = 'standbys_owner';
  const server = String(process.env['TEST_POSTGRES_URL']);
  const admin = new Client(server);
  await admin.connect();
  await admin.query(`CREATE ROLE ${name} LOGIN PASSWORD 'owner'`);
  await admin.query(`CREATE DATABASE ${name} OWNER ${name}`);
  await admin.end();
  const url = Object.assign(new URL(server), { pathname: `/${name}`, username: name, password: 'owner' });
  const tool = resolve(__dirname, '../../tools/db.mjs');
  execFileSync(process.execPath, [tool, 'deploy'], { env: { ...process.env, DATABASE_URL: url.href } });
  return name;
}

beforeAll(async () => {
  api = await createTestApi({}, await templateOfPlainOwner());
  tokens.platform = await api.token('platform', 'platform-admin');
  tokens.acme = await api.token('acme', 'admin');
  tokens.globex = await api.token('globex', 'admin');
  expect((await post('acme', 'preview', fittingTemplate('shop'))).body).not.toHaveProperty('standby');
  expect((await operator('POST', 'standby-pools:set', { size: 'xs', count: 1 })).status).toBe(200);
});
afterAll(() => api.close());

test("a standby's machine whose provider is gone is listed for operators, and only they can force its end", async () => {
  const id = await readyStandby();
  const stuck = {
    kind: 'MachineRequest',
    name: 'cp',
    waitsFor: 'WaitingForProvider',
    since: new Date(),
    message: '',
    action: '',
  };
  const [standby] = await select(
    'UPDATE clusters SET stuck = $1 RETURNING name',
    JSON.stringify([{ ...stuck, forceable: true }]),
  );
  await addRow('cluster_machines', {
    tenant_id: STANDBY_TENANT_ID,
    cluster_id: id,
    name: 'cp',
    role: 'control-plane',
    managed: 'true',
  });
  expect((await operator('GET', 'stuck')).body.items).toMatchObject([
    { tenant: null, action: expect.stringContaining(`standby force-delete ${String(standby)} cp`) },
  ]);
  const body = { standby, machine: 'cp', reason: 'the rack is gone' };
  expect((await api.send('POST', 'standby-pools:force-end', { token: tokens.acme, body })).status).toBe(403);
  expect((await operator('POST', 'standby-pools:force-end', body)).status).toBe(200);
  expect(await select('SELECT kind FROM machine_marks WHERE cluster_id = $1', id)).toEqual(['end']);
  expect(
    await select(
      `SELECT object FROM audit_events WHERE tenant_id = $1 AND action = 'machine.force-end'`,
      api.tenantIds.platform,
    ),
  ).toEqual([`standby/${String(standby)}/machine/cp`]);
});

test('every table with a tenant and a cluster has a rule for the claim', async () => {
  const tables = await select(
    `SELECT table_name::text FROM information_schema.columns
     WHERE table_schema = 'public' AND column_name IN ('tenant_id', 'cluster_id') GROUP BY 1 HAVING count(*) = 2`,
  );
  expect(tables.sort()).toEqual(Object.values(AT_CLAIM).flat().sort());
});

test('no tenant sees a standby, and no operator can name its tenant or finds it in the fleet', async () => {
  await readyStandby();
  const [name] = await select(`UPDATE clusters SET stuck = '[{"waitsFor": "Provider"}]' RETURNING name`);
  const [tenant] = await select('SELECT name FROM tenants WHERE id = $1', STANDBY_TENANT_ID);
  const own = await api.send('GET', 'tenants/acme/clusters', { token: tokens.acme });
  expect(own.body.items).toEqual([]);
  for (const path of ['tokens', 'invitations', 'support-sessions', `clusters/${String(name)}/kubeconfig`]) {
    const answer = await operator('POST', `tenants/${String(tenant)}/${path}`, {});
    expect([path, answer.body.code]).toEqual([path, 'TENANT_NOT_FOUND']);
  }
  for (const path of [
    'tenants',
    'fleet/clusters',
    'fleet/operations',
    'fleet/metrics',
    'stuck',
    'fleet/usage',
  ]) {
    const { status, text } = await operator('GET', path);
    expect([path, status, text]).toEqual([path, 200, expect.not.stringContaining(String(tenant))]);
  }
  expect(await api.app.get(FleetUpgradeRunRepository).candidates([])).toEqual([]);
});

test("a claim moves the cluster, fences its reconciler, and leaves none of the pool's history", async () => {
  const id = await readyStandby();
  const row = { tenant_id: STANDBY_TENANT_ID, cluster_id: id };
  for (const table of AT_CLAIM.dropped) {
    await addRow(table, row);
  }
  await addRow('config_patches', { ...row, origin: 'managed' });
  await addRow('machine_requests', {
    ...row,
    tenant_id: api.tenantIds.platform,
    ordered_by: STANDBY_TENANT_ID,
    phase: 'Provisioned',
  });
  await select(`UPDATE operations SET state = 'Succeeded'`);
  await select(`UPDATE reconcile_keys SET owner = 'worker', fence = 7, lease_expires_at = 'infinity'`);
  await recordUsage(api.app.get(SystemPrisma));
  const before = await select('SELECT name, endpoint_host, now() FROM clusters');

  const synced = await post('acme', 'sync', fittingTemplate('shop'));
  expect(synced.body).toMatchObject({ kind: 'create', state: 'Pending' });
  expect(
    await select(
      'SELECT talos_name, endpoint_host, name, generation, least(created_at, bootstrapped_at) > $1 FROM clusters',
      before[2],
    ),
  ).toEqual([before[0], before[1], 'shop', 1, true]);
  await recordUsage(api.app.get(SystemPrisma));
  const { acme, platform } = api.tenantIds;
  const owners: Record<string, unknown[]> = {};
  for (const table of Object.values(AT_CLAIM).flat()) {
    const found = await select(`SELECT DISTINCT tenant_id FROM ${table} WHERE cluster_id = $1`, id);
    Object.assign(owners, found.length > 0 && { [table]: found });
  }
  expect(owners).toEqual({
    ...Object.fromEntries(AT_CLAIM.moved.map((table) => [table, [acme]])),
    machine_requests: [platform],
    operations: [acme],
    usage_periods: [acme],
  });
  expect(await select('SELECT ordered_by FROM machine_requests')).toEqual([acme]);
  expect(await select(`SELECT tenant_id, fence FROM reconcile_keys WHERE key = $1`, `cluster:${id}`)).toEqual(
    [acme, '8'],
  );
  expect(await select('SELECT action FROM audit_events WHERE tenant_id = $1', acme)).toEqual([
    'cluster.create',
  ]);

  expect(await claimAs(api.tenantIds.globex, id)).toBeNull();
  expect((await post('globex', 'sync', fittingTemplate('shop'))).status).toBe(202);
  expect(await ownerOf(id)).toBe('acme');
  const counts = async (): Promise<unknown> => (await operator('GET', 'standby-pools')).body.items[0];
  await eventually(
    'both syncs are counted',
    async () => (await select('SELECT hits + misses FROM standby_pools'))[0] === 2,
  );
  expect(await counts()).toMatchObject({ ready: 0, hits: 1, misses: 1 });
});

test("a request that sets the claim's own flag still sees no standby", async () => {
  await readyStandby();
  const client = new Client(api.database.appUrl);
  await client.connect();
  await client.query(
    `SELECT set_config('app.tenant_id', $1, false), set_config('app.claiming', 'on', false)`,
    [api.tenantIds.acme],
  );
  const seen = await selectFrom(client, 'SELECT id FROM clusters');
  await client.end();
  expect(seen).toEqual([]);
});

test('a role for a prefix claims a standby, but only under a name with that prefix', async () => {
  const id = await readyStandby();
  const { body } = await api.send('POST', 'tenants/acme/tokens', {
    token: tokens.acme,
    body: { name: 'previews', role: 'operator', clusters: ['pr-*'] },
  });
  const reach = {
    of: 'token',
    tenantId: api.tenantIds.acme,
    clusterIds: [],
    patterns: ['pr-*'],
    readOnly: false,
  } as const;
  const claimed = await withinReach(reach, () =>
    api.app
      .get(TenantUnitOfWork)
      .run(reach.tenantId, (tx) => api.app.get(StandbyRepository).claim(tx, [id], 'prod')),
  );
  expect(claimed).toBeUndefined();
  const sent = { token: body.token, body: { template: fittingTemplate('pr-1') } };
  expect((await api.send('POST', 'tenants/acme/templates:sync', sent)).status).toBe(202);
  expect(await ownerOf(id)).toBe('acme');
});

test('only a request of a whole tenant can call the function', async () => {
  const id = await readyStandby();
  expect(await claimAs(api.tenantIds.acme, id)).toBe(id);
  for (const other of ['', api.tenantIds.platform, STANDBY_TENANT_ID]) {
    expect(await claimAs(other, id)).toBeNull();
  }
  for (const role of ['quorate_cluster', 'quorate_support']) {
    await expect(claimAs(api.tenantIds.acme, id, role)).rejects.toThrow('permission denied for function');
  }
});

test.each([
  `state = 'Degraded'`,
  'delete_requested_at = now()',
  `recovery = '{}'`,
  'standby_timeline = NULL',
  'standby_timeline = gen_random_uuid()',
  `tenant_id = (SELECT id FROM tenants WHERE name = 'globex')`,
])('the function gives away no cluster with %s', async (change) => {
  const id = await readyStandby();
  await select(`UPDATE clusters SET ${change}`);
  expect(await claimAs(api.tenantIds.acme, id)).toBeNull();
});

test('claims at the same moment get no control plane beyond the quota of their size', async () => {
  await api.send('PUT', 'tenants/acme/quota', { token: tokens.platform, body: { sizes: { xs: 1 } } });
  const id = await readyStandby();
  const claim = async (name: string): Promise<number> =>
    (await post('acme', 'sync', fittingTemplate(name))).status;
  const answers = await Promise.all(['one', 'two', 'three'].map(claim));
  expect(answers.filter((status) => status === 202)).toHaveLength(1);
  expect(await select('SELECT count(*)::int FROM clusters WHERE tenant_id = $1', api.tenantIds.acme)).toEqual(
    [1],
  );
  expect(['acme', '_standby']).toContain(await ownerOf(id));

  await api.send('PUT', 'tenants/acme/quota', { token: tokens.platform, body: { sizes: { xs: 0 } } });
  const next = await readyStandby();
  expect([await claim('four'), await ownerOf(next)]).toEqual([429, '_standby']);
  await select('DELETE FROM tenant_quotas WHERE tenant_id = $1', api.tenantIds.acme);
});

test('a sync beyond the quota is refused, counts no hit, and leaves the standby in its pool', async () => {
  const hits = async (): Promise<number> => Number((await select('SELECT hits FROM standby_pools'))[0]);
  const before = await hits();
  const id = await readyStandby();
  await select('INSERT INTO tenant_quotas (tenant_id, clusters) VALUES ($1, 0)', api.tenantIds.globex);
  expect((await post('globex', 'sync', fittingTemplate('shop'))).body.code).toBe('QUOTA_EXCEEDED');
  expect(await ownerOf(id)).toBe('_standby');

  expect((await post('acme', 'sync', fittingTemplate('shop'))).status).toBe(202);
  await eventually('the claim is counted', async () => (await hits()) > before);
  expect(await hits()).toBe(before + 1);
});

test('a preview says whether a sync would claim, or why not', async () => {
  const preview = async (more?: string): Promise<unknown[]> => {
    const { body, text } = await post('acme', 'preview', fittingTemplate('shop', more));
    expect(text).not.toContain(HIDDEN_PROVIDER);
    return [body.standby, body.consequences[0].what];
  };
  const id = await readyStandby();
  expect(await preview()).toEqual([
    { claim: true, blockedBy: [] },
    expect.stringMatching(/^Claims a standby/),
  ]);
  const identity = 'features: { workloadIdentity: true }';
  expect(await preview(identity)).toEqual([
    { claim: false, blockedBy: ['Cluster.features.workloadIdentity'] },
    'Creates 1 control-plane machine, because no standby has the same workload identity setting',
  ]);
  expect((await post('acme', 'sync', fittingTemplate('blog', identity))).status).toBe(202);
  expect(await ownerOf(id)).toBe('_standby');
  await select(`UPDATE clusters SET conditions = '[]'`);
  expect(await preview()).toEqual([
    { claim: false, blockedBy: [] },
    expect.stringMatching(/no standby is ready$/),
  ]);
});

test('after the database loses commits, a standby is put on hold and not deleted', async () => {
  const id = await readyStandby();
  await select('UPDATE journal_state SET timeline = gen_random_uuid()');
  await keep();
  await keep();
  expect(
    await select('SELECT recovery IS NOT NULL, delete_requested_at FROM clusters WHERE id = $1', id),
  ).toEqual([true, null]);
  expect((await operator('GET', 'standby-pools')).body).toMatchObject({
    items: [{ ready: 0, building: 1, idle: { machines: 1, cpus: 1, memoryBytes: 2 ** 31 } }],
    held: 1,
  });
});

test.each([
  ['acme', 'Pending', null, [{ isBusy: true, isFull: false }]],
  ['acme', 'Provisioning', null, []],
  ['acme', 'Failed', 'CAPACITY_DEPLETED', [{ isBusy: true, isFull: true }]],
  ['_standby', 'Pending', null, [{ isBusy: false, isFull: false }]],
  ['_standby', 'Failed', 'CAPACITY_DEPLETED', [{ isBusy: true, isFull: false }]],
])('a request of %s that is %s with error %s gives the load %j', async (tenant, phase, code, loads) => {
  await select('TRUNCATE machine_requests');
  const [provider_id, ordered_by] = (await select(
    'SELECT p.id, t.id FROM providers p, tenants t WHERE t.name = $1',
    tenant,
  )) as [string, string];
  await addRow('machine_requests', {
    provider_id,
    ordered_by,
    phase,
    next_attempt_at: 'now',
    last_error: JSON.stringify({ code }),
  });
  expect(await api.app.get(StandbyRepository).listLoads()).toMatchObject(loads);
});

test("an agent gets all of a tenant's machine requests before an older one of a standby", async () => {
  await select('TRUNCATE machine_requests');
  const { platform, acme } = api.tenantIds;
  const providerId = newId();
  const ofStandby = newId();
  const ofTenant = [newId(), newId()];
  for (const id of [ofStandby, ...ofTenant]) {
    const ordered_by = id === ofStandby ? STANDBY_TENANT_ID : acme;
    await addRow('machine_requests', { id, tenant_id: platform, provider_id: providerId, ordered_by });
  }
  const agent = { providerId, agentId: newId(), supportsPower: false };
  const work = await api.app
    .get(TenantUnitOfWork)
    .run(platform, (tx) => new MachineRequestRepository().listClaimable(tx, agent, 10));
  expect(work.map(({ requestId }) => requestId)).toEqual([...ofTenant.sort(), ofStandby]);
});

test('a pool of a minor version serves templates that follow it, and its standbys follow nothing', async () => {
  const pool = { size: 'xs', kubernetesVersion: 'v1.35' };
  await operator('POST', 'standby-pools:set', { size: 'xs', count: 0 });
  await operator('POST', 'standby-pools:set', { ...pool, count: 1 });
  const id = await readyStandby();
  expect(await select(`SELECT spec ? 'follows' FROM clusters`)).toEqual([false]);
  const more = 'maintenanceWindow: { days: [sat], start: "02:00", timeZone: UTC }';
  const synced = await post('acme', 'sync', fittingTemplate('shop', more).replace('v1.36.8', 'v1.35'));
  expect(synced.body).toMatchObject({ kind: 'create' });
  expect(await ownerOf(id)).toBe('acme');
  await operator('POST', 'standby-pools:set', { ...pool, count: 0 });
  await operator('POST', 'standby-pools:set', { size: 'xs', count: 1 });
});

test('while the journal is a minute behind, a cluster that fits a pool claims no standby', async () => {
  const id = await readyStandby();
  await select(`UPDATE journal_outbox SET changed_at = now() - interval '1 minute'`);
  expect((await post('acme', 'sync', fittingTemplate('during'))).body).toMatchObject({ kind: 'create' });
  expect(await ownerOf(id)).toBe('_standby');
  await select('DELETE FROM journal_outbox');
  await post('acme', 'sync', fittingTemplate('after'));
  expect(await ownerOf(id)).toBe('acme');
});

test('a pool that no cluster could have is refused, and one whose size is retired is emptied', async () => {
  const set = async (body: object): Promise<unknown> =>
    (await operator('POST', 'standby-pools:set', body)).body;
  expect(await set({ size: 'xs', provider: 'nowhere', count: 1 })).toMatchObject({
    code: 'STANDBY_POOL_INVALID',
    detail: expect.stringContaining('Choose one of: default.'),
  });
  expect(await set({ size: 'm', count: 0 })).toMatchObject({ code: 'STANDBY_POOL_NOT_FOUND' });
  await readyStandby();
  await operator('POST', 'sizes/xs:retire', {});
  await keep();
  expect((await operator('GET', 'standby-pools')).body.items[0].problem).toContain('no longer offered');
  expect(await select('SELECT delete_requested_at IS NOT NULL FROM clusters')).toEqual([true]);
  expect(await set({ size: 'xs', count: 0 })).toEqual({ items: [], retiring: 1, held: 0 });
});
