import { fakeOperation, problem, type FakeApiServer, type Reply } from '../../../test/fakes/api-server';
import { PREVIEW, useCli } from '../../../test/fakes/cli';
import type { FakeTerminal } from '../../../test/fakes/terminal';
import { ApiClient } from './api-client';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const LIST = 'GET tenants/acme/clusters';
const SYNC = 'POST tenants/acme/templates:sync';
const EMPTY: Reply = { body: { items: [] } };
const SYNCED: Reply = { status: 202, body: { ...fakeOperation(), warnings: [] } };
const IN_PROGRESS: Reply = { status: 409, body: problem(409, 'IDEMPOTENCY_IN_PROGRESS', 'In progress') };

const busy = (status: number, retryAfter = '1'): Reply => ({
  status,
  body: '<p>Try again</p>',
  headers: { 'content-type': 'text/html', 'retry-after': retryAfter },
});

/** The last reply repeats. */
function answer(route: string, ...replies: Reply[]): void {
  server.on(route, () => (replies.length > 1 ? replies.shift() : replies[0]) ?? {});
}

function sync(...replies: Reply[]): Promise<number> {
  answer('POST tenants/acme/templates:preview', busy(502), { body: PREVIEW });
  answer(SYNC, ...replies);
  return terminal.run('template', 'sync', '-f', 'shop.yaml');
}

test.each([
  busy(429),
  busy(502),
  busy(503),
  busy(504),
  { status: 503 },
  { status: 429, body: { message: 'API rate limit exceeded' } },
])("a read succeeds after a proxy's answer %j", async (reply) => {
  answer(LIST, reply, EMPTY);
  expect(await terminal.run('cluster', 'list')).toBe(0);
});

test.each<[string, number, (now: number) => string]>([
  ['7 seconds', 7_000, () => '7'],
  ['a date in 9 seconds', 9_000, (now) => new Date(now + 9_000).toUTCString()],
  ['an invalid text', 500, () => 'soon'],
])('a Retry-After of %s delays the next attempt by %i ms', async (_, pauseMs, retryAfter) => {
  const start = terminal.now();
  answer(LIST, busy(429, retryAfter(start)), EMPTY);
  await terminal.run('cluster', 'list');
  expect(terminal.now() - start).toBe(pauseMs);
});

test.each([
  [502, '1', 6, 9],
  [429, '20', 2, 6],
  [503, '3600', 1, 9],
])(
  'a lasting %i with Retry-After %s gets %i attempts and exits with %i',
  async (status, retryAfter, attempts, code) => {
    answer(LIST, busy(status, retryAfter));
    expect(await terminal.run('cluster', 'list')).toBe(code);
    expect(server.asked).toHaveLength(attempts);
    expect(terminal.stderr).toContain('Error: the server is unavailable\n');
  },
);

test("the server's own 503 is reported at once", async () => {
  answer(LIST, { status: 503, body: problem(503, 'DATABASE_FULL', 'The database is full') }, EMPTY);
  expect(await terminal.run('cluster', 'list')).toBe(9);
});

test('a sync succeeds after a 502, with one idempotency key for all attempts', async () => {
  expect(await sync(busy(502), IN_PROGRESS, SYNCED)).toBe(0);
  const keys = server.asked.filter(({ path }) => path.includes(':sync')).map((one) => one.idempotencyKey);
  expect(keys).toEqual([expect.any(String), keys[0], keys[0]]);
});

test.each<[string, Reply]>([
  ["the proxy's 503", busy(503)],
  ['a request in progress', IN_PROGRESS],
  ["the server's own 503", { status: 503, body: problem(503, 'UNAVAILABLE', 'Not available') }],
  ['a closed connection', { hangUp: true }],
])('a sync with a 504 and then only %s has an unknown outcome', async (_, reply) => {
  expect(await sync(busy(504), reply)).toBe(9);
  expect(terminal.stderr).toContain('the outcome of the request is unknown');
});

test.each([
  [502, true],
  [504, true],
  [503, false],
  [429, false],
])(
  'after a %i, other writes are not repeated, and their outcome is unknown: %s',
  async (status, isUnknown) => {
    answer('DELETE tenants/acme', busy(status));
    answer('POST invitations:accept', busy(status));
    const message = isUnknown ? /outcome of the request is unknown/ : /^the server is unavailable$/;
    const client = (token: string): ApiClient => ApiClient.at(terminal, { endpoint: server.url }, token);
    await expect(client('t').delete('/tenants/{tenant}', { tenant: 'acme' })).rejects.toThrow(message);
    await expect(client('').post('/invitations:accept', { body: { code: 'c' } })).rejects.toThrow(message);
    expect(server.asked).toHaveLength(2);
  },
);

test('a download succeeds after a 503', async () => {
  answer('GET file', busy(503), { body: 'content' });
  const pieces = ApiClient.at(terminal, { endpoint: server.url }).follow(`${server.url}/api/v1/file`);
  expect(String((await pieces.next()).value)).toBe('content');
});
