/** The resources other than clusters. The tests of each group run in order. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { APPLY, configured, DESTROY, get, installation, post, startInstallation, type Body } from './fixture';
import type { Workspace } from './tofu';

startInstallation();

/** Imports the resources into an empty state. Returns the output of that apply. */
async function importAgain(
  source: Workspace,
  file: string,
  keys: Record<string, string>,
  token?: string,
): Promise<string> {
  const blocks = Object.entries(keys).map(
    ([to, key]) => `import {\n to = ${to}\n id = ${JSON.stringify(source.attributes(to)?.[key])}\n}\n`,
  );
  const other = await configured(fixture(file) + blocks.join(''), token);
  const output = await other.succeed(APPLY);
  await other.expectNoChanges();
  return output;
}
const fixture = (name: string): string => readFileSync(join(__dirname, name), 'utf8');

describe("a tenant's other resources", () => {
  const DEMO = '/tenants/demo';
  let tenant: Workspace;
  const idOf = (address: string): string => String(tenant.attributes(address)?.['id']);
  const stored = (): Promise<Body[]> =>
    Promise.all(
      [
        'machine-classes/lab',
        'machine-classes/rack',
        `machine-join-tokens/${joinToken}`,
        'tokens/ci',
        `role-bindings/${member}`,
        'webhooks/pager',
      ].map((path) => get(`${DEMO}/${path}`)),
    );
  let joinToken: string;
  let member: string;

  test('a template may name a machine class that the same plan creates', async () => {
    const both = await configured(fixture('tenant.tf'));
    both.write(
      'cluster.tf',
      'resource "quorate_cluster" "shop" {\n template = file("cluster.yaml")\n depends_on = [quorate_machine_class.lab]\n}',
    );
    both.copyExample('cluster.yaml');
    both.edit('cluster.yaml', 'patches:\n  - file: sysctls.yaml\n', '');
    both.edit('cluster.yaml', 'name: small', 'name: lab');
    expect(await both.succeed('plan')).toContain('7 to add');
  });

  test('an apply creates them, and a second plan is empty', async () => {
    tenant = await configured(fixture('tenant.tf'));
    await tenant.succeed(APPLY);
    joinToken = idOf('quorate_machine_join_token.rack');
    member = idOf('quorate_member.developers');
    expect(await stored()).toMatchObject([
      { provider: 'simulated', cpus: 2, memoryBytes: 2 ** 32, diskBytes: 20 * 2 ** 30 },
      { selector: { rack: 'a' } },
      { state: 'Active', labels: { rack: 'a' } },
      { role: 'viewer', expiresAt: expect.any(String), revokedAt: null },
      { issuer: 'corp', group: 'developers', role: 'operator' },
      { url: 'https://pager.quorate.test/hook', events: ['cluster.down'], enabled: false },
    ]);
    expect(await get('/whoami', String(tenant.attributes('quorate_token.ci')?.['token']))).toMatchObject({
      name: 'ci',
    });
    await tenant.expectNoChanges();
  });

  test('the data source has the sizes and versions', () => {
    expect(tenant.attributes('quorate_options.offered')).toMatchObject({
      providers: ['default'],
      sizes: {
        xs: { machines: 1 },
        m: { machines: 3, talos_versions: expect.arrayContaining([expect.stringContaining('1.13.9')]) },
      },
      talos_versions: expect.arrayContaining([
        expect.objectContaining({
          version: expect.stringContaining('1.13.9'),
          kubernetes: { min: '1.31', max: '1.36' },
        }),
      ]),
    });
  });

  test('tofu show prints none of their secrets', async () => {
    const shown = await tenant.succeed('show');
    for (const secret of [
      tenant.attributes('quorate_token.ci')?.['token'],
      tenant.attributes('quorate_machine_join_token.rack')?.['token'],
      tenant.attributes('quorate_webhook.pager')?.['signing_secret'],
    ]) {
      expect(secret).toEqual(expect.stringMatching(/.{20}/));
      expect(shown).not.toContain(secret);
    }
  });

  test('an import replaces none, and only records the lifetimes of the two tokens', async () => {
    const output = await importAgain(tenant, 'tenant.tf', {
      'quorate_machine_class.lab': 'name',
      'quorate_machine_class.rack': 'name',
      'quorate_machine_join_token.rack': 'id',
      'quorate_token.ci': 'name',
      'quorate_member.developers': 'id',
      'quorate_webhook.pager': 'name',
    });
    expect(output).toContain('6 imported, 0 added, 2 changed, 0 destroyed');
  });

  test('a new role updates the token in place with a new secret, and a replacement fails the plan', async () => {
    const secret = (): string => String(tenant.attributes('quorate_token.ci')?.['token']);
    const former = secret();
    tenant.edit('main.tf', '"viewer"', '"admin"');
    expect(await tenant.succeed(APPLY)).toContain('0 added, 1 changed, 0 destroyed');
    expect([await get('/whoami', former), await get('/whoami', secret())]).toMatchObject([
      { code: 'TOKEN_INVALID' },
      { role: 'admin' },
    ]);
    expect(await tenant.tofu('plan -replace=quorate_token.ci')).toMatch(/^exit 1 .*names cannot be reused/);
  });

  test('an apply updates a webhook, replaces a changed class and restores a deleted one', async () => {
    tenant.edit('main.tf', '  events  = ["cluster.down"]\n', '  auth_header = "X-Key: s3cret"\n');
    tenant.edit('main.tf', 'cpus            = 2', 'cpus = 4');
    await installation.api(`${DEMO}/machine-classes/rack`, { method: 'DELETE' });
    expect(await tenant.succeed(APPLY)).toContain('2 added, 1 changed, 1 destroyed');
    expect(await stored()).toMatchObject([
      { cpus: 4, dataDiskBytes: 10 * 2 ** 30 },
      { name: 'rack' },
      {},
      {},
      {},
      { events: [], authHeaderName: 'X-Key' },
    ]);
  });

  test('an update of an imported webhook keeps the header that the state lacks', async () => {
    const url = 'https://alerts.quorate.test/hook';
    await post(`${DEMO}/webhooks`, {
      name: 'alerts',
      url,
      events: ['cluster.down'],
      authHeader: 'X-Key: s3cret',
    });
    const other = await configured(
      `resource "quorate_webhook" "a" {\n name = "alerts"\n url = "${url}"\n events = ["cluster.down"]\n}`,
    );
    await other.succeed('import quorate_webhook.a alerts');
    other.edit('main.tf', '"cluster.down"', '"cluster.down", "cluster.recovered"');
    await other.succeed(APPLY);
    expect(await get(`${DEMO}/webhooks/alerts`)).toMatchObject({
      events: ['cluster.down', 'cluster.recovered'],
      authHeaderName: 'X-Key',
    });
  });

  test('a lifetime for an imported token that never expires gives it one', async () => {
    await post(`${DEMO}/tokens`, { name: 'endless', role: 'viewer' });
    const other = await configured(
      'resource "quorate_token" "a" {\n name = "endless"\n role = "viewer"\n ttl_seconds = 600\n}',
    );
    await other.succeed('import quorate_token.a endless');
    await other.succeed(APPLY);
    expect(await get(`${DEMO}/tokens/endless`)).toMatchObject({ expiresAt: expect.any(String) });
  });

  test('a plan warns of an expired token, and changes nothing', async () => {
    const other = await configured(
      'resource "quorate_token" "a" {\n name = "brief"\n role = "viewer"\n ttl_seconds = 600\n}',
    );
    await other.succeed(APPLY);
    await installation.sql(
      `UPDATE api_tokens SET expires_at = now() - interval '1 minute' WHERE name = 'brief'`,
    );
    expect(await other.succeed('plan')).toMatch(/No changes[^]*The token "brief" has expired/);
  });

  test('a plan warns that a machine class in use cannot be replaced', async () => {
    const other = await configured(
      'resource "quorate_machine_class" "a" {\n name = "used"\n selector = { rack = "a" }\n}',
    );
    await other.succeed(APPLY);
    other.edit('main.tf', '"a" }', '"b" }');
    expect(await other.succeed('plan')).not.toContain('cannot be replaced');
    const template = `kind: Cluster\nname: user\nkubernetes: {version: v1.36.8}\ntalos: {version: v1.14.2}\n---\nkind: ControlPlane\nmachineClass: {name: used, size: 1}`;
    await post(`${DEMO}/templates:sync`, { template });
    expect(await other.succeed('plan')).toContain('The machine class "used" cannot be replaced');
  });

  test("a person's role stays when it is bound, and is replaced when its cluster is created again", async () => {
    const other = await configured(
      'resource "quorate_member" "a" {\n issuer = "corp"\n group = "user:bob@example.com"\n role = "viewer"\n clusters = ["user"]\n}',
    );
    await other.succeed(APPLY);
    // As after a first login, the server's name for the person differs from the configured address.
    other.edit('main.tf', 'user:bob@', 'user:robert@');
    other.edit('terraform.tfstate', 'user:bob@', 'user:robert@');
    await other.expectNoChanges();
    await installation.sql(
      `UPDATE role_bindings SET clusters = jsonb_set(clusters, '{0,id}', to_jsonb(gen_random_uuid())) WHERE personal`,
    );
    expect(await other.succeed(APPLY)).toContain('1 added, 0 changed, 1 destroyed');
    await other.expectNoChanges();
  });

  test("a guest's role for a prefix is not granted again after its end, and gets a removed end back", async () => {
    const other = await configured(
      'resource "quorate_member" "a" {\n issuer = "corp"\n group = "temps"\n role = "guest"\n clusters = ["pr-*"]\n ttl_seconds = 3600\n}',
    );
    await other.succeed(APPLY);
    expect(other.attributes('quorate_member.a')).toMatchObject({ expires_at: expect.any(String) });
    const setEnd = (end: string) =>
      installation.sql(`UPDATE role_bindings SET expires_at = ${end} WHERE "group" = 'temps'`);
    await setEnd(`now() - interval '1 minute'`);
    const output = await other.succeed(APPLY);
    expect(output).toContain('The role of corp:temps has ended');
    expect(output).toContain('0 added, 0 changed, 0 destroyed');
    await setEnd('NULL');
    expect(await other.succeed(APPLY)).toContain('1 added, 0 changed, 1 destroyed');
  });

  test('a destroy removes them, even if a token was revoked meanwhile or its name is taken', async () => {
    tenant.write('spare.tf', 'resource "quorate_token" "spare" {\n name = "spare"\n role = "viewer"\n}');
    tenant.edit('main.tf', '  auth_header = "X-Key: s3cret"\n', '');
    await tenant.succeed(APPLY);
    expect(await get(`${DEMO}/webhooks/pager`)).toMatchObject({ authHeaderName: null });
    await installation.api(`${DEMO}/tokens/spare`, { method: 'DELETE' });
    await post(`${DEMO}/tokens`, { name: 'taken', role: 'operator' });
    tenant.write('foreign.tf', 'resource "quorate_token" "foreign" {\n name = "taken"\n role = "viewer"\n}');
    expect(await tenant.succeed('plan')).toMatch(/"spare" was used before/);
    await tenant.succeed(DESTROY);
    expect(await stored()).toMatchObject([
      { code: 'MACHINE_CLASS_NOT_FOUND' },
      { code: 'MACHINE_CLASS_NOT_FOUND' },
      { state: 'Revoked' },
      { revokedAt: expect.any(String) },
      { code: 'ROLE_BINDING_NOT_FOUND' },
      { code: 'WEBHOOK_NOT_FOUND' },
    ]);
  });
});

