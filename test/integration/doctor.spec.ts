/** The checks before a server starts, and `quorate-admin doctor`. */
import { Client } from 'pg';
import { awaitDatabase } from '../../src/app/await-database';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { DAY_MS } from '../../src/domain/shared/units';
import { DirectoryBackupStore } from '../../src/infrastructure/backup/directory-backup-store';
import { createLocalCa } from '../../src/infrastructure/pki/local-ca';
import { StoredProviderCa } from '../../src/infrastructure/pki/stored-provider-ca';
import { StoredTalosProxyCa } from '../../src/infrastructure/pki/stored-talos-proxy-ca';
import { StoredClusterSecrets } from '../../src/infrastructure/secrets/stored-cluster-secrets';
import { loadConfig } from '../../src/platform/config/config';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { SecretRepository } from '../../src/reconcile/ports/secret.repository';
import { managedTemplate, startApi, type TestApi } from '../support/api';
import { until } from '../support/simulated-cloud';
import { doctor, WorkingInstallation } from '../support/doctor';
import { freePort } from '../support/free-port';

let installation: WorkingInstallation;
let api: TestApi;
let env: NodeJS.ProcessEnv;

beforeAll(async () => {
  installation = await WorkingInstallation.start();
  ({ api, env } = installation);
});
afterAll(() => installation.close());

it('finds nothing wrong with a working installation', async () => {
  expect(await doctor(env)).toBe('');
});

it.each([
  [
    { DATABASE_SYSTEM_URL: 'postgresql://u:hunter2@127.0.0.1:1/q' },
    /ECONNREFUSED.*\n.*Check the host[^]*skip {2}schema/,
  ],
  [{ SECRETS_KEY: Buffer.alloc(32).toString('base64') }, /secrets: .* another key/],
  [{ QUEUE_URL: 'redis://:hunter2@127.0.0.1:1' }, /queue: .*ECONNREFUSED.*\n.*QUEUE_URL/],
  [{ BACKUP_DIR: '' }, /backups: .*New managed clusters are refused/],
  [{ BACKUP_DIR: '/dev/null' }, /backups: .*ENOTDIR/],
  [{ CLUSTER_DOMAIN: 'clusters.invalid' }, /record for \*\.clusters\.invalid, or correct CLUSTER_DOMAIN/],
  [{ KUBE_GATEWAY_ADDRESS: 'kube.example.com:8443' }, /record for \*\.clusters\.quorate\.internal/],
])('with %j it prints the fix and no password', async (change, expected) => {
  const report = await doctor({ ...env, ...change });
  expect(report).toMatch(expected);
  expect(report).toContain('did not pass');
  expect(report).not.toContain('hunter2');
});

it('warns while a server of another release runs', async () => {
  const older = new Client({
    connectionString: api.database.systemUrl,
    application_name: 'quorate 0123abcd max 19',
  });
  await older.connect();
  const report = await doctor(env).finally(() => older.end());
  await until('its session has ended', async () => (await doctor(env)) === '');
  expect(report).toMatch(/^warn {2}upgrade: A server of another release still runs/);
});

it('with a server whose pools exceed max_connections it warns with both numbers', async () => {
  const large = await startApi(api.database, {
    SECRETS_KEY: installation.env.SECRETS_KEY,
    DATABASE_POOL: '100',
  });
  await Promise.all([api.app, large, large].map((app) => app.get(SystemPrisma).tenant.count()));
  const report = await doctor(env);
  await large.get(Lifecycle).stop();
  await large.close();
  // Both have every role and the PostgreSQL queue: 4 × 8 + 21, and 4 × 100 + 21.
  expect(report).toMatch(
    /^warn {2}connections: .*servers \(2\) can open 474 .* allows 297\. Raise max_connections.*$/,
  );
  await until('its connections have ended', async () => (await doctor(env)) === '');
});

