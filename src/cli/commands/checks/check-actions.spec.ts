import { FakeApiServer, problem, type Reply } from '../../../../test/fakes/api-server';
import { FakeTerminal } from '../../../../test/fakes/terminal';

const CHECKS = 'tenants/acme/clusters/shop/checks';
const ADVANCE = `POST ${CHECKS}/c1:advance`;
let server: FakeApiServer;
let terminal: FakeTerminal;

const report = (status: string, rest: object = {}): Reply => ({
  body: { id: 'c1', status, message: `It is ${status}.`, workers: ['a'], checks: [], ...rest },
});
const deletions = (): number => server.asked.filter(({ method }) => method === 'DELETE').length;

beforeEach(async () => {
  server = await FakeApiServer.start();
  server.on(`POST ${CHECKS}`, report('running')).on(`DELETE ${CHECKS}/c1`, { status: 204 });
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

test('a check that passes after an outage prints JSON, cleans up and exits with 0', async () => {
  const replies = [{ status: 503, body: problem(503, 'UNAVAILABLE', 'Unavailable') }, report('running')];
  server.on(ADVANCE, () => replies.shift() ?? report('passed'));
  expect(await terminal.run('cluster', 'check', 'shop', '-o', 'json', '--timeout', '30m')).toBe(0);
  expect(JSON.parse(terminal.stdout)).toMatchObject({ status: 'passed' });
  expect([server.asked[0]?.body, deletions()]).toEqual([{ timeoutSeconds: 1800 }, 1]);
});

test('a failed check prints its cause as plain text, cleans up and exits with 1', async () => {
  const checks = [{ name: 'dns', status: 'failed', message: 'No\u001b[2J\nanswer.', cause: 'CoreDNS.' }];
  server.on(ADVANCE, report('failed', { checks }));
  expect([await terminal.run('cluster', 'check', 'shop'), deletions()]).toEqual([1, 1]);
  expect(terminal.stdout).toMatch(/^dns +failed +No \[2J answer\.\n +Likely cause: CoreDNS\.\n/);
});

test('a check that passes with a warning prints it and exits with 0', async () => {
  server.on(ADVANCE, report('passed', { warnings: ['worker-1 depends\non Quorate'] }));
  expect(await terminal.run('cluster', 'check', 'shop')).toBe(0);
  expect(terminal.stdout).toContain('It is passed.\nWarning: worker-1 depends on Quorate\n');
});

test('a check that cannot run says why and exits with 1', async () => {
  server.on(`POST ${CHECKS}`, report('not-run', { cause: 'Simulated.' }));
  expect(await terminal.run('cluster', 'check', 'shop')).toBe(1);
  expect(terminal.stdout).toBe('It is not-run.\nLikely cause: Simulated.\n');
});

test('Ctrl-C cleans up and exits with 130', async () => {
  server.on(ADVANCE, () => {
    terminal.pressCtrlC();
    return report('running');
  });
  expect([await terminal.run('cluster', 'check', 'shop'), deletions()]).toEqual([130, 1]);
});

test('a check that never ends cleans up and exits with 7', async () => {
  server.on(ADVANCE, report('running'));
  expect([await terminal.run('cluster', 'check', 'shop', '--timeout', '30s'), deletions()]).toEqual([7, 1]);
});

test.each(['29s', '31m', 'soon'])('--timeout %s is a usage error', async (timeout) => {
  expect(await terminal.run('cluster', 'check', 'shop', '--timeout', timeout)).toBe(2);
});
