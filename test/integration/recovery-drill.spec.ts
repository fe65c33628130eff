/** A recovery drill that shares the original's backup store, run as the built server and `quorate-admin`. */
import { once } from 'node:events';
import { chmodSync, readdirSync, rmSync, statSync } from 'node:fs';
import { connect, createServer, type AddressInfo } from 'node:net';
import path from 'node:path';
import { Client } from 'pg';
import { makePlatformArchive } from '../../src/app/backup-parts';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { writePrivateJson } from '../../src/embedded/data-directory';
import { loadSecrets } from '../../src/embedded/secrets';
import { withClient } from '../../src/infrastructure/prisma/database-checks';
import { importPlatformRecords } from '../../src/infrastructure/prisma/platform-backups/import-platform-records';
import { loadConfig } from '../../src/platform/config/config';
import type { PlatformArchive, PlatformBackup } from '../../src/reconcile/backup/platform-archive';
import { managedTemplate } from '../support/api';
import type { TestDatabase } from '../support/database';
import { runAdmin, ServerProcess } from '../support/drill-processes';
import { FailingDatabase, until } from '../support/failing-database';
import { freePort } from '../support/free-port';
import { temporaryDirectory } from '../support/simulated-cloud';

jest.setTimeout(180_000);

const NOTICE = 'This installation is a recovery drill.';

let original: FailingDatabase;
let drill: TestDatabase;
let restored: { code: unknown; output: string };
let storeBefore: string[];
let redisConnections = 0;
/** Stands in for a Redis that the drill shares with the original. */
const redis = createServer((socket) => {
  redisConnections += 1;
  socket.destroy();
});

/** A directory's time also shows a file that was written and deleted again. */
const listStore = (): string[] =>
  ['.', ...readdirSync(original.store, { recursive: true, encoding: 'utf8' })]
    .map((name) => `${name} ${statSync(path.join(original.store, name)).mtimeMs}`)
    .sort();

const drillEnv = (): Record<string, string> => ({
  ...original.envOf(drill),
  QUEUE_URL: `redis://127.0.0.1:${(redis.address() as AddressInfo).port}`,
});

const isListening = (port: number): Promise<boolean> => {
  const socket = connect(port, '127.0.0.1');
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
};

beforeAll(async () => {
  await once(redis.listen(0, '127.0.0.1'), 'listening');
  original = await FailingDatabase.create();
  await original.start();
  const template = managedTemplate('shop');
  await original.call(original.tokens.acme, 'POST', 'tenants/acme/templates:sync', { template });
  await original.journaled();
  await original.stop();
  storeBefore = listStore();
  drill = await original.empty();
  restored = await runAdmin(drillEnv(), 'platform', 'restore', '--drill');
});
afterAll(async () => {
  redis.close();
  await original.remove();
});

describe('a drill', () => {
  afterEach(() => {
    expect(listStore()).toEqual(storeBefore);
    expect(redisConnections).toBe(0);
  });

  test('is what "platform restore --drill" creates and reports', () => {
    expect(restored).toEqual({ code: 0, output: expect.stringContaining(NOTICE) });
    expect(restored.output).not.toContain('platform release');
  });

  describe('with a server that has the default roles', () => {
    let server: ServerProcess;
    beforeAll(async () => {
      server = await ServerProcess.start(drillEnv());
    });
    afterAll(() => server.stop());

    test('says that it is a drill in its log and in the platform status', async () => {
      expect(server.output).toContain(NOTICE);
      expect((await server.call(original.tokens.acme, 'GET', 'freeze')).body.recoveryDrill).toBe(true);
    });

    test('serves the restored clusters', async () => {
      const { body } = await server.call(original.tokens.acme, 'GET', 'tenants/acme/clusters');
      expect(body.items).toMatchObject([{ name: 'shop' }]);
    });

    test('has no listener for agents, Kubernetes clients or talosctl', async () => {
      expect(await Promise.all(server.gatewayPorts.map(isListening))).toEqual([false, false, false]);
    });

    test("reports its own database's queue instead of the shared Redis", async () => {
      expect((await server.call(original.tokens.platform, 'GET', 'installation/jobs')).status).toBe(200);
    });

    test.each([
      ['POST', 'templates:sync', { template: managedTemplate('blog') }],
      ['DELETE', 'clusters/shop', undefined],
      ['POST', 'clusters/shop:back-up', {}],
      ['POST', 'clusters/shop/kubeconfig', {}],
      ['GET', 'clusters/shop/logs?component=kube-apiserver', undefined],
      ['PUT', 'backup-bucket', {}],
      ['POST', 'webhooks/chat:test', {}],
    ])('refuses %s %s with 409 RECOVERY_DRILL', async (method, route, body) => {
      expect(await server.call(original.tokens.acme, method, `tenants/acme/${route}`, body)).toMatchObject({
        status: 409,
        body: { code: 'RECOVERY_DRILL' },
      });
    });

    test('suspends a tenant in its own database', async () => {
      const body = { reason: 'only in the drill' };
      const answer = await server.call(original.tokens.platform, 'POST', 'tenants/acme:suspend', body);
      expect(answer.status).toBe(200);
    });
  });

  test('is a warning of the doctor, which only reads the store and misses no worker', async () => {
    const { output } = await runAdmin(drillEnv(), 'doctor');
    expect(output).toContain(`warn  mode: ${NOTICE}`);
    expect(output).toContain('skip  jobs: not used in a recovery drill');
    expect(output).toMatch(/^ok +backups$/m);
    expect(output).not.toMatch(/^FAIL +(?!DNS|secrets)/m);
  });

  test('lists its clusters in "platform clusters", and advises no worker', async () => {
    const { output } = await runAdmin(drillEnv(), 'platform', 'clusters');
    expect(output.split('\n')).toEqual(['restored acme/shop', expect.stringContaining(NOTICE), '']);
  });

  test.each([
    ['backup', 'cannot write to a backup store'],
    ['adopt', 'cannot adopt machines or release clusters'],
    ['release --reason drill', 'cannot adopt machines or release clusters'],
    ['restore', 'the database already has tenants'],
  ])('refuses "platform %s" with "%s", and stays a drill', async (command, refusal) => {
    expect(await runAdmin(drillEnv(), 'platform', ...command.split(' '))).toEqual({
      code: 1,
      output: expect.stringContaining(refusal),
    });
    expect(await original.select('SELECT id FROM recovery_drill', drill)).toEqual([true]);
  });

  test.each([
    ['the removal of its mark', 'DELETE FROM recovery_drill'],
    ['the query without which release 0.7.0 does not start', 'SELECT migration_name FROM _prisma_migrations'],
  ])("denies the servers' login %s", async (_, statement) => {
    await expect(withClient(drill.systemUrl, (client) => client.query(statement))).rejects.toThrow(
      'permission denied',
    );
  });

  test("is refused for the original's database, which stays an installation", async () => {
    expect(await runAdmin(original.envOf(), 'platform', 'restore', '--drill')).toEqual({
      code: 1,
      output: expect.stringContaining('the database already has tenants'),
    });
    expect(await original.select('SELECT id FROM recovery_drill')).toEqual([]);
  });

  test('ends a server that was started for another database and reconnects to it', async () => {
    const earlier = await original.copy();
    const env = { ...original.envOf(earlier), BACKUP_DIR: '', ROLES: 'providers,kube-gateway' };
    const server = await ServerProcess.start(env);
    try {
      await original.failOverTo(drill, earlier);
      expect(await server.ended).toBe(1);
      expect(server.output).toContain('the database has become a recovery drill');
    } finally {
      await server.stop();
    }
  });
});