it('warns of an override that pins an older HAProxy', async () => {
  const patch = 'kind: PlatformImages\noverrides: {haproxy: "registry.test/haproxy:3.2.4-alpine"}';
  expect(await doctor({ ...env, MANAGED_CONFIG_PATCH: patch })).toMatch(
    /^warn {2}images: .*HAProxy 3\.2\.4,/,
  );
});

it.each([
  ['PUBLIC_URL', 'http://127.0.0.1:6000'],
  ['IMAGE_FACTORY_URL', 'https://factory.test:6000'],
  ['KUBERNETES_RELEASES_URL', 'https://releases.test:6000/release'],
])('warns that browsers and fetch refuse the port in %s', async (setting, value) => {
  expect(await doctor({ ...env, [setting]: value })).toMatch(
    new RegExp(`^warn {2}ports: .*${setting} names port 6000, .*use another port$`),
  );
});

it('fails an issuer on a port that fetch refuses, and names the port', async () => {
  const OIDC_ISSUERS = JSON.stringify([{ name: 'dex', url: 'https://dex.test:6000', clientId: 'quorate' }]);
  expect(await doctor({ ...env, OIDC_ISSUERS })).toMatch(
    /^FAIL {2}issuer dex: .* is unreachable[^]*^warn {2}ports: .*OIDC_ISSUERS names port 6000/m,
  );
});

it('warns of a misspelled setting, and not of other variables', async () => {
  const others = {
    HTTP_PROXY: 'a',
    NODE_OPTIONS: 'b',
    NODE_ENV: 'c',
    KUBERNETES_PORT: 'd',
    LINK_URL_FILE: '',
  };
  expect(await doctor({ ...env, ...others, BACKUP_BUKET: 'e' })).toBe(
    'warn  settings: BACKUP_BUKET is not a setting. Did you mean BACKUP_BUCKET?',
  );
});

it('without the Kubernetes feed it says how to turn that on, and fails no check', async () => {
  expect(await doctor({ ...env, KUBERNETES_RELEASES_URL: '' })).toMatch(
    /^warn {2}releases: .* Set KUBERNETES_RELEASES_URL=https:\S+$/,
  );
});

it('with BACKUPS=off and no backup store it warns that clusters could be lost, and fails no check', async () => {
  expect(await doctor({ ...env, BACKUP_DIR: '', BACKUPS: 'off' })).toMatch(
    /^warn {2}backups: .*CAs\. Set BACKUP_BUCKET or BACKUP_DIR\.$/,
  );
});

it('names the clusters with registered nodes or without konnectivity, and fails no check', async () => {
  expect(await doctor({ ...env, CONTROL_PLANE_NODES: 'registered' })).toMatch(
    /^warn {2}nodes: CONTROL_PLANE_NODES=registered exposes new clusters/,
  );
  const token = await api.token('acme', 'operator');
  await api.send('POST', 'tenants/acme/templates:sync', {
    token,
    body: { template: managedTemplate('old') },
  });
  expect(await doctor(env)).toMatch(/^warn {2}nodes: 1 cluster has registered .*: acme\/old\./);
  await api.sql.query('UPDATE clusters SET hidden_nodes = true');
  expect(await doctor(env)).toMatch(/^warn {2}nodes: 1 cluster has no konnectivity.*: acme\/old\./);
  await api.sql.query('UPDATE clusters SET konnectivity_default = true');
});

it('names a Node that lacks the security fixes', async () => {
  expect(await doctor(env, '22.23.2')).toMatch(/^warn {2}Node: Node 22\.23\.2 lacks security fixes.*$/);
});

