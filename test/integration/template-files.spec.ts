/** Templates as people have them on disk, through the CLI and the API. */
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import {
  TEMPLATE_LIMITS,
  ThreadedTemplateRunner,
} from '../../src/infrastructure/templates/threaded-template-runner';
import { FakeTerminal } from '../fakes/terminal';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';
import { largeManifest, largeTemplate } from '../support/large-template.cjs';

const terminal = new FakeTerminal();
const PATCH = 'machine: {nodeLabels: {a: b}}\n';
let api: TestApi;
let token: string;

beforeAll(async () => {
  api = await createTestApi({ PROVIDER_ALIASES: 'SideroLabs=default' });
  token = await api.token('acme', 'admin');
  await api.app.listen(0, '127.0.0.1');
  Object.assign(terminal.env, {
    QUORATE_ENDPOINT: await api.app.getUrl(),
    QUORATE_TOKEN: token,
    QUORATE_TENANT: 'acme',
  });
  cpSync(path.join(__dirname, '../fixtures/templates'), terminal.cwd, { recursive: true });
});
afterAll(async () => {
  terminal.remove();
  await api.close();
});

function write(files: Record<string, string | Buffer>): void {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(terminal.cwd, name)), { recursive: true });
    writeFileSync(path.join(terminal.cwd, name), content);
  }
}

/** `valid`, or the error output. */
const validate = async (file: string): Promise<string> =>
  (await terminal.run('template', 'validate', '-f', file)) === 0 ? 'valid' : terminal.stderr;
const naming = (file: string): string => `${managedTemplate('files')}patches: [{file: ${file}}]\n`;
const VALID = /^valid$/;

test.each([
  ['hostname-auto-stable', VALID],
  ['hostdns-off', VALID],
  ['utf16', VALID],
  ['hostname-shared', 'several machines the name "brain"'],
  ['image-version-skew', 'selects Kubernetes 1.35.2'],
  ['podsecurity-duplicate', 'lists "kube-system" twice'],
  ['file-outside-var', 'creates /etc/greeting outside /var'],
  ['subnets-overlap', 'overlap its service subnets'],
  ['subnet-not-cidr', 'must be a CIDR'],
  ['kubespan-without-discovery', 'requires cluster discovery'],
  ['args-list-on-1.12', 'a list only from Talos 1.13'],
  ['volume-min-above-max', 'minSize greater than'],
  ['ports-overlap', 'overlapping ports'],
  ['latin1-value', 'latin1-value.yaml:19: line 19 is not valid UTF-8'],
  ['steps/nbsp', 'a non-breaking space (U+00A0)'],
])('validating %s reports %s', async (name, expected) => {
  expect(await validate(`${name}.yaml`)).toMatch(expected);
});

test.each([
  [Buffer.from(`\ufeff${PATCH}`, 'utf16le').swap16(), VALID],
  [Buffer.from(PATCH, 'utf16le'), 'p.yaml:1: line 1 has a NUL, as UTF-16 without a byte order mark does'],
  [Buffer.from(`${PATCH}# é`, 'latin1'), 'p.yaml:2'],
  [PATCH.replace('b}', 'b\u200b}'), 'a zero-width space'],
  [`debug: true\n\ufeff${PATCH}`, 'a byte order mark'],
])('a patch file is decoded or refused with its encoding problem (case %#)', async (content, expected) => {
  write({ 't.yaml': naming('p.yaml'), 'p.yaml': content });
  expect(await validate('t.yaml')).toMatch(expected);
});

