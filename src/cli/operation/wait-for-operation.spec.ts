import { FakeApiServer, fakeOperation, problem, type Reply } from '../../../test/fakes/api-server';
import type { OperationStep } from '../api/api-types';
import { FakeTerminal } from '../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;

const step = (name: string, state: string, message = ''): OperationStep => ({
  name,
  label: name,
  count: null,
  state,
  message,
  startedAt: state === 'pending' ? null : '2026-06-01T12:00:00.000Z',
  finishedAt: state === 'done' ? '2026-06-01T12:00:09.000Z' : null,
});

/** Sets the server's reply to each poll. The last one repeats. */
function replies(...list: Reply[]): void {
  let at = 0;
  server.on('GET tenants/acme/operations/op-1', () => list[Math.min(at++, list.length - 1)] ?? {});
}

const running = {
  body: fakeOperation({
    steps: [step('machines', 'running', '1 of 3'), step('bootstrap', 'pending', 'later')],
  }),
};
const succeeded = {
  body: fakeOperation({
    state: 'Succeeded',
    finishedAt: '2026-06-01T12:00:09.000Z',
    steps: [step('machines', 'done'), step('bootstrap', 'done')],
  }),
};

beforeEach(async () => {
  server = await FakeApiServer.start();
  terminal = new FakeTerminal();
  terminal.env = {
    ...terminal.env,
    QUORATE_ENDPOINT: server.url,
    QUORATE_TOKEN: 't',
    QUORATE_TENANT: 'acme',
  };
});

afterEach(async () => {
  terminal.remove();
  await server.stop();
});

test('without a terminal, each change is one line on stderr and the result is on stdout', async () => {
  replies(running, running, running, succeeded);
  expect(await terminal.run('operation', 'watch', 'op-1')).toBe(0);
  expect(terminal.stderr).toBe(
    'create shop: Running (operation op-1)\n' +
      '  machines: running (1 of 3)\n' +
      '  machines: done 9s\n' +
      '  bootstrap: running\n' +
      '  bootstrap: done 9s\n',
  );
  expect(terminal.stdout).toBe('create shop: Succeeded (operation op-1)\n');
});

test.each([false, true])(
  'the whole result of a success is printed once (terminal: %s)',
  async (stderrIsTty) => {
    const message = `the control plane is ready; locked machines were left out: ${'shop-worker-1, '.repeat(9)}last`;
    replies(running, { body: { ...succeeded.body, message } });
    Object.assign(terminal, { stderrIsTty });
    expect(await terminal.run('operation', 'watch', 'op-1')).toBe(0);
    expect(terminal.stderr.match(/the control plane is ready.*/g)).toEqual([message]);
  },
);

test('redraws progress on a terminal, without color under NO_COLOR', async () => {
  replies(running, succeeded);
  Object.assign(terminal, { stderrIsTty: true });
  terminal.env['NO_COLOR'] = '1';
  expect(await terminal.run('operation', 'watch', 'op-1')).toBe(0);
  expect(terminal.stderr).toBe(
    'create shop: Running (operation op-1)\n  ● machines     0s  1 of 3\n  ○ bootstrap        later\n' +
      '\u001b[3A\u001b[Jcreate shop: Succeeded (operation op-1)\n  ✓ machines     9s\n  ✓ bootstrap    9s\n',
  );
});

test.each([
  { name: 'when stdout is a terminal', stdoutIsTty: true, stdout: '' },
  { name: 'when stdout is a pipe', stdoutIsTty: false, stdout: 'create shop: Succeeded (operation op-1)\n' },
])('the result is printed once $name', async ({ stdoutIsTty, stdout }) => {
  server.on('GET tenants/acme/clusters/shop', { body: {} });
  server.on('DELETE tenants/acme/clusters/shop', running);
  Object.assign(terminal, { stderrIsTty: true, stdoutIsTty });
  for (const args of [
    ['operation', 'watch', 'op-1'],
    ['cluster', 'delete', 'shop', '--yes', '--wait'],
  ]) {
    replies(running, succeeded);
    expect(await terminal.run(...args)).toBe(0);
    expect(terminal.stderr.match(/Succeeded/g)).toHaveLength(1);
    expect(terminal.stdout).toBe(stdout);
  }
});

test('prints requested data on a terminal too', async () => {
  replies(running, succeeded);
  Object.assign(terminal, { stderrIsTty: true, stdoutIsTty: true });
  expect(await terminal.run('operation', 'watch', 'op-1', '-o', 'json')).toBe(0);
  expect(JSON.parse(terminal.stdout)).toMatchObject({ state: 'Succeeded' });
});