it.each(['strict', 'permissive'])(
  'fails for a Proxmox provider until its owner chooses %s isolation',
  async (isolation) => {
    const token = await api.token('platform', 'platform-admin');
    const name = `before-${isolation}`;
    const created = await api.send('POST', 'tenants/platform/providers', { token, body: { name } });
    expect(created.body.isolation).toBe('strict');
    await api.sql.query(
      `WITH stored AS (UPDATE providers SET isolation = NULL WHERE name = $1 RETURNING id, tenant_id)
     INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version, provider_type)
     SELECT id, tenant_id, id, 'proxmox', '0.9.0', 'proxmox' FROM stored`,
      [name],
    );
    expect(await doctor(env)).toMatch(
      new RegExp(`^FAIL {2}isolation: .*: ${name}\\..*provider set-isolation`),
    );
    await api.send('POST', `tenants/platform/providers/${name}:set-isolation`, {
      token,
      body: { isolation },
    });
    expect(await doctor(env)).toBe('');
  },
);

it('fails while an agent that ignores strict isolation runs', async () => {
  const token = await api.token('platform', 'platform-admin');
  await api.send('POST', 'tenants/platform/providers', { token, body: { name: 'strict' } });
  await api.sql.query(
    `INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version, provider_type, last_heartbeat_at)
     SELECT id, tenant_id, id, 'lagging', '0.8.0', 'proxmox', now() FROM providers WHERE name = 'strict'`,
  );
  expect(await doctor(env)).toMatch(/^FAIL {2}isolation: .*: strict\/lagging\. Upgrade them/);
  await api.sql.query(`UPDATE provider_agents SET software_version = '0.9.0' WHERE name = 'lagging'`);
  expect(await doctor(env)).toBe('');
});

it("warns of a platform agent's problem and of what it cannot do, until it is revoked", async () => {
  const token = await api.token('platform', 'platform-admin');
  await api.send('POST', 'tenants/platform/providers', { token, body: { name: 'pve' } });
  await api.sql.query(
    `INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version, last_heartbeat_at, lacks_inventory, problem)
     SELECT id, tenant_id, id, 'bridge', '1', now(), true, 'no room' FROM providers WHERE name = 'pve'`,
  );
  expect(await doctor(env)).toMatch(
    /^warn {2}agents: Agent pve\/bridge reports: no room\n +Agent pve\/bridge has no power operations or inventory\..*$/,
  );
  await api.send('DELETE', 'tenants/platform/providers/pve/agents/bridge', { token });
  expect(await doctor(env)).toBe('');
});

