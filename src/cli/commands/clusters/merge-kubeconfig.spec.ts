import {
  existsSync,
  linkSync,
  lstatSync,
  rmSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { parse } from 'yaml';
import { FakeApiServer } from '../../../../test/fakes/api-server';
import { FakeTerminal } from '../../../../test/fakes/terminal';

const NAME = 'quorate-acme-shop';
const MINE = `# my clusters
apiVersion: v1
kind: Config
clusters:
- name: home # the attic
  cluster:
    server: https://home.test
users:
- name: me
  user:
    token: "0123"
contexts: null
preferences: {}
`;

let server: FakeApiServer;
let terminal: FakeTerminal;
let file: string;
beforeEach(async () => {
  server = await FakeApiServer.start();
  terminal = new FakeTerminal();
  file = `${terminal.cwd}/config`;
  Object.assign(terminal.env, {
    QUORATE_ENDPOINT: server.url,
    QUORATE_TOKEN: 'secret',
    QUORATE_TENANT: 'acme',
  });
  terminal.env['KUBECONFIG'] = `${terminal.cwd}/missing:${file}`;
  issue('me@shop', 'https://gateway.test');
});

function issue(user: string, address: string, trust: object = {}): void {
  const kubeconfig = JSON.stringify({
    clusters: [{ name: 'shop', cluster: { server: address, ...trust } }],
    users: [{ name: user, user: { 'client-key-data': 'a2V5' } }],
  });
  server.on('POST tenants/acme/clusters/shop/kubeconfig', { status: 201, body: { kubeconfig } });
}

afterEach(async () => {
  await server.stop();
  terminal.remove();
});

const merge = () => terminal.run('cluster', 'kubeconfig', 'shop', '--merge');
const read = () => readFileSync(file, 'utf8');

test.each([
  ['a clean file', MINE],
  ['a file with a byte order mark and CRLF', `\uFEFF${MINE.replaceAll('\n', '\r\n')}`],
])('%s gets one renewing context, however often it is merged, and keeps the rest', async (_, text) => {
  writeFileSync(file, text);
  expect([await merge(), await merge()]).toEqual([0, 0]);
  expect(parse(read())).toMatchObject({
    'current-context': NAME,
    clusters: [{ name: 'home' }, { name: NAME, cluster: { server: 'https://gateway.test' } }],
    users: [{ user: { token: '0123' } }, { name: NAME, user: { exec: { interactiveMode: 'Never' } } }],
    contexts: [{ name: NAME, context: { cluster: NAME, user: NAME } }],
  });
  expect(read()).toContain(text.slice(0, text.indexOf('users:')));
  expect(read()).not.toContain('a2V5');
});

test('a missing file is created for the user alone', async () => {
  expect(await merge()).toBe(0);
  expect([parse(read()).kind, statSync(file).mode & 0o777]).toEqual(['Config', 0o600]);
});

test('a second merge through a symbolic link keeps the link and the chosen namespace', async () => {
  writeFileSync(`${file}.real`, '');
  symlinkSync(`${file}.real`, file);
  await merge();
  writeFileSync(file, read().replace('namespace: default', 'namespace: shop'));
  await merge();
  expect([lstatSync(file).isSymbolicLink(), parse(read()).contexts[0].context.namespace]).toEqual([
    true,
    'shop',
  ]);
});

test.each([
  ['broken YAML', 'clusters: [\n', 'not valid YAML'],
  ['another kind of file', 'kind: Pod\n', 'not a kubeconfig'],
  [
    'a context of that name from elsewhere',
    MINE.replace('name: home', `name: ${NAME}`),
    'does not come from',
  ],
])('%s is refused and left as it is', async (_, text, why) => {
  writeFileSync(file, text);
  expect([await merge(), read()]).toEqual([5, text]);
  expect(terminal.stderr).toContain(why);
});

test("a second merge updates the server, and keeps the user's own fields and comments", async () => {
  await merge();
  const edited = read()
    .replace('server: https://gateway.test', '$& # ours\n    proxy-url: http://proxy.test')
    .replace('      env:\n', '$&      - name: HTTPS_PROXY\n        value: http://proxy.test\n');
  expect(edited).toContain('HTTPS_PROXY');
  writeFileSync(file, edited);
  issue('me@shop', 'https://new.test');
  await merge();
  expect(read()).toBe(edited.replace('gateway.test', 'new.test'));
  expect(terminal.stderr).toContain(`Updated the context ${NAME}`);
});

test('a merge of a revocable kubeconfig replaces the server name and the CA, and adds no entry', async () => {
  issue('me@shop', 'https://gateway.test', {
    'tls-server-name': 'a.test',
    'certificate-authority': 'ca.pem',
  });
  await merge();
  const trust = { 'tls-server-name': 'access-a.test', 'certificate-authority-data': 'Y2E=' };
  issue('me@shop/revocable', 'https://gateway.test', trust);
  await merge();
  expect(terminal.stderr).toContain(`Updated the context ${NAME}`);
  expect(parse(read())).toMatchObject({
    clusters: [{ cluster: { ...trust, 'certificate-authority': '' } }],
    users: [{ user: { exec: { args: expect.arrayContaining(['me@shop/revocable']) } } }],
    contexts: [{ name: NAME }],
  });
});

test('a merge for another user says whose context it replaces', async () => {
  await merge();
  issue('you@shop', 'https://gateway.test');
  await merge();
  expect(terminal.stderr).toMatch(/^Replaced the context \S+ of me@shop in \S+ with one for you@shop/);
});

test.each([0, 2, 4, '\t'])(
  'JSON with the indentation %j stays JSON with that indentation',
  async (indent) => {
    writeFileSync(file, JSON.stringify(parse(MINE), null, indent));
    expect(await merge()).toBe(0);
    const expected = JSON.stringify(JSON.parse(read()), null, indent);
    expect(indent === 0 ? read().replaceAll(/, (?=["{])/g, ',') : read()).toBe(expected);
  },
);

test('a context in the second file of KUBECONFIG is updated there', async () => {
  await merge();
  const first = `${terminal.cwd}/missing`;
  writeFileSync(first, MINE);
  issue('me@shop', 'https://new.test');
  await merge();
  expect(readFileSync(first, 'utf8')).toBe(`${MINE}current-context: ${NAME}\n`);
  expect(read()).toContain('https://new.test');
});

test('a link to a file that does not exist yet stays a link', async () => {
  symlinkSync('later/config', file);
  expect([await merge(), lstatSync(file).isSymbolicLink(), parse(read()).kind]).toEqual([0, true, 'Config']);
});

test.each([false, true])('a file keeps its mode, and its hard link if it has one (%p)', async (isLinked) => {
  const other = isLinked ? `${file}.other` : file;
  writeFileSync(file, MINE, { mode: 0o640 });
  if (isLinked) {
    linkSync(file, other);
  }
  await merge();
  expect([statSync(file).mode & 0o777, readFileSync(other, 'utf8')]).toEqual([
    0o640,
    expect.stringContaining(NAME),
  ]);
});

test("kubectl's lock is waited for, and reported if it stays", async () => {
  writeFileSync(`${file}.lock`, '');
  expect([await merge(), existsSync(file), existsSync(`${file}.lock`)]).toEqual([5, false, true]);
  expect(terminal.stderr).toMatch(/remove \S+config\.lock/);
  terminal.pause = async () => {
    writeFileSync(file, MINE);
    rmSync(`${file}.lock`);
  };
  expect([await merge(), parse(read()).clusters.length, existsSync(`${file}.lock`)]).toEqual([0, 2, false]);
});

test('an entry that the user shares through an anchor is not changed', async () => {
  await merge();
  const text = read()
    .replace('  cluster:\n', '  cluster: &ours\n')
    .replace('users:', '- {name: copy, cluster: *ours}\nusers:');
  writeFileSync(file, text);
  issue('me@shop', 'https://new.test');
  expect([await merge(), read()]).toEqual([5, text]);
  expect(terminal.stderr).toContain('YAML anchor');
});

test.each([
  ['UTF-16', `\uFEFF${MINE}`, 'utf16le', `current-context: ${NAME}\n`],
  ['a final separator', `${MINE}---\n`, 'utf8', `current-context: ${NAME}\n---\n`],
  ['a repeated key', `${MINE}preferences: {}\n`, 'utf8', `current-context: ${NAME}\n`],
] as const)('a file with %s is merged and keeps it', async (_, text, encoding, end) => {
  writeFileSync(file, text, encoding);
  expect(await merge()).toBe(0);
  const merged = readFileSync(file, encoding);
  expect([merged.slice(0, 20), merged.slice(-end.length)]).toEqual([text.slice(0, 20), end]);
});