describe("an operator's resources", () => {
  let platform: Workspace;
  const operatorToken = (): string => installation.quickstart.operatorToken;
  const stored = (): Promise<Body[]> =>
    Promise.all(
      ['/tenants/acme', '/tenants/acme/quota', '/sizes/dense'].map((path) => get(path, operatorToken())),
    );

  test('an apply creates a tenant with its quota, and a size', async () => {
    platform = await configured(fixture('platform.tf'), operatorToken());
    await platform.succeed(APPLY);
    expect(await stored()).toMatchObject([
      { displayName: 'Acme Inc.' },
      { clusters: { limit: 3 }, serviceAddresses: { limit: 4 }, classes: [{ name: 'small', limit: 0 }] },
      { machines: 3, cpus: 4, memoryBytes: 2 ** 34, diskBytes: 2 ** 36, etcdQuotaBytes: 2 ** 32 },
    ]);
  });

  test('an import changes neither', async () => {
    const keys = { 'quorate_tenant.acme': 'name', 'quorate_size.dense': 'name' };
    expect(await importAgain(platform, 'platform.tf', keys, operatorToken())).toContain(
      '2 imported, 0 added, 0 changed',
    );
  });

  test('a new display name is applied in place, and keeps the labels that a portal has set', async () => {
    const body = JSON.stringify({ labels: { customer: 'C-1' } });
    await installation.api('/tenants/acme', { method: 'PATCH', body }, operatorToken());
    platform.edit('main.tf', 'Acme Inc.', 'Acme Ltd.');
    expect(await platform.succeed(APPLY)).toContain('0 added, 1 changed, 0 destroyed');
    expect(await stored()).toMatchObject([
      { displayName: 'Acme Ltd.', labels: { customer: 'C-1' } },
      { clusters: { limit: 3 } },
      {},
    ]);
  });

  test('an apply changes the quota in place, and restores a retired size', async () => {
    platform.edit('main.tf', 'max_clusters = 3', 'max_clusters = 5');
    await post('/sizes/dense:retire', {}, operatorToken());
    expect(await platform.succeed(APPLY)).toContain('1 added, 1 changed, 0 destroyed');
    expect(await stored()).toMatchObject([{}, { clusters: { limit: 5 } }, { retired: false }]);
  });

  test('a destroy deletes the tenant and retires the size', async () => {
    await platform.succeed(DESTROY);
    expect(await stored()).toMatchObject([{ state: 'Deleted' }, {}, { retired: true }]);
  });
});

test('an invalid value is reported under the name of its argument', async () => {
  const workspace = await configured(`
resource "quorate_token" "brief" {
  name        = "brief"
  role        = "viewer"
  ttl_seconds = -1
}`);
  expect(await workspace.tofu(APPLY)).toMatch(/^exit 1 .* ttl_seconds: /);
});