describe('an installation that stands still', () => {
  const KEY = `INSERT INTO reconcile_keys (key, tenant_id, due_at) SELECT 'cluster:' || id, tenant_id, now() + $1 FROM clusters`;
  afterEach(async () => {
    await api.sql.query(
      'DELETE FROM reconcile_keys; DELETE FROM journal_outbox; DELETE FROM outbox; DELETE FROM machines',
    );
  });

  it('fails without a worker', async () => {
    await installation.stopWorker();
    try {
      await until('it fails', async () => /^FAIL {2}jobs: No worker is running/.test(await doctor(env)));
    } finally {
      await installation.startWorker();
    }
  });

  it.each([
    [
      'the journal',
      `INSERT INTO journal_outbox (table_name, key, changed_at) VALUES ('tenants', '{}', now() - interval '6 min')`,
      /journal is 6 minutes behind/,
    ],
    [
      'the outbox',
      `INSERT INTO outbox (tenant_id, kind, object_id, change, created_at) SELECT tenant_id, 'Cluster', id, 'updated', now() - interval '6 min' FROM clusters`,
      /outbox is 6 minutes behind/,
    ],
  ])('fails if %s is not drained', async (_, write, expected) => {
    await api.sql.query(write);
    expect(await doctor(env)).toMatch(new RegExp(`^FAIL {2}jobs: The ${expected.source}`));
  });

  it.each([
    ['2 min', /^$/],
    ['-1 min', /^warn {2}backlog: Checks or repairs wait for 1 cluster, the oldest for \d+ seconds\./],
    ['-6 min', /^FAIL {2}probes: 1 cluster has not been probed for 5 minutes: acme\/old\./],
    ['61 days', /^FAIL {2}jobs: The clock was set back.*reconcile_keys[^]*FAIL {2}probes: .*acme\/old/],
  ])('with a cluster that is due in %s, reports %s', async (due, expected) => {
    await api.sql.query(KEY, [due]);
    expect(await doctor(env)).toMatch(expected);
  });

  it('only warns of a creation that has been queued for an hour', async () => {
    await api.sql.query(KEY, ['-1 hour']);
    await api.sql.query(`UPDATE reconcile_keys SET urgency = 'bulk'`);
    expect(await doctor(env)).toMatch(
      /^warn {2}backlog: Creations, upgrades or deletions are queued for 1 cluster.*$/,
    );
  });

  it.each([
    ['has a heartbeat', 'now()', 'NULL', true],
    ['is silent', `now() - interval '3 min'`, 'NULL', false],
    ['has a heartbeat from the future', `now() + interval '1 day'`, 'NULL', false],
    ['is revoked', 'now()', 'now()', false],
  ])(
    'with a platform provider that has a machine and whose agent %s (%s, %s), passes: %s',
    async (_, heartbeat, revoked, passes) => {
      await api.sql.query(`
      UPDATE provider_agents SET last_heartbeat_at = ${heartbeat}, revoked_at = ${revoked}, problem = NULL, lacks_inventory = false;
      INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint)
      SELECT id, tenant_id, id, 'vm', 'a:1', 'a:2' FROM providers WHERE name = 'pve'`);
      expect(await doctor(env)).toMatch(passes ? /^$/ : /^FAIL {2}providers: .*no working agent: pve\./);
    },
  );

  it('fails for a platform provider that has a request and has never had an agent', async () => {
    await api.sql.query(`
      INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec)
      SELECT p.id, p.tenant_id, c.id, c.id, p.id, 'a', '{}' FROM providers p, clusters c WHERE p.alias = 'default'`);
    const report = await doctor(env);
    await api.sql.query('DELETE FROM machine_requests');
    expect(report).toMatch(/^FAIL {2}providers: /);
  });
});

describe.each([
  [
    'The provider CA',
    'ca replace provider',
    (store: SecretRepository, now: () => Date) => new StoredProviderCa(store, now).caPem(),
  ],
  [
    "The Talos proxy's CA",
    'ca replace talos-proxy',
    (store: SecretRepository, now: () => Date) => new StoredTalosProxyCa(store, now).caPem(),
  ],
  [
    'The CAs of acme/old',
    'cluster rotate-ca',
    async (store: SecretRepository, now: () => Date) => {
      const { id } = await api.app.get(SystemPrisma).cluster.findFirstOrThrow();
      const serviceAccountKeys = { take: () => Promise.resolve('unused') };
      await new StoredClusterSecrets({ store, now, serviceAccountKeys }).ensure(id, '1.13.9');
      await api.sql.query('UPDATE secrets SET created_at = $1 WHERE cluster_id = $2', [now(), id]);
    },
  ],
])('%s', (name, fix, create) => {
  afterEach(() => api.sql.query(`DELETE FROM secrets WHERE name <> 'one'`));

  it.each([
    [8.9, '^$'],
    [9.1, `^warn {2}CAs: ${name} will expire on .*${fix}`],
    [10.1, `^FAIL {2}CAs: ${name} expired on .*${fix}`],
    [-1, `^FAIL {2}CAs: ${name} will not be valid before `],
  ])('at an age of %d years is reported as %s', async (years, expected) => {
    await create(api.app.get(SecretRepository), () => new Date(Date.now() - years * 365 * DAY_MS));
    expect(await doctor(env)).toMatch(new RegExp(expected));
  });
});

it.each([
  [8.9, '^$'],
  [9.1, '^warn {2}CAs: The HTTPS CA in TLS_ROOT_CERT will expire on .*https.md'],
  [10.1, '^FAIL {2}CAs: The HTTPS CA in TLS_ROOT_CERT expired on '],
])('reports a local CA at an age of %d years as %s', async (years, expected) => {
  const { crt } = await createLocalCa('192.0.2.1', new Date(Date.now() - years * 365 * DAY_MS));
  expect(await doctor({ ...env, TLS_ROOT_CERT: crt })).toMatch(new RegExp(expected));
});

