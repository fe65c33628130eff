/** Onboarding in one apply, and CI jobs that log in with one token. They need only the API. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FakeTerminal } from '../fakes/terminal';
import { WorkloadIssuer } from '../fakes/workload-issuer';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';
import { freePort } from '../support/free-port';
import { BUILD_MS } from './build-provider';
import { APPLY, DESTROY } from './fixture';
import { EXAMPLE_DIR, installProviders, Workspace } from './tofu';

const SUBJECT = 'project_path:acme/clusters:ref_type:branch:ref:main';

let api: TestApi;
let issuer: WorkloadIssuer;
let home: string;
let endpoint: string;
let operator: string;

jest.setTimeout(BUILD_MS);
beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'quorate-tofu-'));
  await installProviders(home);
  issuer = await WorkloadIssuer.start();
  const port = await freePort();
  endpoint = `http://127.0.0.1:${port}`;
  api = await createTestApi({ OIDC_ISSUERS: JSON.stringify([issuer.entry('ci', endpoint)]) });
  await api.app.listen(port, '127.0.0.1');
  operator = await api.token('platform', 'platform-admin');
});
afterAll(async () => {
  rmSync(home, { recursive: true, force: true });
  await Promise.all([api.close(), issuer.stop()]);
});

async function configured(text: string, env: NodeJS.ProcessEnv): Promise<Workspace> {
  const workspace = new Workspace(home, { QUORATE_ENDPOINT: `${endpoint}/`, ...env });
  const [requirements] = readFileSync(join(EXAMPLE_DIR, 'main.tf'), 'utf8').split('\n\n');
  workspace.write('main.tf', `${requirements}\n${text}`);
  await workspace.succeed('init');
  return workspace;
}
const get = (path: string, token = operator): Promise<Answered> => api.send('GET', path, { token });
const countLogins = async (): Promise<number> =>
  (await api.sql.query('SELECT FROM api_tokens WHERE subject IS NOT NULL')).rowCount ?? 0;

describe('onboarding', () => {
  let platform: Workspace;

  test('one apply creates a tenant with members, labels and size quotas, and another with its first token', async () => {
    platform = await configured(
      `resource "quorate_tenant" "shop" {
        name = "shop"
        labels = { team = "shop", old = "x" }
        size_quotas = { xs = 2, s = null, "*" = 0 }
        members = [
          { issuer = "ci", group = "${SUBJECT}", role = "admin" },
          { issuer = "ci", group = "pulls", role = "operator", clusters = ["pr-*"], ttl_seconds = 600, preview = true },
        ]
      }
      resource "quorate_tenant" "blog" { name = "blog" }
      resource "quorate_token" "first" {
        tenant = quorate_tenant.blog.name
        name = "first"
        role = "admin"
      }`,
      { QUORATE_TOKEN: operator },
    );
    await platform.succeed(APPLY);
    expect((await get('tenants/shop')).body).toMatchObject({ labels: { team: 'shop' }, hasAdmin: true });
    expect((await get('tenants/shop/quota')).body.sizeLimits).toEqual({ xs: 2, s: null, '*': 0 });
    const first = String(platform.attributes('quorate_token.first')?.['token']);
    expect((await get('whoami', first)).body).toMatchObject({ tenant: 'blog', role: 'admin' });
    await platform.expectNoChanges();
  });

  test('labels, size quotas and the first token change in place', async () => {
    platform.edit('main.tf', ', old = "x"', '');
    platform.edit('main.tf', 'xs = 2', 'xs = 3');
    platform.edit('main.tf', 'name = "first"', 'name = "first"\n ttl_seconds = 600');
    expect(await platform.succeed(APPLY)).toContain('0 added, 2 changed, 0 destroyed');
    expect((await get('tenants/shop')).body.labels).toEqual({ team: 'shop' });
    expect((await get('tenants/shop/quota')).body.sizeLimits.xs).toBe(3);
    expect(await platform.tofu('plan -replace=quorate_token.first')).toMatch(
      /^exit 1 .*names cannot be reused/,
    );
  });

  test('a change of the members fails the plan, and replaces nothing', async () => {
    platform.edit('main.tf', '"pulls"', '"others"');
    const output = await platform.tofu('plan');
    expect(output).toMatch(/^exit 1 .*Cannot change the members of tenant "shop"/);
    expect(output).not.toContain('must be replaced');
    platform.edit('main.tf', '"others"', '"pulls"');
  });

  test.each([
    ['gitlab', () => issuer.gitlabJob(SUBJECT, endpoint)],
    ['github', () => issuer.githubJob(SUBJECT)],
  ])(
    'a job on %s runs a plan beside a command, and then an apply, with one login',
    async (name, startJob) => {
      const env = { ...startJob(), QUORATE_TENANT: 'shop', XDG_CACHE_HOME: join(home, 'cache') };
      const job = await configured(
        `resource "quorate_member" "a" {\n issuer = "ci"\n group = "${name}"\n role = "viewer"\n preview = true\n}`,
        env,
      );
      const terminal = new FakeTerminal();
      Object.assign(terminal.env, env, { QUORATE_ENDPOINT: endpoint });
      terminal.now = Date.now;
      const before = await countLogins();
      // Each of the two is the first to log in once.
      await (name === 'gitlab' ? job.succeed('plan') : terminal.run('whoami'));
      const [, code] = await Promise.all([job.succeed('plan -out=plan'), terminal.run('cluster', 'list')]);
      await job.succeed('apply plan');
      await job.expectNoChanges();
      expect([code, await terminal.run('member', 'list', '-o', 'json')]).toEqual([0, 0]);
      expect(JSON.parse(terminal.stdout).items).toContainEqual(
        expect.objectContaining({ group: name, preview: true }),
      );
      expect(await countLogins()).toBe(before + 1);
      terminal.remove();
    },
  );

  test('a first token that has expired only gets a warning, and a destroy deletes both tenants', async () => {
    await api.sql.query(`UPDATE api_tokens SET expires_at = now() WHERE name = 'first'`);
    expect(await platform.expectNoChanges()).toContain('is no longer an admin of tenant blog');
    await platform.succeed(DESTROY);
    expect([(await get('tenants/shop')).body.state, (await get('tenants/blog')).body.state]).toEqual([
      'Deleted',
      'Deleted',
    ]);
  });
});

test("a destroy ends a first token that is its tenant's only admin", async () => {
  const platform = await configured(
    `resource "quorate_tenant" "news" { name = "news" }
    resource "quorate_token" "only" {
      tenant = quorate_tenant.news.name
      name = "only"
      role = "admin"
    }`,
    { QUORATE_TOKEN: operator },
  );
  await platform.succeed(APPLY);
  await platform.succeed(DESTROY);
  expect((await get('tenants/news')).body.state).toBe('Deleted');
});

test('a job on GitHub extends the login that the CLI created', async () => {
  const members = [{ issuer: 'ci', group: 'brief', role: 'viewer', ttlSeconds: 900 }];
  await api.send('POST', 'tenants', { token: operator, body: { name: 'docs', members } });
  const env = { ...issuer.githubJob('brief'), QUORATE_TENANT: 'docs', XDG_CACHE_HOME: join(home, 'cache') };
  const terminal = new FakeTerminal();
  Object.assign(terminal.env, env, { QUORATE_ENDPOINT: endpoint });
  terminal.now = Date.now;
  await terminal.run('whoami');
  terminal.remove();
  await api.sql.query(`UPDATE role_bindings SET expires_at = NULL WHERE "group" = 'brief'`);
  await (await configured('data "quorate_options" "all" {}', env)).succeed('plan');
  const { rows } = await api.sql.query(
    `SELECT expires_at - created_at > interval '50 minutes' AS extended FROM api_tokens WHERE subject = 'ci:brief'`,
  );
  expect(rows).toEqual([{ extended: true }]);
});

test('a pull request with a prefix plans a change of another cluster, which it neither applies nor forgets', async () => {
  const members = [
    { issuer: 'ci', group: SUBJECT, role: 'admin' },
    { issuer: 'ci', group: 'pulls', role: 'operator', clusters: ['pr-*'], preview: true },
  ];
  await api.send('POST', 'tenants', { token: operator, body: { name: 'wiki', members } });
  const jobOf = (subject: string): NodeJS.ProcessEnv => ({
    ...issuer.gitlabJob(subject, endpoint),
    QUORATE_TENANT: 'wiki',
  });
  const resource = 'resource "quorate_cluster" "prod" {\n template = file("prod.yaml")\n}';
  const workspace = await configured(resource, jobOf(SUBJECT));
  const template = managedTemplate('prod');
  const body = { token: issuer.token({ sub: SUBJECT, aud: endpoint }), tenant: 'wiki' };
  const { token } = (await api.send('POST', 'auth/job-login', { body })).body;
  await api.send('POST', 'tenants/wiki/templates:sync', { token, body: { template } });
  workspace.write('prod.yaml', template.replace('name: prod', 'name: prod\nlabels: {team: shop}'));
  await workspace.succeed('import quorate_cluster.prod prod');
  const pull = jobOf('pulls');
  expect(await workspace.succeed('plan', pull)).toMatch(/0 to add, 1 to change.*labels\.team added/);
  for (const command of [APPLY, DESTROY]) {
    expect(await workspace.tofu(command, pull)).toMatch(
      /^exit 1 .*may preview this cluster, but not change it/,
    );
  }
  expect(workspace.attributes('quorate_cluster.prod')).toBeDefined();
});