describe('a template as editors and systems save it', () => {
  const TEXT = `${managedTemplate('saved')}patches:
  - name: site
    inline:
      machine:
        nodeAnnotations:
          site: Zürich
`;
  const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
  async function render(content: string | Buffer): Promise<string> {
    write({ 'Vorlagen (Kopie) 触/t.YAML': content });
    const exitCode = await terminal.run('template', 'render', '-f', 'Vorlagen (Kopie) 触/t.YAML');
    return exitCode === 0 ? terminal.stdout : terminal.stderr;
  }
  let original: string;
  beforeAll(async () => {
    original = await render(TEXT);
    expect(original).toContain('Zürich');
  });

  test.each([
    ['a UTF-8 byte order mark', `\ufeff${TEXT}`],
    ['UTF-16LE and Windows line ends', utf16(`\ufeff${TEXT.replaceAll('\n', '\r\n')}`)],
    ['UTF-16BE', utf16(`\ufeff${TEXT}`).swap16()],
    ['old Mac line ends', TEXT.replaceAll('\n', '\r')],
    ['mixed line ends', TEXT.replace('\n', '\r\n')],
    ['no final line end', TEXT.trimEnd()],
    ['blank lines at the end', `${TEXT}\n\n`],
    ['a line of spaces', TEXT.replace('\n', '\n   \n')],
    ['trailing spaces', TEXT.replaceAll('\n', '  \n')],
    ['a comment after a value', TEXT.replace('\n', ' # ours\n')],
    ['True for true', TEXT.replace('true', 'True')],
  ])('with %s gives the same result', async (_, content) => {
    expect(await render(content)).toBe(original);
  });

  test.each([
    ['Windows-1252', Buffer.from(TEXT, 'latin1'), `line ${TEXT.split('\n').length - 1} is not valid UTF-8`],
    ['UTF-16 that is cut off', utf16(`\ufeff${TEXT}`).subarray(0, 41), 'line 2 is not valid UTF-16LE'],
    ['UTF-16BE without a mark', utf16(TEXT).swap16(), 'line 1 is not valid UTF-8'],
    ['a code fence', `\`\`\`yaml\n${TEXT}\`\`\`\n`, 'a Markdown code fence'],
    ['a kind in lower case', TEXT.replace('Cluster', 'cluster'), 'Did you mean Cluster?'],
    ['a kind in full-width letters', TEXT.replace('Cluster', 'Ｃｌｕｓｔｅｒ'), 'Did you mean Cluster?'],
    ['a no-break space after a key', TEXT.replace(': ', ':\u00a0'), 'a non-breaking space'],
    ['a tab as indentation', TEXT.replace('  - name', '\t- name'), 'does not allow tabs'],
    ['a name with accents', TEXT.replace('saved', 'sävéd'), 'Invalid name "sävéd"'],
    ['no content', '', 'is empty'],
  ])('with %s is refused with the cause', async (_, content, cause) => {
    expect(await render(content)).toContain(cause);
  });
});

describe('paths', () => {
  beforeAll(() => {
    write(
      Object.fromEntries(
        ['repo/.git/config', 'repo/top', 'repo/both', 'repo/prod/both', 'repo/prod/near', 'secret'].map(
          (name) => [name, PATCH],
        ),
      ),
    );
    symlinkSync('../../secret', path.join(terminal.cwd, 'repo/prod/link'));
  });

  test.each([
    ['near', VALID],
    ['top', VALID],
    ['../top', VALID],
    ['prod/both', VALID],
    ['both', 'is ambiguous'],
    ['../../secret', 'outside'],
    ['../secret', 'not found'],
    ['secret', 'not found'],
    ['link', 'not found'],
    ['.git/config', 'not found'],
  ])('the reference %s reports %s', async (file, expected) => {
    write({ 'repo/prod/t.yaml': naming(file) });
    expect(await validate('repo/prod/t.yaml')).toMatch(expected);
  });
});

test('a provider alias resolves to the same provider', async () => {
  const sync = (provider: string) =>
    api.send('POST', 'tenants/acme/templates:sync', {
      token,
      body: { template: managedTemplate('aliased').replace('default', provider) },
    });
  expect((await sync('SideroLabs')).status).toBe(202);
  expect((await sync('default')).body).toMatchObject({ unchanged: true });
});

test('a reserved field points to convert, whose output is valid', async () => {
  write({ 't.yaml': naming('p.yaml'), 'p.yaml': `${PATCH}cluster: {etcd: {extraArgs: {a: b}}}` });
  expect(await validate('t.yaml')).toContain('quorate template convert --managed');
  expect(await terminal.run('template', 'convert', '--managed', '-f', 't.yaml')).toBe(0);
  expect(terminal.stderr).toContain('Dropped ControlPlane.patches[0]: cluster.etcd: the platform runs etcd');
  write({ 't.yaml': terminal.stdout });
  expect(await validate('t.yaml')).toBe('valid');
});

