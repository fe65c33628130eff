/** A worker creates clusters with the services that production installations use. Each is the real program. */
import { Redis } from 'ioredis';
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  copyFileSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Client } from 'pg';
import { awaitDatabase } from '../../src/app/await-database';
import { redisOptions } from '../../src/infrastructure/bullmq/redis-url';
import { loadConfig } from '../../src/platform/config/config';
import { dialDirectly } from '../../src/platform/network/machine-dialer';
import { SupervisedProcess } from '../../src/platform/supervised-process';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { until } from '../support/simulated-cloud';
import { doctor } from '../support/doctor';
import { freePort } from '../support/free-port';

jest.setTimeout(300_000);

const dir = mkdtempSync(path.join(tmpdir(), 'services-'));
const CERT = `${dir}/server.crt`;
const KEY = `${dir}/server.key`;
const programs: SupervisedProcess[] = [];
let world: ClusterFixture;

beforeAll(() => {
  chmodSync(dir, 0o755);
  const request =
    'req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1,DNS:localhost';
  execFileSync('openssl', [...request.split(' '), '-out', CERT, '-keyout', KEY], { stdio: 'pipe' });
});
beforeEach(async () => {
  world = await ClusterFixture.start();
});
afterEach(async () => {
  await world.stop();
  await Promise.all(programs.splice(0).map((program) => program.stop('kill')));
});
afterAll(() => rmSync(dir, { recursive: true }));

function file(name: string, text: string): string {
  writeFileSync(`${dir}/${name}`, text);
  return `${dir}/${name}`;
}

async function start(command: (port: number) => string[]) {
  const port = await freePort();
  let output = '';
  const program = new SupervisedProcess(command(port), (line) => (output += `${line}\n`), {}, dir);
  programs.push(program);
  const dial = () =>
    dialDirectly({ host: '127.0.0.1', port }, 1000).then(
      (socket) => socket.destroy(),
      () => undefined,
    );
  await until('a listener', async () => !program.running || (await dial()), LIMIT_MS);
  expect(program.running ? '' : output).toBe('');
  return { port, program };
}

const databaseUrls = (change: Partial<URL>) =>
  Object.fromEntries(
    ['DATABASE_URL', 'DATABASE_SYSTEM_URL'].map((key) => [
      key,
      Object.assign(new URL(world.env[key] ?? ''), change).href,
    ]),
  );

async function restartWith(settings: Record<string, string>) {
  world.env = { ...world.env, ...settings };
  // The fixture acts as the provider's agent, but sends no heartbeats.
  await world.sql.query(`
    INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version, last_heartbeat_at)
    SELECT id, tenant_id, id, 'fixture', '1', now() FROM providers
    ON CONFLICT (id) DO UPDATE SET last_heartbeat_at = now()`);
  // The fixture has no release feeds.
  expect(
    (await doctor({ ...world.env, CONTROL_PLANE_NODES: 'hidden' }))
      .split('\n')
      .filter((line) => !/^(warn {2}releases:| {6})/.test(line)),
  ).toEqual([]);
  await world.restartWorker();
}

async function createCluster(name: string) {
  const id = await world.create(name, 'xs', 1, 3600);
  await until(`${name} is ready`, async () => (await world.state(id)) === 'Ready', LIMIT_MS);
  return id;
}

test('PgBouncer in transaction mode is refused without direct URLs, and works with them', async () => {
  const { DATABASE_URL = '', DATABASE_SYSTEM_URL = '' } = world.env;
  const users = file('users', '"quorate_app" "app"\n"quorate_system" "system"\n');
  const pooled = async (mode: string, ignored = 'options') => {
    const ini = (port: number) => `[databases]
* = host=127.0.0.1 port=${new URL(DATABASE_URL).port}
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = ${port}
unix_socket_dir =
auth_file = ${users}
pool_mode = ${mode}
ignore_startup_parameters = ${ignored}
${process.getuid?.() === 0 ? 'user = nobody' : ''}
`;
    return databaseUrls({
      port: String((await start((port) => ['pgbouncer', file('pgbouncer.ini', ini(port))])).port),
    });
  };
  const check = (settings: object) =>
    awaitDatabase(loadConfig({ ...world.env, ...settings }).values, () => undefined);
  const direct = { DATABASE_DIRECT_URL: DATABASE_URL, DATABASE_SYSTEM_DIRECT_URL: DATABASE_SYSTEM_URL };
  await world.sql.query(`ALTER DATABASE ${new URL(DATABASE_URL).pathname.slice(1)} SET timezone = 'UTC'`);
  const transactions = await pooled('transaction');
  await expect(check(transactions)).rejects.toThrow('Set DATABASE_DIRECT_URL');
  await expect(check(await pooled('session', ''))).rejects.toThrow('ignore_startup_parameters');
  await expect(check(await pooled('session'))).resolves.toBeUndefined();
  await restartWith({ ...transactions, ...direct });
  // The worker checks through the pooler, and gives way to a worker of 0.9.0 until that has stopped.
  const other = new Client({
    connectionString: DATABASE_SYSTEM_URL,
    application_name: 'quorate-leader release 0.9.0',
  });
  await other.connect();
  const onStandby = `SELECT FROM pg_stat_activity WHERE datname = current_database() AND application_name LIKE 'quorate-passive%'`;
  await until('the standby', async () => (await world.sql.query(onStandby)).rowCount === 1, LIMIT_MS).finally(
    () => other.end(),
  );
  await createCluster('pooled');
});