it('names a full database disk, and so does the API', async () => {
  const token = await api.token('acme', 'admin');
  const staff = await api.token('platform', 'platform-admin');
  await api.sql.query(`
    CREATE FUNCTION full_on_write() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'could not extend file' USING ERRCODE = '53100'; END $$;
    CREATE FUNCTION full_on_create() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'could not extend file' USING ERRCODE = '53100'; END $$;
    CREATE TRIGGER disk BEFORE INSERT ON api_tokens EXECUTE FUNCTION full_on_write();
    CREATE TRIGGER disk BEFORE INSERT ON tenants EXECUTE FUNCTION full_on_write();
    CREATE EVENT TRIGGER disk ON ddl_command_start WHEN TAG IN ('CREATE TABLE', 'CREATE TABLE AS') EXECUTE FUNCTION full_on_create()`);
  const report = await doctor(env);
  const answers = [
    await api.send('POST', 'tenants/acme/tokens', { token, body: { name: 'ci', role: 'viewer' } }),
    await api.send('POST', 'tenants', { token: staff, body: { name: 'initech' } }),
  ];
  await api.sql.query('DROP FUNCTION full_on_write, full_on_create CASCADE');
  expect(report).toMatch(/^FAIL {2}disk: .*could not extend file\n +The database's disk is full/);
  expect(report).not.toMatch(/password|GRANT/);
  expect(answers.map(({ status, body }) => [status, body.code])).toEqual([
    [503, 'DATABASE_FULL'],
    [503, 'DATABASE_FULL'],
  ]);
});

it('names a read-only database, and advises no grant', async () => {
  await api.sql.query(`ALTER DATABASE ${api.sql.database} SET default_transaction_read_only = on`);
  const report = await doctor(env);
  await api.sql.query(`ALTER DATABASE ${api.sql.database} RESET default_transaction_read_only`);
  expect(report).toMatch(/^FAIL {2}writes: The database of DATABASE_URL is read-only/);
  expect(report).not.toMatch(/password|GRANT/);
});

it('names a full backup disk', async () => {
  const full = Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
  const put = jest.spyOn(DirectoryBackupStore.prototype, 'put').mockRejectedValue(full);
  const report = await doctor(env).finally(() => put.mockRestore());
  expect(report).toMatch(/^FAIL {2}backups: .*ENOSPC.*\n +The disk of BACKUP_DIR is full/);
});

it('notices a role that bypasses tenant isolation', async () => {
  for (const DATABASE_URL of [api.database.adminUrl, api.database.systemUrl]) {
    expect(await doctor({ ...env, DATABASE_URL })).toContain('Log in as quorate_app');
  }
});

it('keeps a server alive but unready until its migrations have run', async () => {
  const HTTP_PORT = String(await freePort());
  const get = (route: string) => fetch(`http://127.0.0.1:${HTTP_PORT}/${route}`).catch(() => undefined);
  const finish = (at: Date | null) =>
    api.sql.query(
      `UPDATE _prisma_migrations SET finished_at = $1 WHERE migration_name LIKE '%machine_links'`,
      [at],
    );
  await finish(null);
  const warnings: string[] = [];
  const waiting = awaitDatabase(loadConfig({ ...env, HTTP_PORT }).values, (line) => warnings.push(line));
  const ready = await until('the health server', () => get('readyz'));
  expect([ready.status, await ready.text()]).toEqual([503, expect.stringContaining('"schema":"failed"')]);
  expect((await get('healthz'))?.status).toBe(200);
  expect(warnings).toEqual([expect.stringMatching(/machine_links is not applied.*db:deploy/)]);
  await finish(new Date());
  await waiting;
  expect(await get('healthz')).toBeUndefined();
});
