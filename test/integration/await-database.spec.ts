/** A server that starts while PostgreSQL is down. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { Client } from 'pg';
import { awaitDatabase } from '../../src/app/await-database';
import { loadConfig } from '../../src/platform/config/config';
import { createTestDatabase, type TestDatabase } from '../support/database';
import { freePort } from '../support/free-port';
import { until } from '../support/simulated-cloud';

const START_MS = 55_000;

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
  const sql = new Client(database.adminUrl);
  await sql.connect();
  await sql.query(
    `INSERT INTO tenants (id, name, display_name, kind) VALUES (gen_random_uuid(), 'platform', 'Platform', 'platform')`,
  );
  await sql.end();
});
afterAll(() => database.drop());

/** Settings that reach the database through `port`. */
function through(port: number): NodeJS.ProcessEnv {
  const moved = (url: string): string => Object.assign(new URL(url), { port }).toString();
  return {
    SECRETS_KEY: Buffer.alloc(32, 3).toString('base64'),
    LISTEN_HOST: '127.0.0.1',
    DATABASE_URL: moved(database.appUrl),
    DATABASE_SYSTEM_URL: moved(database.systemUrl),
  };
}

test('a server with every role stays alive, answers 503, and starts when the database returns', async () => {
  const port = await freePort();
  const HTTP_PORT = await freePort();
  const KUBE_GATEWAY_PORT = await freePort();
  const ports = {
    HTTP_PORT,
    KUBE_GATEWAY_PORT,
    PROVIDER_PORT: await freePort(),
    TALOS_PROXY_PORT: await freePort(),
  };
  const server = spawn(process.execPath, ['dist/main.js'], {
    env: {
      ...through(port),
      ...Object.fromEntries(Object.entries(ports).map(([name, n]) => [name, `${n}`])),
    },
  });
  const exited = once(server, 'exit');
  let output = '';
  for (const stream of [server.stdout, server.stderr]) {
    stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
  }
  const status = async (route: string): Promise<number | undefined> => {
    if (server.exitCode !== null) {
      throw new Error(`the server exited with ${server.exitCode}: ${output}`);
    }
    return (await fetch(`http://127.0.0.1:${HTTP_PORT}/${route}`).catch(() => undefined))?.status;
  };
  const { hostname, port: real } = new URL(database.appUrl);
  const relay = createServer((client) => {
    const upstream = connect(Number(real), hostname).on('error', () => client.destroy());
    client
      .on('error', () => upstream.destroy())
      .pipe(upstream)
      .pipe(client);
  });

  try {
    expect(await until('the health server', () => status('healthz'), START_MS)).toBe(200);
    expect([await status('readyz'), await status('api/v1/whoami')]).toEqual([503, 503]);

    await once(relay.listen(port, '127.0.0.1'), 'listening');
    await until('it is ready', async () => (await status('readyz')) === 200, START_MS);
    expect(await status('api/v1/whoami')).toBe(401);
    const client = connect(KUBE_GATEWAY_PORT, '127.0.0.1');
    await once(client, 'connect');
    client.destroy();
    expect(output.match(/database is unavailable.*ECONNREFUSED/g)).toHaveLength(1);
  } finally {
    server.kill('SIGKILL');
    await exited;
    relay.close();
  }
});

test('a server whose PUBLIC_URL has a port that browsers refuse warns of it, and starts', async () => {
  const env = {
    ...through(Number(new URL(database.appUrl).port)),
    ROLES: 'kube-gateway',
    HTTP_PORT: String(await freePort()),
    KUBE_GATEWAY_PORT: String(await freePort()),
    PUBLIC_URL: 'http://127.0.0.1:10080',
  };
  const server = spawn(process.execPath, ['dist/main.js'], { env });
  const exited = once(server, 'exit');
  let output = '';
  server.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  try {
    await until('it serves', () => output.includes('"serving"'), START_MS);
    expect(output).toContain('PUBLIC_URL names port 10080');
  } finally {
    server.kill('SIGKILL');
    await exited;
  }
});

test('a gateway without other roles starts at once, and is unready', async () => {
  const { values } = loadConfig({ ...through(await freePort()), ROLES: 'kube-gateway' });
  const check = await awaitDatabase(values, () => undefined);
  await expect(check?.()).rejects.toThrow('ECONNREFUSED');
});

test('on a read-only database, an API starts, and a worker waits until it is writable', async () => {
  const { port, pathname } = new URL(database.adminUrl);
  const HTTP_PORT = `${await freePort()}`;
  const warnings: string[] = [];
  const start = (ROLES: string): Promise<unknown> =>
    awaitDatabase(loadConfig({ ...through(Number(port)), HTTP_PORT, ROLES }).values, (text) =>
      warnings.push(text),
    );
  const sql = new Client(database.adminUrl);
  await sql.connect();
  await sql.query(`ALTER DATABASE ${pathname.slice(1)} SET default_transaction_read_only = on`);
  await start('api');
  expect(warnings).toEqual([]);
  const worker = start('worker');
  await until('the worker warns', () => warnings[0]).finally(async () => {
    await sql.query(`ALTER DATABASE ${pathname.slice(1)} RESET default_transaction_read_only`);
    await sql.end();
  });
  await worker;
  expect(warnings[0]).toContain('is read-only');
});