test('a worker follows a Sentinel failover, over TLS', async () => {
  const redis = (settings: string, ...flags: string[]) =>
    start((port) => {
      const tls = `tls-port ${port}\ntls-cert-file ${CERT}\ntls-key-file ${KEY}\ntls-ca-cert-file ${CERT}\ntls-auth-clients no\ntls-replication yes`;
      return [
        'redis-server',
        file(`${port}.conf`, `bind 127.0.0.1\nport 0\n${tls}\n${settings}\n`),
        ...flags,
      ];
    });
  const primary = await redis('repl-diskless-sync-delay 0');
  await redis(`replicaof 127.0.0.1 ${primary.port}`);
  const sentinel = await redis(
    `sentinel monitor main 127.0.0.1 ${primary.port} 1\nsentinel down-after-milliseconds main 2000`,
    '--sentinel',
  );
  await restartWith({ QUEUE_URL: `rediss+sentinel://127.0.0.1:${sentinel.port}/main?ca=${CERT}` });
  await createCluster('before');
  const client = new Redis(redisOptions(`rediss://127.0.0.1:${sentinel.port}?ca=${CERT}`));
  await until('a known replica', async () => (await client.info()).includes('slaves=1'));
  client.disconnect();
  await primary.program.stop('kill');
  await createCluster('after');
});

test('a restore from SeaweedFS brings back a write from before the backup, and none from after it', async () => {
  const ports: string[] = [];
  for (const name of 'master.port volume.port filer.port master.port.grpc volume.port.grpc filer.port.grpc s3.port.grpc'.split(
    ' ',
  )) {
    ports.push(`-${name}=${await freePort()}`);
  }
  const identity = {
    name: 'test',
    credentials: [{ accessKey: 'key', secretKey: 'secret' }],
    actions: ['Admin'],
  };
  const config = file('s3.json', JSON.stringify({ identities: [identity] }));
  const flags =
    'server -ip=127.0.0.1 -ip.bind=127.0.0.1 -dir=. -master.telemetry=false -volume.max=50 -s3 -s3.port.iceberg=0'.split(
      ' ',
    );
  const { port } = await start((s3) => [
    'weed',
    ...flags,
    ...ports,
    `-s3.port=${s3}`,
    `-s3.config=${config}`,
  ]);
  // SeaweedFS creates the bucket at an administrator's first write.
  await restartWith({
    BACKUP_BUCKET: 'backups',
    BACKUP_BUCKET_ENDPOINT: `http://127.0.0.1:${port}`,
    BACKUP_BUCKET_ACCESS_KEY_ID: 'key',
    BACKUP_BUCKET_SECRET_ACCESS_KEY: 'secret',
  });
  const id = await createCluster('stored');
  const labelsOf = async (patch?: object): Promise<object | undefined> => {
    const namespace = await world.kubernetes(id, '/api/v1/namespaces/default', patch).catch(() => undefined);
    return (namespace?.['metadata'] as { labels?: object } | undefined)?.labels;
  };
  const write = (written: string) =>
    until(`the write ${written}`, () => labelsOf({ metadata: { labels: { written } } }), LIMIT_MS);
  await until('a schedule', async () => (await world.backups(id))[0], LIMIT_MS);
  await write('before-the-backup');
  const backup = await world.backUp(id);
  expect(await write('after-the-backup')).toMatchObject({ written: 'after-the-backup' });
  await world.restore(id, backup);
  await until('the restore', async () => (await world.events(id, 'Restored'))[0], LIMIT_MS);
  expect(await until('the API server', labelsOf, LIMIT_MS)).toMatchObject({ written: 'before-the-backup' });
});

// Last, because it changes the server that these tests share.
test('PostgreSQL that accepts only TLS works with verify-full', async () => {
  const data = (await world.sql.query('SHOW data_directory')).rows[0].data_directory as string;
  for (const name of ['server.crt', 'server.key']) {
    copyFileSync(`${dir}/${name}`, `${data}/${name}`);
    chownSync(`${data}/${name}`, statSync(data).uid, statSync(data).gid);
  }
  const rules = `${data}/pg_hba.conf`;
  const database = new URL(world.env['DATABASE_URL'] ?? '').pathname.slice(1);
  writeFileSync(
    rules,
    `hostnossl ${database} quorate_app,quorate_system all reject\n${readFileSync(rules, 'utf8')}`,
  );
  await world.sql.query('ALTER SYSTEM SET ssl = on');
  await world.sql.query('SELECT pg_reload_conf()');
  await until('plaintext is refused', async () => (await doctor(world.env)).includes('no encryption'));
  await restartWith(databaseUrls({ search: `sslmode=verify-full&sslrootcert=${CERT}` }));
  await createCluster('encrypted');
});
