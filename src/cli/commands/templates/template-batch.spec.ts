import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { problem, type FakeApiServer } from '../../../../test/fakes/api-server';
import { PREVIEW, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

interface Sent {
  readonly template: string;
  readonly files: Readonly<Record<string, string>>;
}
type Answer = { status?: number; body: unknown };

const nameIn = (body: unknown): string => /name: (\S+)/.exec((body as Sent).template)?.[1] ?? '';
const operationOf = (cluster: string, state: string): object => ({
  id: `op-${cluster}`,
  kind: 'sync',
  cluster,
  state,
  steps: [],
  message: '',
  error: null,
  createdAt: '2026-06-01T11:00:00.000Z',
  warnings: [],
  halts: [],
  unchanged: false,
});

function write(file: string, text: string): void {
  const where = path.join(terminal.cwd, file);
  mkdirSync(path.dirname(where), { recursive: true });
  writeFileSync(where, text);
}

/** `previews` and `syncs` have the clusters whose answer is not the usual one. */
function serve(previews: Record<string, Answer> = {}, syncs: Record<string, Answer> = {}): void {
  const preview = (body: unknown): Answer =>
    previews[nameIn(body)] ?? { body: { ...PREVIEW, cluster: nameIn(body) } };
  server.on('POST tenants/acme/templates:preview', ({ body }) => preview(body));
  server.on('POST tenants/acme/templates:validate', ({ body }) => preview(body));
  server.on('POST tenants/acme/templates:sync', ({ path: url, body }) =>
    url.includes('dryRun')
      ? preview(body)
      : (syncs[nameIn(body)] ?? { status: 202, body: operationOf(nameIn(body), 'Succeeded') }),
  );
}

const synced = (): string[] =>
  server.asked.filter(({ path: url }) => /:sync(?!.*dryRun)/.test(url)).map(({ body }) => nameIn(body));
const results = (): string[] =>
  JSON.parse(terminal.stdout).items.map(
    ({ cluster, result }: Record<string, string>) => `${cluster} ${result}`,
  );
const INVALID = { status: 422, body: problem(422, 'TEMPLATE_INVALID', 'The template is not valid') };

beforeEach(() => {
  write('clusters/dev.yaml', 'kind: Cluster\nname: dev\npatches:\n  - file: common.yaml\n');
  write(
    'clusters/prod/cluster.yml',
    '\uFEFFkind: Cluster\r\nname: prod\r\npatches:\r\n  - file: ../../base/a.yaml\r\n',
  );
  write('clusters/common.yaml', 'machine: {}\n');
  write('clusters/.hidden/old.yaml', 'kind: Cluster\nname: dev\n');
  write('base/a.yaml', 'cluster: {}\n');
});

test('a directory stands for its templates, which include files in it and beside it', async () => {
  write('clusters/database.yaml', 'apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\n');
  serve();
  expect(await terminal.run('template', 'validate', '-f', 'clusters', '-f', './clusters/dev.yaml')).toBe(0);
  expect(server.asked.map(({ body }) => (body as Sent).files)).toEqual([
    { 'common.yaml': 'machine: {}\n' },
    { '../../base/a.yaml': 'cluster: {}\n' },
  ]);
  expect(terminal.stdout).toMatch(
    /dev +valid +clusters\/dev.yaml\nprod +valid +clusters\/prod\/cluster.yml\n$/,
  );
  expect(terminal.stderr).toBe(
    'Skipped clusters/database.yaml: it is no template, and no template includes it\n',
  );
});

test.each(['kind: Clutser\nname: typo\n', 'Kind: Cluster\nname: typo\n', 'kind: Cluster\nname: [broken\n'])(
  'the file %j is not skipped as a shared file',
  async (text) => {
    write('clusters/staging.yaml', text);
    expect(await terminal.run('template', 'validate', '--offline', '-f', 'clusters', '-o', 'json')).toBe(1);
    expect(JSON.parse(terminal.stdout).items[2]).toMatchObject({
      file: 'clusters/staging.yaml',
      result: 'failed',
    });
  },
);

test('two files for one cluster, a directory without templates and a link to outside send nothing', async () => {
  write('copy.yaml', 'kind: Cluster\nname: prod\n');
  expect(await terminal.run('template', 'sync', '-f', 'clusters', '-f', 'copy.yaml')).toBe(1);
  expect(terminal.stderr).toContain('prod: clusters/prod/cluster.yml, copy.yaml');
  expect(await terminal.run('template', 'sync', '-f', 'base')).toBe(2);
  symlinkSync(__filename, path.join(terminal.cwd, 'clusters/link.yaml'));
  expect(await terminal.run('template', 'sync', '-f', 'clusters')).toBe(2);
  expect(server.asked).toEqual([]);
});

test('an empty value does not stand for the working directory', async () => {
  expect(await terminal.run('template', 'sync', '-f', '')).toBe(2);
  expect(await terminal.run('template', 'sync', '-f', 'clusters', '-f', '')).toBe(2);
  expect(server.asked).toEqual([]);
});

test('a link to a directory is not followed, and the command says so', async () => {
  write('teams/blog.yaml', 'kind: Cluster\nname: blog\n');
  symlinkSync('../teams', path.join(terminal.cwd, 'clusters/teams'));
  serve();
  expect(await terminal.run('template', 'sync', '-f', 'clusters')).toBe(0);
  expect(synced()).toEqual(['dev', 'prod']);
  expect(terminal.stderr).toContain('Skipped clusters/teams: it is a link to a directory');
});

test('diff reports every cluster; a failure decides the exit code before a difference', async () => {
  serve({ dev: { body: { ...PREVIEW, action: 'none' } } });
  const diff = (): Promise<number> =>
    terminal.run('template', 'diff', '-f', 'clusters', '--exit-code', '-o', 'json');
  expect([await diff(), results()]).toEqual([20, ['dev unchanged', 'prod update']]);
  serve({ dev: INVALID });
  expect([await diff(), results()]).toEqual([1, ['dev failed', 'prod update']]);
  expect(JSON.parse(terminal.stdout).items).toMatchObject([
    { exitCode: 1, error: { code: 'TEMPLATE_INVALID' } },
    { exitCode: 20, output: { action: 'update' } },
  ]);
});

test.each([
  ['is invalid', INVALID, 1],
  ['needs consent', { body: { ...PREVIEW, effects: [{ kind: 'destroy', what: 'w1' }] } }, 5],
])('no cluster is synced if the last file %s', async (_, prod, exitCode) => {
  serve({ prod });
  expect(await terminal.run('template', 'sync', '-f', 'clusters', '-o', 'json')).toBe(exitCode);
  expect([results(), synced()]).toEqual([['dev skipped', 'prod failed'], []]);
});

test('a sync that fails after the checks does not stop the next, and fails the command', async () => {
  serve({}, { dev: { status: 429, body: problem(429, 'QUOTA_EXCEEDED', 'No room') } });
  expect(await terminal.run('template', 'sync', '-f', 'clusters', '--wait', '-o', 'json')).toBe(6);
  expect(results()).toEqual(['dev failed', 'prod succeeded']);
});

test('the rate limit only slows a directory down', async () => {
  let isLimited = false;
  server.on('POST tenants/acme/templates:validate', () =>
    (isLimited = !isLimited)
      ? { status: 429, body: problem(429, 'RATE_LIMITED', 'Slow down') }
      : { body: PREVIEW },
  );
  expect(await terminal.run('template', 'validate', '-f', 'clusters')).toBe(0);
});
