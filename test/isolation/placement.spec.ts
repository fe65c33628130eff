/** Aliases, moves, and lost and deleted providers: what operators can do, and what tenants see of it. */
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { rowsOf } from '../../src/database/statements/read-cluster-state';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { FleetUpgradeRunner } from '../../src/modules/fleet-upgrades/run-fleet-upgrades';
import {
  BootstrapInstallation,
  BootstrapInstallationHandler,
} from '../../src/modules/tenancy/bootstrap-installation.command';
import { InstallationRepository } from '../../src/modules/tenancy/installation.repository';
import { newId } from '../../src/platform/ids';
import { createTestApi, HIDDEN_PROVIDER, managedTemplate, type Answered, type TestApi } from '../support/api';
import { checkpoint, installUndoLog } from '../support/undo-log';
import { writeReports } from '../support/write-reports';

const REASON = 'the first rack is on fire';
const SHAPE = {
  cpus: 2,
  memoryBytes: 2 ** 32,
  diskBytes: 2 ** 35,
  defaultQuota: 1,
  acceptSharedNetwork: true,
};
let api: TestApi;
let revert: () => Promise<unknown>;
let operator: string;
let admin: string;
let prisma: SystemPrisma;

const asOperator = (method: Parameters<TestApi['send']>[0], path: string, body?: object): Promise<Answered> =>
  api.send(method, path, { token: operator, ...(body && { body }) });
const point = (alias: string, provider: string) =>
  asOperator('PUT', `fleet/provider-aliases/${alias}`, { provider });
const move = (to: string, query = '') =>
  asOperator('POST', `tenants/acme/clusters/shop:move${query}`, { to, reason: REASON });
const lossOf = (name: string, to: string) => ({ to, reason: REASON, confirm: name, machinesAreOff: true });
const offer = (provider: string) =>
  asOperator('POST', 'offered-classes', { name: provider, provider, ...SHAPE });
const aliases = async (): Promise<unknown> =>
  Object.fromEntries(
    (
      (await asOperator('GET', 'tenants/platform/providers')).body['items'] as {
        name: string;
        aliases: string[];
      }[]
    ).map((one) => [one.name, one.aliases]),
  );

/** Where the reconciler would get the cluster's next control-plane machine. */
async function supplierOf(cluster: string): Promise<string | undefined> {
  const { id } = await prisma.cluster.findFirstOrThrow({ where: { name: cluster } });
  const records = await readClusterRecords(prisma, id);
  const providerId = records && rowsOf(records).sets[0]?.supply?.providerId;
  return (await prisma.provider.findUnique({ where: { id: providerId ?? newId() } }))?.name;
}

const sync = (name: string) =>
  api.send('POST', 'tenants/acme/templates:sync', {
    token: admin,
    body: { template: managedTemplate(name) },
  });

/** Creates a cluster, and records what its reconciles would. */
async function place(name: string): Promise<void> {
  await sync(name);
  await api.sql.query(
    `INSERT INTO machine_request_sets (id, tenant_id, cluster_id, machine_set_id, provider_id, name, replicas, shape)
     SELECT $1, p.tenant_id, s.cluster_id, s.id, p.id, s.name, 1, '{}'
     FROM machine_sets s JOIN clusters c ON c.id = s.cluster_id, providers p WHERE p.alias = 'default' AND c.name = $2`,
    [newId(), name],
  );
  await api.sql.query(`UPDATE clusters SET state = 'Ready', observed_generation = generation`);
  await writeReports(api);
}

beforeAll(async () => {
  api = await createTestApi();
  prisma = api.app.get(SystemPrisma);
  operator = await api.token('platform', 'platform-admin');
  admin = await api.token('acme', 'admin');
  for (const name of ['rack-two', 'rack-three']) {
    await asOperator('POST', 'tenants/platform/providers', { name });
  }
  await place('shop');
  await installUndoLog(api.sql);
  revert = await checkpoint(api.sql);
});
afterEach(async () => {
  await revert();
  // A background write locks the tables in this order. The reverse could deadlock with it.
  await api.sql.query('SET LOCAL session_replication_role = replica; TRUNCATE audit_heads, audit_events');
});
afterAll(() => api.close());

