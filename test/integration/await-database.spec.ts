/** A server that starts while PostgreSQL is down. */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { awaitDatabase } from '../../src/app/await-database';
import { loadConfig } from '../../src/platform/config/config';
import { createTestDatabase, type TestDatabase } from '../support/database';
import { freePort } from '../support/free-port';
import { until } from '../support/simulated-cloud';

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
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
  const [port, HTTP_PORT] = [await freePort(), String(await freePort())];
  const get = (route: string) => fetch(`http://127.0.0.1:${HTTP_PORT}/${route}`).catch(() => undefined);
  const warnings: string[] = [];
  const waiting = awaitDatabase(loadConfig({ ...through(port), HTTP_PORT }).values, (line) =>
    warnings.push(line),
  );

  expect((await until('the health server', () => get('healthz'))).status).toBe(200);
  expect([(await get('readyz'))?.status, (await get('api/v1/whoami'))?.status]).toEqual([503, 503]);
  expect(warnings).toEqual([expect.stringMatching(/database is unavailable.*ECONNREFUSED/)]);

  const { hostname, port: real } = new URL(database.appUrl);
  const relay = createServer((client) => {
    const upstream = connect(Number(real), hostname).on('error', () => client.destroy());
    client
      .on('error', () => upstream.destroy())
      .pipe(upstream)
      .pipe(client);
  });
  await once(relay.listen(port, '127.0.0.1'), 'listening');
  await expect(waiting.finally(() => relay.close())).resolves.toBeUndefined();
  expect(await get('healthz')).toBeUndefined();
});

test('a gateway without other roles starts at once, and is unready', async () => {
  const { values } = loadConfig({ ...through(await freePort()), ROLES: 'kube-gateway' });
  const check = await awaitDatabase(values, () => undefined);
  await expect(check?.()).rejects.toThrow('ECONNREFUSED');
});
