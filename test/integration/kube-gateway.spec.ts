/** Tests the Kubernetes gateway as its own process, with no other role running. */
import { Test, type TestingModule } from '@nestjs/testing';
import { once } from 'node:events';
import { connect, createServer, type Server, type TLSSocket } from 'node:tls';
import { connect as connectTcp, type AddressInfo } from 'node:net';
import { Client } from 'pg';
import { KubeGatewayModule } from '../../src/app/kube-gateway.module';
import { PlatformModule } from '../../src/app/platform.module';
import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';
import { toStandardLabel } from '../../src/infrastructure/pki/pem-labels';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { PrismaEndpointRepository } from '../../src/infrastructure/prisma/clusters/prisma-endpoint.repository';
import { loadConfig } from '../../src/platform/config/config';
import { newId } from '../../src/platform/ids';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { Metrics } from '../../src/platform/metrics/metrics';
import { createTestDatabase, type TestDatabase } from '../support/database';
import { freePort } from '../support/free-port';
import { eventually } from '../support/reconcile-fixture';
import { HealthRegistry } from '../../src/platform/health/health-registry';
import { describeOnLinux } from '../support/on-linux';

const CLUSTER = newId();
const SET = newId();
const TENANT = newId();
const BALANCER = '127.0.0.9';

let database: TestDatabase;
let sql: Client;
let port: number;
let gateway: TestingModule;
const apis: Server[] = [];

beforeAll(async () => {
  database = await createTestDatabase();
  sql = new Client(database.adminUrl);
  await sql.connect();
  await sql.query(`INSERT INTO tenants (id, name, display_name) VALUES ($1, 'acme', 'Acme')`, [TENANT]);
  await sql.query(
    `INSERT INTO clusters (id, tenant_id, name, spec, template_text, created_with_talos, endpoint_host) VALUES ($1, $2, 'shop', '{}', '', '1.13.9', 'shop.test')`,
    [CLUSTER, TENANT],
  );
  await sql.query(
    `INSERT INTO machine_sets (id, tenant_id, cluster_id, name, role, source_kind, source, replicas) VALUES ($1, $2, $3, 'cps', 'control-plane', 'managed', '{}', 3)`,
    [SET, TENANT, CLUSTER],
  );
  await startGateway();
});

async function startGateway(): Promise<void> {
  port = await freePort();
  const config = loadConfig({
    ROLES: 'kube-gateway',
    DATABASE_URL: database.appUrl,
    DATABASE_SYSTEM_URL: database.systemUrl,
    SECRETS_KEY: Buffer.alloc(32, 7).toString('base64'),
    KUBE_GATEWAY_PORT: String(port),
    KUBE_GATEWAY_TRUSTED_PROXIES: `${BALANCER}/32`,
    LOG_LEVEL: 'silent',
  });
  gateway = await Test.createTestingModule({
    imports: [PlatformModule.withConfig(config, new Metrics()), KubeGatewayModule],
  }).compile();
  await gateway.init();
  await gateway.get(Lifecycle).start();
  gateway.get(HealthRegistry).setServing(true);
}

afterAll(async () => {
  await gateway.get(Lifecycle).stop();
  await gateway.close();
  apis.forEach((api) => api.close());
  await sql.end();
  await database.drop();
});

/** Adds a control-plane machine whose Kubernetes API answers with its name. */
async function add(name: string, facts: object, configAppliedAt: Date | null = new Date()): Promise<void> {
  const now = new Date();
  const ca = await CertificateAuthority.load(await CertificateAuthority.create({ kind: 'p256', now }));
  const { crt, key } = await ca.issue({ commonName: name, usage: 'server', now, ttlMs: 3_600_000 });
  const api = createServer({ cert: crt, key: toStandardLabel(key) }, (socket: TLSSocket) => socket.end(name));
  apis.push(api);
  await new Promise<void>((resolve) => api.listen(0, '127.0.0.1', resolve));
  await sql.query(
    `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, cluster_id, machine_set_id, config_applied_at, facts)
     VALUES ($1, $2, $1, $3, '', $4, $5, $6, $7, $8)`,
    [
      newId(),
      TENANT,
      name,
      `127.0.0.1:${(api.address() as AddressInfo).port}`,
      CLUSTER,
      SET,
      configAppliedAt,
      facts,
    ],
  );
}