test('an alias that is pointed elsewhere places new clusters there, and leaves existing ones', async () => {
  await point('eu', 'rack-two');
  await point('default', 'rack-two');
  await sync('blog');
  expect(await aliases()).toEqual({ [HIDDEN_PROVIDER]: [], 'rack-two': ['eu', 'default'], 'rack-three': [] });
  expect([await supplierOf('shop'), await supplierOf('blog')]).toEqual([HIDDEN_PROVIDER, 'rack-two']);
  expect((await api.send('GET', 'options', { token: admin })).body['providers']).toEqual(['default', 'eu']);
  expect(
    (await asOperator('POST', 'tenants/platform/providers', { name: 'other', alias: 'default' })).body.code,
  ).toBe('PROVIDER_ALIAS_TAKEN');
});

test('no provider gets both control planes and an offered class', async () => {
  expect((await offer('rack-three')).status).toBeLessThan(300);
  expect([(await point('eu', 'rack-three')).body.code, (await move('rack-three')).body.code]).toEqual([
    'PROVIDER_OFFERS_WORKERS',
    'PROVIDER_OFFERS_WORKERS',
  ]);
  await move('rack-two');
  expect((await offer('rack-two')).body.code).toBe('PROVIDER_HOSTS_CONTROL_PLANES');
  await point('default', 'rack-two');
  expect((await offer(HIDDEN_PROVIDER)).body.code).toBe('PROVIDER_HOSTS_CONTROL_PLANES');
});

test('a preview changes nothing, and a move shows the tenant maintenance without the provider or the reason', async () => {
  const shown = async (): Promise<unknown> =>
    (await asOperator('GET', 'tenants/acme/clusters/shop/control-plane')).body['move'];
  expect((await move('rack-two', '?dryRun=true')).text).toContain('a machine of rack-two joins etcd');
  expect(await shown()).toBeNull();
  await move('rack-two');
  expect(await shown()).toMatchObject({ to: 'rack-two', state: 'waiting', reason: REASON });
  const paths = ['clusters/shop', 'clusters/shop/explain', 'events', 'audit', 'operations'];
  const answers = await Promise.all(
    paths.map((path) => api.send('GET', `tenants/acme/${path}`, { token: admin })),
  );
  expect(answers.map(({ status }) => status)).toEqual(paths.map(() => 200));
  expect(answers.map(({ text }) => text).join()).toContain('planned maintenance');
  expect(answers.map(({ text }) => text).join()).not.toMatch(/rack/);
  expect((await asOperator('GET', 'tenants/platform/audit')).text).toContain(REASON);
});

test('a move wakes the reconciler of an idle cluster', async () => {
  const { id } = await prisma.cluster.findFirstOrThrow({ where: { name: 'shop' } });
  const hints = (): Promise<number> => prisma.outbox.count({ where: { hintKey: `cluster:${id}` } });
  const before = await hints();
  await move('rack-two');
  expect(await hints()).toBe(before + 1);
});

test('a tenant can neither move its cluster, point an alias, nor drain, close, delete or declare lost a provider', async () => {
  const answers = [
    await api.send('POST', 'tenants/acme/clusters/shop:move', {
      token: admin,
      body: { to: 'rack-two', reason: 'x' },
    }),
    await api.send('PUT', 'fleet/provider-aliases/default', { token: admin, body: { provider: 'rack-two' } }),
    await api.send('DELETE', 'fleet/providers/rack-two', { token: admin }),
    await api.send('POST', 'fleet/providers/rack-two:drain', {
      token: admin,
      body: { to: 'rack-three', reason: 'x' },
    }),
    await api.send('POST', 'fleet/providers/rack-two:declare-lost', {
      token: admin,
      body: lossOf('rack-two', 'rack-three'),
    }),
    await api.send('POST', 'fleet/providers/rack-two:withdraw-loss', { token: admin }),
    await api.send('POST', 'fleet/failure-domains:close?dryRun=true', {
      token: admin,
      body: { failureDomain: 'pve1', providers: ['rack-two'], reason: 'x' },
    }),
    await api.send('POST', 'fleet/failure-domains:reopen', {
      token: admin,
      body: { failureDomain: 'pve1', providers: ['rack-two'] },
    }),
  ];
  expect(answers.map(({ status }) => status)).toEqual(answers.map(() => 403));
});

