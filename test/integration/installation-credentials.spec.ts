/** Seeded tokens across restarts, recovery, and the public credentials of .env.example. */
import path from 'node:path';
import { Command } from 'commander';
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { declareToken } from '../../src/app/admin/token-commands';
import { checkExampleCredentials } from '../../src/app/example-credentials';
import { seedInstallation } from '../../src/app/seed-installation';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { InstallationRepository } from '../../src/modules/tenancy/installation.repository';
import { ProviderRepository } from '../../src/modules/providers/agents/provider.repository';
import { hashToken } from '../../src/platform/api-token';
import { loadConfig } from '../../src/platform/config/config';
import { newId } from '../../src/platform/ids';
import { Metrics } from '../../src/platform/metrics/metrics';
import { createTestApi, type TestApi } from '../support/api';

type Settings = Readonly<Record<string, string | undefined>>;

const ROOT = path.resolve(__dirname, '../..');
const JOIN_TOKENS = 'tenants/platform/providers/embedded/join-tokens';
const SECRETS = [
  'SECRETS_KEY',
  'OPERATOR_TOKEN',
  'DEMO_TOKEN',
  'HIDDEN_PROVIDER_JOIN_TOKEN',
  'DEMO_PROVIDER_JOIN_TOKEN',
];
const dir = mkdtempSync(path.join(tmpdir(), 'quorate-env-'));

const readEnv = (file: string): Settings =>
  Object.fromEntries(
    [...readFileSync(file, 'utf8').matchAll(/^([A-Z_]+)=(.*)$/gm)].map(([, key = '', value]) => [key, value]),
  );
function generate(file: string): Settings {
  execFileSync('sh', [path.join(ROOT, 'tools/generate-secrets.sh'), file]);
  return readEnv(file);
}
const example = readEnv(path.join(ROOT, '.env.example'));
const real = generate(path.join(dir, '.env'));
const token = real['OPERATOR_TOKEN'];

let api: TestApi;
beforeEach(async () => {
  api = await createTestApi();
  await api.sql.query('DELETE FROM providers; DELETE FROM tenants');
});
afterEach(() => api.close());
afterAll(() => rmSync(dir, { recursive: true }));

const environment = (settings: Settings): NodeJS.ProcessEnv => ({
  DATABASE_URL: api.database.appUrl,
  DATABASE_SYSTEM_URL: api.database.systemUrl,
  SECRETS_KEY: settings['SECRETS_KEY'],
  SEED_JSON: JSON.stringify({
    operatorToken: settings['OPERATOR_TOKEN'],
    demoToken: settings['DEMO_TOKEN'],
    hiddenProviderJoinToken: settings['HIDDEN_PROVIDER_JOIN_TOKEN'],
    demoProviderJoinToken: settings['DEMO_PROVIDER_JOIN_TOKEN'],
  }),
});
const seed = (changes: Settings = {}): Promise<string[]> =>
  seedInstallation(environment({ ...real, ...changes }));
const statusFor = async (secret?: string): Promise<number> =>
  (await api.send('GET', 'tenants', { token: secret })).status;
const canJoin = async (secret = ''): Promise<boolean> =>
  (await new ProviderRepository(api.app.get(SystemPrisma)).findByJoinToken(hashToken(secret), new Date())) !==
  undefined;
const audited = async (action: string): Promise<object[]> =>
  (
    await api.sql.query<object>('SELECT actor, detail FROM audit_events WHERE action = $1 ORDER BY seq', [
      action,
    ])
  ).rows;
const checkAtStart = (settings: Settings, warnings: string[] = []): Promise<void> =>
  checkExampleCredentials(
    loadConfig(environment(settings)).values,
    new InstallationRepository(api.app.get(SystemPrisma)),
    new Metrics(),
    (line) => warnings.push(line),
  );

test('a rotated operator token keeps its new secret after a restart', async () => {
  expect(await seed()).toEqual([]);
  const rotated = await api.send('POST', 'tenants/platform/tokens/operator:rotate', { token, body: {} });
  expect(await seed()).toEqual([expect.stringContaining('OPERATOR_TOKEN is ignored')]);
  expect([await statusFor(token), await statusFor(rotated.body.token as string)]).toEqual([401, 200]);
});

test('a revoked operator token stays revoked, and recovery is audited', async () => {
  await seed();
  await api.send('DELETE', 'tenants/platform/tokens/operator?keepAdmin=false', { token });
  await seed();
  const program = new Command();
  const lines = [] as string[];
  declareToken(program, environment(real), (line) => lines.push(line));
  await program.parseAsync(['token', 'recover', '--reason', 'lost'], { from: 'user' });
  expect(await statusFor(token)).toBe(401);
  const created = await api.send('POST', 'tenants/platform/tokens', {
    token: lines[0],
    body: { name: 'next', role: 'platform-admin' },
  });
  expect(created.body).toMatchObject({ name: 'next', expiresAt: null });
  expect(await audited('token.recover')).toMatchObject([
    { actor: 'quorate-admin', detail: { reason: 'lost' } },
  ]);
});

test('a replaced join token stops working, including one that release 0.1 left active', async () => {
  await seed();
  await api.sql.query(
    `INSERT INTO provider_join_tokens (id, tenant_id, provider_id, hash) SELECT $1, tenant_id, id, $2 FROM providers WHERE name = 'embedded'`,
    [newId(), Buffer.from(hashToken('qj_older'))],
  );
  const fromApi = (await api.send('POST', JOIN_TOKENS, { token, body: {} })).body.token as string;
  await seed({ HIDDEN_PROVIDER_JOIN_TOKEN: 'qj_the-replacement' });
  const secrets = ['qj_older', real['HIDDEN_PROVIDER_JOIN_TOKEN'], 'qj_the-replacement', fromApi];
  expect(await Promise.all(secrets.map(canJoin))).toEqual([false, false, true, true]);
  expect(await audited('join-token.revoke')).toMatchObject([{ actor: 'seed' }, { actor: 'seed' }]);
  expect((await api.send('GET', 'tenants/platform/audit:verify', { token })).body.intact).toBe(true);
});