async function ask(localAddress = '127.0.0.1', header = '', to = port): Promise<string> {
  const tcp = connectTcp({ host: '127.0.0.1', port: to, localAddress }).on('error', () => undefined);
  if (await new Promise((resolve) => tcp.write(header, resolve))) {
    return '';
  }
  return new Promise((resolve) => {
    let text = '';
    const socket = connect({ socket: tcp, servername: 'shop.test', rejectUnauthorized: false });
    socket.on('data', (chunk: Buffer) => (text += chunk.toString()));
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(text));
  });
}

test('connections go to every ready machine of a cluster and to no other', async () => {
  await add('one', { kubernetesReady: true });
  // The answer to its config was lost.
  await add('two', { kubernetesReady: true, contact: 'configured' }, null);
  await add('ill', { kubernetesReady: false });
  await add('bare', { kubernetesReady: true, contact: 'maintenance' }, null);
  const heard = new Set<string>();
  await eventually('both have answered', async () => heard.add(await ask()).size === 2);
  expect([...heard].sort()).toEqual(['one', 'two']);
});

test('a probe request marks the serving machines and wakes the reconciler, once in 30 seconds for all gateways', async () => {
  const request = () => new PrismaEndpointRepository(gateway.get(SystemPrisma)).requestProbe('shop.test');
  const hints = async () =>
    (
      await sql.query('SELECT FROM outbox WHERE tenant_id = $1 AND hint_key = $2', [
        TENANT,
        `cluster:${CLUSTER}`,
      ])
    ).rowCount;
  await request();
  await request();
  const { rows } = await sql.query(
    'SELECT provider_machine_ref AS name FROM machines WHERE event_at IS NULL',
  );
  expect([rows, await hints()]).toEqual([[{ name: 'ill' }], 1]);
  await sql.query(`UPDATE machines SET event_at = event_at - interval '31 seconds'`);
  await request();
  expect(await hints()).toBe(2);
});

describeOnLinux('with authorized networks', { because: 'its clients bind 127.0.0.2 and higher' }, () => {
  const allow = (networks?: string[]) =>
    sql.query('UPDATE clusters SET spec = $1', [{ features: { authorizedNetworks: networks } }]);
  const reaches = async (...client: Parameters<typeof ask>) => (await ask(...client)) !== '';
  const proxied = (source: string) => `PROXY TCP${source.includes(':') ? 6 : 4} ${source} ${source} 1 2\r\n`;
  let ownPort: number;

  beforeAll(async () => {
    ownPort = await freePort();
    await sql.query('UPDATE clusters SET gateway_port = $1', [ownPort]);
    await sql.query(`UPDATE machines SET addresses = '["127.0.0.3"]' WHERE provider_machine_ref = 'one'`);
    await sql.query(
      `UPDATE machines SET addresses = '["127.0.0.4"]', link_address = 'fd00::1' WHERE provider_machine_ref = 'bare'`,
    );
    await allow(['127.0.0.2/32', '2001:db8::/32']);
    await eventually(
      'the rules apply',
      async () => !(await reaches()) && (await reaches('127.0.0.2', '', ownPort)),
    );
  });
  afterAll(async () => {
    await allow();
    await sql.query('UPDATE clusters SET gateway_port = NULL');
    await eventually('everyone is admitted', reaches);
  });

  test.each([
    ['a listed client', '127.0.0.2', '', true],
    ['another client', '127.0.0.5', '', false],
    ["the cluster's direct machine", '127.0.0.3', '', true],
    ['a client with the address that a linked machine has at home', '127.0.0.4', '', false],
    ['a listed IPv6 client behind the balancer', BALANCER, proxied('2001:db8::7'), true],
    ['another IPv6 client behind the balancer', BALANCER, proxied('2001:db9::7'), false],
    ['the balancer without a header', BALANCER, '', false],
    ['a client that sends a header itself', '127.0.0.5', proxied('127.0.0.2'), false],
  ])('%s (%s, %j) reaches the API on both ports: %s', async (_, source, header, expected) => {
    expect([await reaches(source, header), await reaches(source, header, ownPort)]).toEqual([
      expected,
      expected,
    ]);
  });

  test('the rules hold while the database hangs', async () => {
    await sql.query('BEGIN; LOCK TABLE clusters');
    const waiting = `SELECT FROM pg_locks WHERE NOT granted AND relation = 'clusters'::regclass`;
    await eventually(
      'a read of the rules has timed out',
      async () => ((await sql.query(waiting)).rowCount ?? 0) > 1,
    );
    const results = [await reaches('127.0.0.2'), await reaches('127.0.0.5')];
    await sql.query('ROLLBACK');
    expect(results).toEqual([true, false]);
  });

  test('a change closes the connection of a client that it no longer lists, and no other', async () => {
    const listeners = apis.map((api) => api.listeners('secureConnection')[0] as () => void);
    apis.forEach((api) =>
      api
        .removeAllListeners('secureConnection')
        .on('secureConnection', (s) => s.on('error', () => undefined)),
    );
    const open = async (localAddress: string) => {
      const socket = connectTcp({ host: '127.0.0.1', port, localAddress });
      const client = connect({ socket, servername: 'shop.test', rejectUnauthorized: false });
      await once(client, 'secureConnect');
      return client.on('error', () => undefined).resume();
    };
    const removed = await open('127.0.0.2');
    const machine = await open('127.0.0.3');
    await Promise.all([new Promise((resolve) => removed.once('close', resolve)), allow(['192.0.2.0/24'])]);
    expect(machine.destroyed).toBe(false);
    machine.destroy();
    apis.forEach((api, index) => api.on('secureConnection', listeners[index] as () => void));
  });
});