test('a provider is deleted only when nothing uses it', async () => {
  const refusal = async (name: string): Promise<unknown> =>
    (await asOperator('DELETE', `fleet/providers/${name}`)).body['detail'];
  expect(await refusal(HIDDEN_PROVIDER)).toContain('the alias default, 1 control plane');
  await move('rack-two');
  expect(await refusal('rack-two')).toContain('1 control plane');
  expect((await asOperator('DELETE', 'fleet/providers/rack-three')).status).toBe(204);
  expect(await aliases()).not.toHaveProperty('rack-three');
});

test('the seed does not create its providers again after they were deleted', async () => {
  const secrets = {
    operatorToken: 'qt_'.repeat(9),
    hiddenProviderJoinToken: 'qj_'.repeat(9),
    workerProvider: { joinToken: 'qj_w'.repeat(9), isSimulated: false },
  };
  const seed = () =>
    new BootstrapInstallationHandler(new InstallationRepository(prisma)).execute(
      new BootstrapInstallation(secrets),
    );
  await api.sql.query(
    `DELETE FROM machine_request_sets; UPDATE providers SET name = 'embedded' WHERE alias = 'default'`,
  );
  await seed();
  await point('default', 'rack-two');
  for (const name of ['embedded', 'workers']) {
    expect((await asOperator('DELETE', `fleet/providers/${name}`)).status).toBe(204);
  }
  expect(await seed()).not.toContain('HIDDEN_PROVIDER_JOIN_TOKEN');
  expect(await aliases()).toEqual({ 'rack-two': ['default'], 'rack-three': [] });
});

describe('the drain of a provider', () => {
  const drain = (to = 'rack-two') =>
    asOperator('POST', `fleet/providers/${HIDDEN_PROVIDER}:drain`, {
      to,
      reason: REASON,
      stages: ['1'],
      soakSeconds: 0,
    });
  const moves = async (): Promise<unknown[]> =>
    (await api.sql.query(`SELECT move ->> 'state' AS state FROM clusters ORDER BY 1`)).rows.map(
      ({ state }) => state,
    );
  /** Ends the open moves as the reconciler would, and lets the rollout see it. */
  async function advance(id: string, outcome: object = {}): Promise<Answered['body']> {
    await api.sql.query(`UPDATE clusters SET move = move || $1 WHERE move ->> 'state' = 'waiting'`, [
      outcome,
    ]);
    await api.sql.query(`
      UPDATE machine_request_sets s SET provider_id = (c.move ->> 'providerId')::uuid
      FROM clusters c WHERE c.id = s.cluster_id AND c.move ->> 'state' = 'done'`);
    await api.app.get(FleetUpgradeRunner).poll(new Date());
    return (await asOperator('GET', `fleet/upgrades/${id}`)).body;
  }

  beforeEach(() => place('blog'));

  test('is refused while an alias names the provider, to itself, and a second time', async () => {
    expect((await drain()).body['detail']).toContain('the alias default still names');
    await point('default', 'rack-two');
    expect((await drain(HIDDEN_PROVIDER)).body['detail']).toContain('to itself');
    expect([(await drain()).status, (await drain()).body.code]).toEqual([201, 'FLEET_UPGRADE_OPEN']);
  });

  test('moves one cluster first, then the other, and tells the tenant of neither provider', async () => {
    await point('default', 'rack-two');
    const { id } = (await drain()).body;
    await advance(id);
    expect(await moves()).toEqual(['waiting', null]);
    const told = await Promise.all(
      ['events', 'audit', 'clusters/shop/maintenance', 'clusters/blog/maintenance'].map((path) =>
        api.send('GET', `tenants/acme/${path}`, { token: admin }),
      ),
    );
    expect(told.map(({ status }) => status)).toEqual([200, 200, 200, 200]);
    expect(told.map(({ text }) => text).join()).toContain('when its turn comes');
    expect(told.map(({ text }) => text).join()).not.toMatch(new RegExp(`rack|${HIDDEN_PROVIDER}`));
    await advance(id, { state: 'done' });
    expect(await moves()).toEqual(['done', 'waiting']);
    expect(await advance(id, { state: 'done' })).toMatchObject({
      state: 'Succeeded',
      message: '2 of 2 clusters moved',
    });
  });

  test('halts with the cause when a move halts, and starts no other', async () => {
    await point('default', 'rack-two');
    const { id } = (await drain()).body;
    await advance(id);
    expect(await advance(id, { state: 'halted', message: 'no route' })).toMatchObject({
      state: 'Halted',
      message: expect.stringContaining('no route'),
    });
    expect(await moves()).toEqual(['halted', null]);
  });

  test('starts no move while it is paused', async () => {
    await point('default', 'rack-two');
    const { id } = (await drain()).body;
    await asOperator('POST', `fleet/upgrades/${id}:pause`);
    await advance(id);
    expect(await moves()).toEqual([null, null]);
  });
});

