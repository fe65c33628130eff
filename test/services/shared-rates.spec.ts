/** Two API replicas and a real Redis. */
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { SharedRates } from '../../src/modules/access/shared-rates';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { createTestApi, startApi, type TestApi } from '../support/api';
import { freePort } from '../support/free-port';
import { until } from '../support/simulated-cloud';

let api: TestApi;
let other: NestFastifyApplication;
let redis: ChildProcess;
let port: number;

async function startRedis(): Promise<void> {
  redis = spawn('redis-server', ['--bind', '127.0.0.1', '--port', String(port), '--save', ''], {
    stdio: 'ignore',
  });
  for (const app of [api.app, other]) {
    const probe = () => app.get(SharedRates).take('probe', { perSecond: 1, limit: 1 });
    await until('the replica uses Redis', async () => (await probe()) !== undefined);
  }
}

async function killRedis(): Promise<void> {
  redis.kill('SIGKILL');
  await once(redis, 'exit');
}

/** Sends the requests to the two replicas in turn. */
async function statuses(count: number, token: string, url = '/api/v1/whoami'): Promise<number[]> {
  const seen: number[] = [];
  for (let n = 0; n < count; n += 1) {
    const headers = { authorization: `Bearer ${token}` };
    seen.push((await (n % 2 === 0 ? api.app : other).inject({ url, headers })).statusCode);
  }
  return seen;
}

beforeEach(async () => {
  port = await freePort();
  // Two reads in a burst, one request without a valid token, and no refill during a test.
  const environment = { REQUESTS_PER_SECOND: '0.2', QUEUE_URL: `redis://127.0.0.1:${port}` };
  api = await createTestApi(environment);
  other = await startApi(api.database, environment);
  await startRedis();
});
afterEach(async () => {
  await killRedis();
  await other.get(Lifecycle).stop();
  await other.close();
  await api.close();
});

test('a tenant has one limit for both replicas, and its valid token costs its address nothing', async () => {
  expect(await statuses(4, await api.token('acme', 'viewer'))).toEqual([200, 200, 429, 429]);
  expect(await statuses(1, await api.token('globex', 'viewer'))).toEqual([200]);
});

test('an address has one limit for invalid tokens, and one for public routes', async () => {
  expect(await statuses(2, 'qt_invalid')).toEqual([401, 429]);
  expect(await statuses(2, 'qt_invalid', '/api/v1/auth/issuers')).toEqual([200, 429]);
});

test.each(['SIGKILL', 'SIGSTOP'] as const)(
  'after %s of Redis each replica counts alone, and they share again when it is back',
  async (signal) => {
    const exited = once(redis, 'exit');
    redis.kill(signal);
    expect(await statuses(6, await api.token('acme', 'viewer'))).toEqual([200, 200, 200, 200, 429, 429]);
    redis.kill('SIGKILL');
    await exited;
    await startRedis();
    expect(await statuses(3, await api.token('globex', 'viewer'))).toEqual([200, 200, 429]);
  },
);