test('a cached route is served while the database hangs', async () => {
  let now = 0;
  const directory = new PrismaEndpointRepository(gateway.get(SystemPrisma), () => now);
  const before = [...(await directory.resolve('shop.test'))].sort();
  now += 3_000;
  await sql.query('BEGIN; LOCK TABLE clusters');
  const asked = directory.resolve('shop.test');
  const late = new Promise<string[]>((resolve) => setTimeout(() => resolve(['late']), 10_000).unref());
  const found = await Promise.race([asked, late]).finally(() => sql.query('ROLLBACK'));
  expect([...found].sort()).toEqual(before);
});

test('keeps known routes during a database outage, and caches no unknown names', async () => {
  let now = 0;
  const directory = new PrismaEndpointRepository(gateway.get(SystemPrisma), () => now);
  const before = [...(await directory.resolve('shop.test'))].sort();
  expect(await directory.resolve('nobody.test')).toEqual([]);
  now += 3_000;
  await sql.query('ALTER TABLE clusters RENAME TO clusters_away');
  try {
    expect([...(await directory.resolve('shop.test'))].sort()).toEqual(before);
    await expect(directory.resolve('nobody.test')).rejects.toThrow();
  } finally {
    await sql.query('ALTER TABLE clusters_away RENAME TO clusters');
  }
});

test('machines that answer stay routed when their provider stops listing them', async () => {
  await sql.query('UPDATE machines SET gone_at = now()');
  await sql.query(
    `UPDATE machines SET history = jsonb_build_object('silentSince', now()) WHERE provider_machine_ref = 'ill'`,
  );
  expect(await new PrismaEndpointRepository(gateway.get(SystemPrisma)).resolve('shop.test')).toHaveLength(2);
});

test('a machine that was handed to its provider for deletion is not routed, although it answers', async () => {
  await sql.query(
    `INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, deprovision_requested_at, gate_opened_at, gate_reason)
     VALUES ($1, $2, $1, $1, $1, 'given-up', '{}', now(), now(), 'ResetSkipped')`,
    [CLUSTER, TENANT],
  );
  const resolve = () => new PrismaEndpointRepository(gateway.get(SystemPrisma)).resolve('shop.test');
  const [endpoint, ...others] = await resolve();
  await sql.query('UPDATE machines SET request_id = $1 WHERE kubernetes_endpoint = $2', [CLUSTER, endpoint]);
  expect(await resolve()).toEqual(others);
  await sql.query('UPDATE machines SET request_id = NULL');
});

test('without the database it stays ready, serves a cluster for the first time, and drains when it stops', async () => {
  await gateway.get(Lifecycle).stop();
  await gateway.close();
  await startGateway();
  await sql.query(`ALTER DATABASE ${sql.database ?? ''} CONNECTION LIMIT 0`);
  await sql.query(
    `SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()`,
  );

  expect(await gateway.get(HealthRegistry).readiness()).toMatchObject({
    ready: true,
    checks: { database: 'failed' },
  });
  const early = connectTcp(port, '127.0.0.1');
  await once(early, 'connect');
  expect(await ask()).toMatch(/^(one|two)$/);

  const stopped = gateway.get(Lifecycle).stop();
  await eventually('it accepts no more', async () => (await ask()) === '');
  const socket = connect({ socket: early, servername: 'shop.test', rejectUnauthorized: false });
  expect(String(await once(socket, 'data'))).toMatch(/^(one|two)$/);
  await stopped;
});