test('a process that connects during the restore of a drill waits for it, and finds the mark', async () => {
  const database = await original.empty();
  const archive = makePlatformArchive(loadConfig(original.envOf()).values) as PlatformArchive;
  const [{ id }] = (await archive.list()) as [PlatformBackup];
  let marks: Promise<unknown[]> | undefined;
  async function* whileConnecting(): AsyncGenerator<Uint8Array> {
    const client = new Client(database.systemUrl);
    await client.connect();
    marks = client.query('SELECT id FROM recovery_drill').then(({ rows }) => client.end().then(() => rows));
    const waits = `SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`;
    await until('the process waits', async () => (await original.select(waits, database)).length === 1);
    yield* archive.read(id);
  }
  await importPlatformRecords({ ownerUrl: database.adminUrl, isDrill: true }, whileConnecting());
  expect(await marks).toEqual([{ id: true }]);
});

test("a connection that PostgreSQL ends with its answer about the mark fails only the caller's query", async () => {
  const { systemUrl } = await original.empty();
  const { hostname, port } = new URL(systemUrl);
  // The relay holds back the answer until PostgreSQL has ended the session, so that both arrive in one packet.
  const relay = createServer((client) => {
    const server = connect(Number(port), hostname);
    [client, server].forEach((socket) => socket.on('error', () => socket.destroy()));
    const held: Buffer[] = [];
    let hasAsked = false;
    client.on('data', (chunk: Buffer) => {
      hasAsked ||= chunk.includes('recovery_drill');
      server.write(chunk);
    });
    server.on('data', (chunk: Buffer) => (hasAsked ? held.push(chunk) : client.write(chunk)));
    server.on('end', () => client.end(Buffer.concat(held)));
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  const url = Object.assign(new URL(systemUrl), { port: (relay.address() as AddressInfo).port }).href;
  const prisma = new SystemPrisma({ url, poolSize: 1, applicationName: 'ended' });
  const outcome = prisma.tenant.count().catch(() => 'failed');
  const end = `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
               WHERE application_name = 'ended' AND state = 'idle' AND query LIKE '%recovery_drill'`;
  await until('the session has ended', async () => (await original.select(end)).length === 1);
  expect(await outcome).toBe('failed');
  await prisma.$disconnect();
  relay.close();
});

test('the data directory of npm start takes no restore that would change its mode', async () => {
  const { dir, remove } = temporaryDirectory();
  // Under root, PostgreSQL keeps its files elsewhere unless its own user can enter the directory.
  chmodSync(dir, 0o755);
  const { SECRETS_KEY: secretsKey } = original.envOf();
  const secrets = { ...loadSecrets(dir), secretsKey };
  const env = {
    QUORATE_DATA_DIR: dir,
    QUORATE_PORT: String((await freePort()) - 5),
    BACKUP_DIR: original.store,
  };
  const restore = async (...args: string[]): Promise<string> =>
    (await runAdmin(env, 'platform', 'restore', ...args)).output;
  try {
    writePrivateJson(path.join(dir, 'secrets.json'), secrets);
    expect(await restore('--drill')).toContain(NOTICE);
    expect(await restore()).toContain('this data directory holds a recovery drill');
    rmSync(path.join(dir, 'pg'), { recursive: true });
    expect(await restore()).toContain('platform release');
    expect(await restore('--drill')).toContain('this data directory holds an installation');
  } finally {
    remove();
  }
});

test('after a drill that suspended a tenant, the original is not on hold, and serves that tenant', async () => {
  await original.select(`UPDATE journal_check SET incarnation = 'unchecked'`);
  await original.start();
  await original.checked();
  expect(await original.select('SELECT 1 FROM journal_check WHERE loss IS NOT NULL')).toEqual([]);
  expect(await original.select('SELECT name FROM tenants WHERE suspension IS NOT NULL')).toEqual([]);
});
