/** The CLI against the real API: what its errors and hints name, and how it meets conflicts and a busy proxy. */
import { behindBusyProxy } from '../fakes/busy-proxy';
import { FakeTerminal } from '../fakes/terminal';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

let api: TestApi;
let token: string;
let url: string;
const post = (path: string, body: object): Promise<Answered> =>
  api.send('POST', `tenants/acme/${path}`, { token, body });

/** Returns `exit N`, and then the output. */
async function quorate(line: string, { endpoint = url, isTty = false } = {}): Promise<string> {
  const terminal = Object.assign(new FakeTerminal(), { stdinIsTty: isTty, stderrIsTty: isTty });
  terminal.env = {
    ...terminal.env,
    QUORATE_ENDPOINT: endpoint,
    QUORATE_TOKEN: token,
    QUORATE_TENANT: 'acme',
  };
  writeFileSync(join(terminal.cwd, 'web.yaml'), managedTemplate('web'));
  const code = await terminal.run(...line.split(' ')).finally(() => terminal.remove());
  return `exit ${code}\n${terminal.stdout}${terminal.stderr}`;
}

beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'admin');
  await api.app.listen(0, '127.0.0.1');
  url = await api.app.getUrl();
  await post('providers', { name: 'metal' });
  await post('machine-classes', {
    name: 'big',
    provider: 'metal',
    cpus: 1,
    memoryBytes: 2 ** 31,
    diskBytes: 2 ** 34,
  });
  await post('clusters', { name: 'shop', talosVersion: '1.13.9', kubernetesVersion: '1.34.3', workers: 1 });
});
afterAll(() => api.close());

test.each([
  ['clusters', { name: 'new', size: 'huge' }, 'size'],
  ['clusters?dryRun=true', { name: 'new', kubernetesVersion: '1.20.0' }, 'kubernetesVersion'],
  ['clusters/shop/upgrade:start', { talosVersion: 'latest' }, 'talosVersion'],
  ['clusters/shop/upgrade:plan', { talosVersion: '1.13.8' }, 'talosVersion'],
  ['clusters/shop:scale', { size: 'huge' }, 'size'],
  ['clusters/shop:add-pool', { name: 'gpu', machineClass: 'none', size: 1 }, 'machineClass'],
])('POST %s with %j names the field %s, and no file or line', async (path, request, field) => {
  const { body, text } = await post(path, request);
  expect(body.errors ?? body.violations).toContainEqual(expect.objectContaining({ field }));
  expect(text).not.toMatch(/"(file|line|column)"/);
});

test.each([
  ['create new --size huge', '--size: '],
  ['create new --talos v1.2.3', '--talos: '],
  ['create new --talos v1.14 --kubernetes v1.31.1', 'Choose a version from 1.33 to 1.37'],
  ['create new --workers 1 --class none', '--class: '],
  ['create new --workers 5000', '--workers: '],
  ['upgrade shop --kubernetes v1.36.3', '--kubernetes: '],
  ['upgrade shop --talos v1.13.8 --dry-run', '--talos: '],
  ['resize shop huge', 'the size: '],
  ['pool add shop gpu --class none', '--class: '],
  ['pool autoscale shop workers --min 5 --max 2', '--max: '],
  ['pool set shop workers --taint a=b:Never', '--taint a: '],
  ['pool set shop workers --label kubernetes.io/hostname=a', '--label kubernetes.io/hostname: '],
  ['pool set shop workers --label node=a,node.kubernetes.io/role=b', '--label node.kubernetes.io/role: '],
  ['pool set shop workers --max-unhealthy many', '--max-unhealthy: '],
  ['set backups shop --interval 1s', '--interval: '],
  ['set authorized-networks shop nowhere', 'the networks: '],
  ['window set shop --start 02:00 --time-zone Mars', '--time-zone: '],
])('cluster %s says %j, and cites no template', async (line, text) => {
  const output = await quorate(`cluster ${line}`);
  expect(output).toContain(text);
  expect(output).not.toMatch(/template|:\d+:\d+|Cluster\.|Workers\[/);
});

test('a refused dry run has a full stop between the reason and the remedy', async () => {
  await post('clusters', { name: 'bare', talosVersion: '1.13.9' });
  await quorate('cluster set backups bare --interval off');
  expect(await quorate('cluster upgrade bare --talos v1.13.11 --dry-run')).toMatch(/backup\. [A-Z]/);
});

test.each([
  ['half --talos v1.13 --kubernetes v1.34.3', 'Kubernetes'],
  ['both --talos v1.13 --kubernetes v1.34', undefined],
  ['neither --talos v1.14.9 --kubernetes v1.34.3', 'Talos or Kubernetes'],
  ['plain', undefined],
  ['other --talos v1.14.9', 'Talos'],
])('cluster create %s says that it gets no patch releases of %s', async (line, pinned) => {
  const output = await quorate(`cluster create ${line}`);
  expect(output).toMatch(/^exit 0/);
  expect(/no patch release of (.*) by itself/.exec(output)?.[1]).toBe(pinned);
});

test.each([
  ['a pipeline', false],
  ['a terminal', true],
])('three pools that %s adds at once are all added', async (_, isTty) => {
  const names = ['a', 'b', 'c'].map((name) => `${name}-${isTty}`);
  const outputs = await Promise.all(
    names.map((name) => quorate(`cluster pool add shop ${name} --class big --workers 0`, { isTty })),
  );
  expect(outputs).toEqual(names.map(() => expect.stringMatching(/^exit 0/)));
  expect((await api.sql.query('SELECT FROM machine_sets WHERE name = ANY($1)', [names])).rowCount).toBe(3);
});

test('three requests that add a pool at once all succeed', async () => {
  const answers = await Promise.all(
    ['x', 'y', 'z'].map((name) => post('clusters/shop:add-pool', { name, machineClass: 'big', size: 0 })),
  );
  expect(answers.map(({ status }) => status)).toEqual([202, 202, 202]);
});

test("a sync succeeds after a proxy's 502", async () => {
  await behindBusyProxy(url, { status: 502, path: '/templates:' }, async (endpoint) => {
    expect(await quorate('template sync -f web.yaml', { endpoint })).toMatch(/^exit 0/);
  });
});
