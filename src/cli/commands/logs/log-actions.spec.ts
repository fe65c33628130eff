import { FakeApiServer, problem, type Reply } from '../../../../test/fakes/api-server';
import { useCli } from '../../../../test/fakes/cli';
import { FakeTerminal } from '../../../../test/fakes/terminal';

const LOGS = 'GET tenants/acme/clusters/shop/logs';
let server: FakeApiServer;
let terminal: FakeTerminal;

useCli((cli) => ({ server, terminal } = cli));

const page = (text: string): Reply => ({
  body: { lines: [{ at: '', machine: 'a', text }], machines: ['a', 'b'], cursor: text, warnings: [] },
});

test('--follow continues from its cursor after an outage, warns once, and ends on Ctrl-C', async () => {
  const outage = { status: 503, body: problem(503, 'UNAVAILABLE', 'Unavailable') };
  const replies = [page('one'), outage, outage, page('two')];
  server.on(LOGS, () => {
    if (replies.length === 0) {
      terminal.pressCtrlC();
    }
    return replies.shift() ?? { hangUp: true };
  });
  expect(await terminal.run('cluster', 'logs', 'shop', '--follow')).toBe(0);
  expect(terminal.stdout).toBe('a one\na two\n');
  expect(terminal.stderr.match(/retrying/g)).toHaveLength(1);
  expect(server.asked.map(({ path }) => path.split('cursor=')[1])).toEqual([
    undefined,
    'one',
    'one',
    'one',
    'two',
  ]);
});

test('--follow stops when access ends', async () => {
  const replies = [page('one')];
  server.on(
    LOGS,
    () => replies.shift() ?? { status: 401, body: problem(401, 'TOKEN_INVALID', 'Invalid token') },
  );
  expect(await terminal.run('cluster', 'logs', 'shop', '-f')).toBe(3);
});

test('fails if no machine can be read', async () => {
  server.on(LOGS, { body: { lines: [], machines: ['a'], cursor: '', warnings: ['a: unreachable'] } });
  expect(await terminal.run('cluster', 'logs', 'shop')).toBe(1);
  expect(terminal.stderr).toContain('a: unreachable');
});

test('audit events that fill two responses are printed in order, without the warning that some are left out', async () => {
  const pageOf = (text: string, more: object): Reply => ({
    body: {
      lines: [{ at: '', machine: 'audit', text }],
      machines: ['audit'],
      cursor: text,
      warnings: [],
      ...more,
    },
  });
  const replies = [pageOf('new', { earlier: '7', warnings: ['left out'] }), pageOf('old', {})];
  server.on(LOGS, () => replies.shift() ?? { hangUp: true });
  expect(await terminal.run('cluster', 'logs', 'shop', '--component', 'audit', '--tail', '5')).toBe(0);
  expect([terminal.stdout, terminal.stderr]).toEqual(['old\nnew\n', '']);
  expect(server.asked.at(-1)?.path).toMatch(/tail=4&before=7$/);
});