test('a server restart is retried and reported once', async () => {
  const unavailable = { status: 503, body: problem(503, 'UNAVAILABLE', 'The service is not available') };
  replies(running, { hangUp: true }, { hangUp: true }, unavailable, succeeded);
  expect(await terminal.run('operation', 'watch', 'op-1')).toBe(0);
  expect(terminal.stderr.match(/cannot be reached; retrying/g)).toHaveLength(1);
});

test('a failed operation exits with 8 and prints its error and a next step', async () => {
  replies(running, {
    body: fakeOperation({ state: 'Failed', error: { code: 'NO_CAPACITY', message: 'the provider is full' } }),
  });
  expect(await terminal.run('operation', 'watch', 'op-1')).toBe(8);
  expect(terminal.stderr).toContain(
    'Error: create shop failed [NO_CAPACITY]\n  the provider is full\nNext: quorate cluster explain shop\n',
  );
});

test('a superseded operation exits with 8', async () => {
  replies({ body: fakeOperation({ state: 'Superseded' }) });
  expect(await terminal.run('operation', 'watch', 'op-1')).toBe(8);
});

test('a timeout exits with 7 and prints how to resume watching', async () => {
  replies(running);
  expect(await terminal.run('operation', 'watch', 'op-1', '--timeout', '10s')).toBe(7);
  expect(terminal.stderr).toContain(
    'did not finish within 10s\n  it is still running\nNext: quorate operation watch op-1\n',
  );
});

test('Ctrl-C detaches with 130 and cancels nothing', async () => {
  let looks = 0;
  server.on('GET tenants/acme/operations/op-1', () => {
    looks += 1;
    if (looks === 3) {
      terminal.pressCtrlC();
    }
    return running;
  });
  expect(await terminal.run('operation', 'watch', 'op-1')).toBe(130);
  expect(terminal.stderr).toContain('Next: quorate operation watch op-1\n');
  expect(server.asked.every((asked) => asked.method === 'GET')).toBe(true);
});

test('a missing operation exits with 4', async () => {
  replies(running, { status: 404, body: problem(404, 'OPERATION_NOT_FOUND', 'There is no such operation') });
  expect(await terminal.run('operation', 'watch', 'op-1')).toBe(4);
});

test('control characters from the server do not reach the terminal', async () => {
  replies({ body: fakeOperation({ state: 'Succeeded', steps: [step('evil', 'running', '\u001b[2Jgone')] }) });
  await terminal.run('operation', 'watch', 'op-1');
  expect(terminal.stderr).not.toContain('\u001b');
});

test('without a terminal, a step prints its start, each new count and its end, but no other change', async () => {
  const counted = (state: string, done: number, message: string): Reply => ({
    body: fakeOperation({
      state: state === 'done' ? 'Succeeded' : 'Running',
      steps: [{ ...step('talos', state, message), count: { done, total: 2 } }],
    }),
  });
  replies(
    counted('running', 0, 'a'),
    counted('running', 0, 'b'),
    counted('running', 1, 'c'),
    counted('done', 2, ''),
  );
  await terminal.run('operation', 'watch', 'op-1');
  expect(terminal.stderr.match(/talos.*/g)).toEqual([
    'talos: running (a)',
    'talos: 1/2 (c)',
    'talos: done 9s',
  ]);
});

test('without a terminal, a step that a pause holds prints the reason once', async () => {
  const steps = [step('machines', 'done'), step('talos', 'pending', 'paused by ada')];
  const paused = { body: fakeOperation({ state: 'Running', message: 'the control plane is ready', steps }) };
  replies(paused, paused, succeeded);
  await terminal.run('operation', 'watch', 'op-1');
  expect(terminal.stderr).toContain('  machines: done 9s\n  paused by ada\n  bootstrap');
});

describe('an unchanged upgrade with --wait after a failed one', () => {
  const halt = {
    code: 'ROLLED_BACK',
    message: 'rolled back',
    action: '',
    command: 'quorate cluster rollout retry shop',
  };

  test.each([
    ["the tenant's halt", 8, { halts: [{ ...halt, requester: 'tenant' }] }],
    ["the platform's halt", 0, { halts: [{ ...halt, requester: 'platform' }] }],
  ])('with %s exits with %i', async (_title, exitCode, more) => {
    const failed = fakeOperation({ state: 'Failed', error: halt });
    const conditions = [
      { type: 'Ready', status: 'True' },
      { type: 'TalosUpToDate', reason: 'RolledBack', message: halt.message },
    ];
    server.on('GET tenants/acme/clusters/shop', { body: { name: 'shop', state: 'Ready', conditions } });
    server.on('POST tenants/acme/clusters/shop/upgrade:plan', { body: { warnings: [], effects: [] } });
    server.on('POST tenants/acme/clusters/shop/upgrade:start', {
      body: { ...failed, unchanged: true, warnings: [], ...more },
    });
    expect(await terminal.run('cluster', 'upgrade', 'shop', '--talos', '1.13.9', '--wait')).toBe(exitCode);
  });
});