test('a join token is listed, revoked, and stays revoked after a restart', async () => {
  await seed();
  const created = await api.send('POST', JOIN_TOKENS, { token, body: {} });
  const first = await api.send('GET', `${JOIN_TOKENS}?pageSize=1`, { token });
  const second = await api.send('GET', `${JOIN_TOKENS}?pageToken=${String(first.body.nextPageToken)}`, {
    token,
  });
  const revoke = async (id: unknown): Promise<number> =>
    (await api.send('DELETE', `${JOIN_TOKENS}/${String(id)}`, { token })).status;
  const { id } = second.body.items[0] as { id: string };
  expect([await revoke(id), await revoke(id), await revoke('nonsense')]).toEqual([204, 204, 404]);
  await seed();
  expect(await canJoin(real['HIDDEN_PROVIDER_JOIN_TOKEN'])).toBe(false);
  expect((await api.send('GET', JOIN_TOKENS, { token })).body.items).toMatchObject([
    { id: created.body.id, state: 'Active' },
    { id, state: 'Revoked' },
  ]);
  expect(await audited('join-token.revoke')).toEqual([{ actor: 'token:operator', detail: { id } }]);
});

test('a new installation rejects each example credential and writes nothing', async () => {
  for (const name of SECRETS) {
    await expect(seed({ [name]: example[name] })).rejects.toThrow(
      new RegExp(`of ${name}\\..*sh tools/generate-secrets.sh`),
    );
  }
  await expect(checkAtStart(example)).rejects.toThrow('example value of SECRETS_KEY');
  expect((await api.sql.query('SELECT FROM tenants')).rowCount).toBe(0);
});

test('an existing installation warns, and reports each example token until it is replaced', async () => {
  await api.sql.query(
    `INSERT INTO tenants (id, name, display_name, kind) VALUES ($1, 'platform', 'Platform', 'platform')`,
    [newId()],
  );
  await seed(example);
  const warnings: string[] = [];
  await checkAtStart(example, warnings);
  expect(warnings).toEqual([expect.stringContaining(SECRETS.join(', '))]);
  const reported = async (): Promise<string[] | null> =>
    (await api.app.get(Metrics).registry.getSingleMetricAsString('quorate_example_credentials')).match(
      /(?<=setting=")\w+/g,
    );
  await seed();
  expect(await reported()).toEqual(['OPERATOR_TOKEN', 'DEMO_TOKEN']);
  await api.send('POST', 'tenants/platform/tokens/operator:rotate', {
    token: example['OPERATOR_TOKEN'],
    body: {},
  });
  expect(await reported()).toEqual(['DEMO_TOKEN']);
});

test('an example database password gets a warning from the seed and the server, which does not quote it', async () => {
  const OWNER_URL = `postgresql://postgres:${example['POSTGRES_PASSWORD'] ?? ''}@postgres/quorate`;
  const warnings = await seedInstallation({ ...environment(real), OWNER_URL });
  const { DATABASE_URL, DATABASE_SYSTEM_URL } = example;
  await checkExampleCredentials(
    loadConfig({ ...environment(real), DATABASE_URL, DATABASE_SYSTEM_URL }).values,
    new InstallationRepository(api.app.get(SystemPrisma)),
    new Metrics(),
    (line) => warnings.push(line),
  );
  expect(warnings).toEqual([
    expect.stringContaining('in use: OWNER_URL.'),
    expect.stringContaining('in use: DATABASE_URL, DATABASE_SYSTEM_URL.'),
  ]);
  expect(warnings.join()).not.toContain('change-me');
});

test('generate-secrets.sh replaces only example values, and keeps existing database passwords', () => {
  expect(JSON.stringify(real)).not.toContain('change-me');
  expect(generate(path.join(dir, '.env'))).toEqual(real);
  const copy = path.join(dir, 'copy');
  copyFileSync(path.join(ROOT, '.env.example'), copy);
  const changed = Object.entries(generate(copy)).filter(([name, value]) => value !== example[name]);
  expect(changed.map(([name]) => name).sort()).toEqual([...SECRETS, 'SIMULATOR_TOKEN'].sort());
  expect(statSync(copy).mode & 0o777).toBe(0o600);
});

test.each([
  ['production', 'basic', 'production'],
  [undefined, 'production', 'basic'],
])('seeding with the profile %s and then with %s records %s', async (first, second, recorded) => {
  for (const INSTALLATION_PROFILE of [first, second]) {
    await seedInstallation({ ...environment(real), INSTALLATION_PROFILE });
  }
  const { rows } = await api.sql.query('SELECT name, profile FROM tenants ORDER BY name');
  expect(rows).toEqual([
    { name: 'demo', profile: null },
    { name: 'platform', profile: recorded },
  ]);
  const policies = await api.sql.query('SELECT policy FROM version_policies');
  expect(policies.rows).toEqual(recorded === 'production' ? [{ policy: { managedMinimum: '1.13.0' } }] : []);
  const quotas = await api.sql.query('SELECT clusters, sizes FROM quota_defaults');
  expect(quotas.rows).toEqual(
    recorded === 'production' ? [{ clusters: 10, sizes: { xs: 3, s: 3, m: 2, '*': 0 } }] : [],
  );
});
