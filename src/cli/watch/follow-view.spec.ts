import { FakeApiServer, problem, type Reply } from '../../../test/fakes/api-server';
import { FakeTerminal } from '../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;

const provider = (name: string, health: string): object => ({
  name,
  state: health,
  health,
  lastHeartbeatAt: '2026-06-01T11:59:00.000Z',
  createdAt: '2026-06-01T10:00:00.000Z',
});
const frame = (type: string, object?: object): string =>
  `id: x\nevent: ${type}\ndata: ${JSON.stringify({ type, object })}\n\n`;

/** Serves the lists in order. Each watch reports one change, and after the last list the token is revoked. */
function lists(...all: (readonly object[] | 'away')[]): void {
  let at = 0;
  server.on('GET tenants/acme/providers', (): Reply => {
    const items = all[Math.min(at++, all.length - 1)];
    return items === 'away' ? { hangUp: true } : { body: { items, nextPageToken: '' } };
  });
  server.on('GET tenants/acme/watch', () =>
    at < all.length
      ? { body: `retry: 1000\n\n${frame('BOOKMARK')}: heartbeat\n\n` }
      : { body: frame('ERROR', problem(401, 'UNAUTHENTICATED', 'The token is not valid')) },
  );
}

beforeEach(async () => {
  server = await FakeApiServer.start();
  terminal = new FakeTerminal();
  Object.assign(terminal.env, { QUORATE_ENDPOINT: server.url, QUORATE_TOKEN: 't', QUORATE_TENANT: 'acme' });
});

afterEach(async () => {
  terminal.remove();
  await server.stop();
});

const a = provider('a', 'Healthy');
const b = provider('b', 'Healthy');
const broken = provider('b', 'Offline');

test('--watch into a pipe prints all rows, then only rows that changed other than in age', async () => {
  lists([a, b], [a, b], [a, broken], [a]);
  expect(await terminal.run('provider', 'list', '--watch')).toBe(3);
  expect(terminal.stdout.replace(/ +\d+[smh]/g, '')).toBe(
    'NAME   STATE     LAST HEARTBEAT   AGE\na      Healthy\nb      Healthy\nb      Offline\n',
  );
  expect(terminal.stderr).toMatch(/^provider\/b deleted\nError: The token is not valid/);
});

test.each([
  ['json', [a, b, broken, { ...broken, deleted: true }].map((one) => `${JSON.stringify(one)}\n`)],
  ['name', ['provider/a\n', 'provider/b\n', 'provider/b\n']],
])('--watch -o %s prints one line per object or change', async (format, lines) => {
  lists([a, b], [a, broken], [a]);
  await terminal.run('provider', 'list', '--watch', '-o', format);
  expect(terminal.stdout).toBe(lines.join(''));
});

test('events --watch prints each event once, oldest first', async () => {
  const event = (id: string): object => ({ id, type: 'Normal', reason: id, cluster: null, count: 1 });
  const pages = [['two', 'one'], ['three', 'two'], []];
  server.on('GET tenants/acme/events', () => ({ body: { items: (pages.shift() ?? []).map(event) } }));
  server.on('GET tenants/acme/watch', () => ({
    body: pages.length > 0 ? frame('BOOKMARK') : frame('ERROR', { status: 403 }),
  }));
  await terminal.run('events', '--watch', '--limit', '2', '-o', 'name');
  expect(terminal.stdout).toBe('event/one\nevent/two\nevent/three\n');
});

test('on a terminal, the table is redrawn in place and cropped to the screen', async () => {
  lists([a, b], [a, broken], [a, b, provider('c', 'Healthy'), provider('d', 'Healthy')]);
  Object.assign(terminal, { stdoutIsTty: true, columns: 20, rows: 5 });
  await terminal.run('provider', 'list', '--watch');
  const [first = '', ...later] = terminal.stdout.split('\u001b[3A\u001b[J');
  expect(first).toBe('NAME   STATE     LA…\na      Healthy   60…\nb      Healthy   60…\n');
  expect(later.join('')).toContain('b      Offline   6');
  expect(later.at(-1)).toMatch(/b      Healthy   \d.…\n… 2 more lines\n$/);
});

test('an outage during a watch is retried and reported once; one at the start exits with 9', async () => {
  lists([a], 'away', 'away', [broken]);
  expect(await terminal.run('provider', 'list', '--watch', '-o', 'name')).toBe(3);
  expect(terminal.stdout).toBe('provider/a\nprovider/b\n');
  expect(terminal.stderr.match(/cannot be reached; retrying/g)).toHaveLength(1);
  lists('away');
  expect(await terminal.run('provider', 'list', '--watch')).toBe(9);
});