test('a missing machine class does not hide the errors in patches', async () => {
  write({
    't.yaml': `${managedTemplate('classy')}---\nkind: Workers\nname: more\nmachineClass: {name: absent, size: 1}\npatches: [{file: p.yaml}]`,
    'p.yaml': 'machine: {files: [{op: create, path: /etc/a, content: b}]}',
  });
  expect(await validate('t.yaml')).toMatch(/Machine class "absent" not found.*outside \/var/s);
});

test.each([
  ['a Markdown fence', `\`\`\`yaml\n${managedTemplate('a')}\`\`\`\n`, 'Markdown code fence'],
  ['full-width letters', managedTemplate('a').replace('Cluster', 'Ｃｌｕｓｔｅｒ'), 'Did you mean Cluster?'],
  ['a misplaced size', `${managedTemplate('a')}size: 3\n`, 'inside machineClass'],
])('the error explains %s', async (_, text, expected) => {
  write({ 't.yaml': text });
  expect(await validate('t.yaml')).toContain(expected);
});

describe('sizes', () => {
  test.each([
    [3000, VALID],
    [5000, /about 5\.\d MiB; a new machine accepts at most 4 MiB/],
    [17_000, /large.yaml is 1\d\.\d MiB; the limit is 16 MiB/],
  ])('a patch of %i kB is checked against the size limits', async (kilobytes, expected) => {
    const { template, files } = largeTemplate({ name: 'sized', kilobytes, machines: 1 });
    write({ ...files, 't.yaml': template });
    expect(await validate('t.yaml')).toMatch(expected);
  });

  test('a manifest of 16 MB is read to its last line', async () => {
    const manifest = `${largeManifest(16_000)}---\nkind: Nameless`;
    write({
      'm.yaml': manifest,
      't.yaml': managedTemplate('sized').replace(
        'kubernetes:',
        'kubernetes:\n  manifests: [{file: m.yaml, mode: full}]',
      ),
    });
    expect(await validate('t.yaml')).toContain(`line ${manifest.split('\n').length}: A manifest is`);
  });

  test('1,000 machines with patches sync, and a large shared change is shown once per role', async () => {
    const options = { name: 'thousand', kilobytes: 200, machines: 1000 };
    const synced = await api.send('POST', 'tenants/acme/templates:sync', {
      token,
      body: largeTemplate(options),
    });
    expect(synced.body).toMatchObject({ kind: 'create' });
    const preview = await api.send('POST', 'tenants/acme/templates:preview', {
      token,
      body: largeTemplate({ ...options, word: 'other' }),
    });
    const diffs = (preview.body.groups as { diff: string }[]).map(({ diff }) => diff);
    expect(diffs[0]).toContain('other words');
    expect(diffs.filter((diff) => diff.includes('the same change as for'))).toHaveLength(1000);
  });

  test('a large body gets 401 without a token, and 413 if it is not mostly text', async () => {
    const body = { template: Array(1_100_000).fill(1) };
    expect((await api.send('POST', 'tenants/acme/templates:validate', { body })).status).toBe(401);
    expect((await api.send('POST', 'tenants/acme/templates:validate', { token, body })).status).toBe(413);
  });

  test('a task that runs too long is stopped, and frees its thread', async () => {
    const limits = { ...TEMPLATE_LIMITS, threads: 1, timeoutMs: 1, heapMb: 256 };
    const runner = new ThreadedTemplateRunner(limits);
    const source = { ...largeTemplate({ name: 'a', kilobytes: 100, machines: 1 }), fileName: 'a' };
    await expect(runner.run('acme', 'compile', source)).rejects.toThrow('needs more than 0.001 seconds');
    limits.timeoutMs = 60_000;
    const results = await Promise.all(
      ['acme', 'globex'].map((tenant) => runner.run(tenant, 'compile', source)),
    );
    expect(results.map(({ spec }) => spec?.name)).toEqual(['a', 'a']);
    await runner.onModuleDestroy();
  });
});