describe('a lost provider', () => {
  const declare = (change: object = {}) =>
    asOperator('POST', `fleet/providers/${HIDDEN_PROVIDER}:declare-lost`, {
      ...lossOf(HIDDEN_PROVIDER, 'rack-three'),
      ...change,
    });

  beforeEach(() => point('default', 'rack-two'));

  test('needs its name and the confirmation that its machines are off, and the audit log has both', async () => {
    const refused = [await declare({ confirm: 'rack-two' }), await declare({ machinesAreOff: false })];
    expect(refused.map(({ body }) => body.code)).toEqual(['REQUEST_INVALID', 'REQUEST_INVALID']);
    expect((await declare()).status).toBe(201);
    const { rows } = await api.sql.query(
      `SELECT object, detail FROM audit_events WHERE action = 'provider.declare-lost' AND outcome = 'allowed'`,
    );
    expect(rows).toMatchObject([
      { object: `provider/${HIDDEN_PROVIDER}`, detail: { reason: REASON, machinesAreOff: true } },
    ]);
  });

  test('ends its open drain, takes no move, and keeps its successor from deletion', async () => {
    const drain = await asOperator('POST', `fleet/providers/${HIDDEN_PROVIDER}:drain`, {
      to: 'rack-two',
      reason: REASON,
    });
    await declare();
    expect((await asOperator('GET', `fleet/upgrades/${drain.body.id}`)).body['state']).toBe('Aborted');
    expect((await move(HIDDEN_PROVIDER)).body.code).toBe('PROVIDER_LOST');
    expect((await asOperator('DELETE', 'fleet/providers/rack-three')).body['detail']).toContain(
      '1 control plane',
    );
  });

  test('can be deleted with the machines that were abandoned there, once no cluster is placed there', async () => {
    await api.sql.query(`
      INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, phase, abandoned_at)
      SELECT gen_random_uuid(), tenant_id, cluster_id, id, provider_id, 'old', '{}', 'Provisioned', now() FROM machine_request_sets`);
    await declare();
    const remove = () => asOperator('DELETE', `fleet/providers/${HIDDEN_PROVIDER}`);
    expect((await remove()).body.code).toBe('PROVIDER_IN_USE');
    await api.sql.query(
      `UPDATE machine_request_sets SET provider_id = (SELECT id FROM providers WHERE name = 'rack-three')`,
    );
    expect([(await remove()).status, await prisma.machineRequest.count()]).toEqual([204, 0]);
  });
});

test("a provider's page counts its machines and open requests and has the last error, for its owner alone", async () => {
  await api.sql.query(`
    INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version, supports_power, provider_type, last_heartbeat_at)
    SELECT gen_random_uuid(), tenant_id, id, 'one', '1', true, 'proxmox', now() FROM providers WHERE name = 'rack-two';
    INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, failure_domain)
    SELECT gen_random_uuid(), tenant_id, id, n::text, '', '', 'pve' || n % 2 FROM providers, generate_series(1, 3) n WHERE name = 'rack-two';
    INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, phase, last_error)
    SELECT gen_random_uuid(), s.tenant_id, s.cluster_id, s.id, p.id, phase, '{}', phase, error::jsonb
    FROM machine_request_sets s, providers p, (VALUES ('Provisioned', NULL), ('Pending', '{"message": "no room"}')) v (phase, error)
    WHERE p.name = 'rack-two'`);
  expect((await asOperator('GET', 'tenants/platform/providers/rack-two')).body).toMatchObject({
    type: 'proxmox',
    abilities: ['power', 'inventory'],
    failureDomains: [
      { name: 'pve0', machines: 1 },
      { name: 'pve1', machines: 2 },
    ],
    openRequests: 1,
    lastError: { source: 'Pending', message: 'no room' },
    agentCommand: expect.stringMatching(
      /^AGENT_PROVIDER=proxmox .*provider token rack-two --tenant platform/,
    ),
  });
  for (const tenant of ['platform', 'acme']) {
    expect((await api.send('GET', `tenants/${tenant}/providers/rack-two`, { token: admin })).status).toBe(
      404,
    );
  }
});
