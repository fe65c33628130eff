/** What the CLI says about a template before and when it is synced: slips, previews, errors and conversions. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { FakeTerminal } from '../fakes/terminal';
import { createTestApi, type TestApi } from '../support/api';

const terminal = new FakeTerminal();
let api: TestApi;
let token: string;

beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'admin');
  const operator = await api.token('platform', 'platform-admin');
  await api.send('POST', 'tenants/platform/providers', { token: operator, body: { name: 'fleet' } });
  const shape = { cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
  const offer = { name: 'small', provider: 'fleet', ...shape, defaultQuota: 10, acceptSharedNetwork: true };
  await api.send('POST', 'offered-classes', { token: operator, body: offer });
  await api.send('POST', 'tenants/acme/providers', { token, body: { name: 'lab' } });
  await api.send('POST', 'tenants/acme/machine-classes', {
    token,
    body: { name: 'big', provider: 'lab', ...shape },
  });
  await api.app.listen(0, '127.0.0.1');
  Object.assign(terminal.env, { QUORATE_ENDPOINT: await api.app.getUrl(), QUORATE_TOKEN: token });
});
afterAll(async () => {
  terminal.remove();
  await api.close();
});

const template = (name: string, more = '', kubernetes = 'v1.34'): string =>
  `kind: Cluster\nname: ${name}\nkubernetes:\n  version: ${kubernetes}\ntalos:\n  version: v1.13\n${more}\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  size: xs\n`;
const BLANK = 'features:\n  authorizedNetworks:\n    # - 192.0.2.0/24';
const LISTED = 'features:\n  authorizedNetworks: [192.0.2.0/24]';
const window = (zone: string): string =>
  `maintenanceWindow: {days: [wed], start: '02:00', timeZone: ${zone}}`;

/** Returns the exit code, and then all output. */
async function quorate(...args: string[]): Promise<string> {
  const code = await terminal.run(...args);
  return `exit ${code}\n${terminal.stdout}${terminal.stderr}`;
}

function run(verb: string, text: string, ...flags: string[]): Promise<string> {
  writeFileSync(path.join(terminal.cwd, 't.yaml'), text);
  return quorate('template', verb, '-f', 't.yaml', ...flags);
}

const errorsOf = async (text: string): Promise<string[]> => {
  const { body } = await api.send('POST', 'tenants/acme/templates:validate', {
    token,
    body: { template: text },
  });
  return (body.errors as { code: string }[]).map(({ code }) => code);
};

test.each([
  ['validate', template('a', BLANK), /^exit [1-9].*t\.yaml:8:3 .*Remove the field to admit every address/s],
  ['validate', template('a', window('BST')), /^exit [1-9].*Asia\/Dhaka.*IANA time zone.*Europe\/London/s],
  ['validate', template('a', '', '1.34.x'), /^exit [1-9].*Use v1\.34 /s],
  ['render', template('a'), /^exit 0.*backupIntervalSeconds: 300\n/s],
  ['diff', template('a'), /^exit 0\nwould create managed cluster a/],
])('template %s of %j, with only an endpoint and a token, prints %s', async (verb, text, expected) => {
  expect(await run(verb, text)).toMatch(expected);
});

test('a key without networks cannot open a cluster, and removing the key needs consent', async () => {
  await run('sync', template('closed', LISTED));
  expect(await run('sync', template('closed', BLANK))).toMatch(/^exit [1-9].*lists no networks/s);
  expect(await run('diff', template('closed'))).toContain(
    '~ Cluster.features.authorizedNetworks: [192.0.2.0/24] -> every address (default)',
  );
  expect(await run('sync', template('closed'))).toMatch(/^exit 5.*CONSENT_REQUIRED/s);
  expect(await run('sync', template('closed'), '--accept', 'open')).toMatch(
    /^exit 0.*Opens: the Kubernetes API to every address/s,
  );
  const again = await run('sync', template('closed', BLANK));
  expect(again).toMatch(/^exit 0.*Warning: .*lists no networks/s);
  expect(again).not.toContain('Opens');
});

test('a cluster that was stored with the zone BST can be synced, edited, exported and deleted', async () => {
  await run('sync', template('stored', window('Asia/Dhaka')));
  await api.sql.query(
    `UPDATE clusters SET spec = jsonb_set(spec, '{maintenanceWindow,timeZone}', '"BST"') WHERE name = 'stored'`,
  );
  const text = template('stored', window('BST'));
  expect(await run('sync', text)).toMatch(/^exit 0.*Warning: .*Asia\/Dhaka/s);
  expect(await quorate('cluster', 'set', 'labels', 'stored', 'a=b', '--yes')).toMatch(/^exit 0/);
  expect(await quorate('cluster', 'resize', 'stored', 's', '--yes')).toMatch(/^exit 0/);
  expect(await quorate('template', 'export', 'stored')).toContain('timeZone: BST');
  expect(await run('sync', template('stored', window('IST')))).toMatch(/^exit [1-9].*not an IANA/s);
  expect(await run('delete', text, '--yes')).toMatch(/^exit 0/);
});

test('a preview shows a new window and the backup interval in force, and says that reboots start at once', async () => {
  await run('sync', template('shown'));
  const more = `${window('Europe/London')}\nfeatures: {backupConfiguration: {interval: 1h}}`;
  const quiet = await run('diff', template('shown', more));
  expect(quiet).toContain('+ Cluster.maintenanceWindow: {days: [wed], start: 02:00, timeZone: Europe/London');
  expect(quiet).toContain('~ Cluster.features.backupConfiguration.interval: 5m (default) -> 1h');
  expect(quiet).not.toContain('at once');
  await run('diff', template('shown', more), '-o', 'json');
  expect(JSON.parse(terminal.stdout).changes).toEqual([
    { path: 'features.backupIntervalSeconds', change: 'changed', before: '300', after: '3600' },
    { path: 'maintenanceWindow', change: 'added' },
  ]);
  const upgrade = template('shown', more).replace('v1.13', 'v1.14');
  expect(await run('diff', upgrade, '--allow-unprotected')).toContain('The reboots start at once');
});

describe('all independent errors are reported at once', () => {
  const patch = 'patches: [{name: a, inline: {machine: {files: [{op: create, path: /etc/a, content: b}]}}}]';
  const workers = `---\nkind: Workers\nmachineClass: {name: absent, size: 1}\n${patch}\n`;

  test('for a new cluster', async () => {
    const text = template('wrong', `lables: {}\n${window('BST')}`).replace('v1.13', 'v1.13.39');
    expect(await errorsOf(`${text}  provider: absent\n${workers}`)).toEqual([
      'UNKNOWN_FIELD',
      'PROVIDER_UNKNOWN',
      'TIME_ZONE_AMBIGUOUS',
      'MACHINE_CLASS_UNKNOWN',
      'TALOS_UNKNOWN',
      expect.stringMatching(/^CONFIG/),
    ]);
  });

  test('for a change', async () => {
    await run('sync', template('changed', LISTED));
    expect(await errorsOf(`${template('changed', BLANK, 'v1.36')}${workers}`)).toEqual([
      'NETWORK_COUNT',
      'MACHINE_CLASS_UNKNOWN',
      'MINOR_SKIPPED',
      expect.stringMatching(/^CONFIG/),
    ]);
  });

  test.each([
    ['v1.13', 'latest'],
    ['v1.34', '[]'],
    ['size: xs', 'size: huge'],
    ['name: changed', 'name: a b'],
    ['enabled: true', 'enabled: maybe'],
  ])('and %j written as %j causes no further error', async (field, slip) => {
    expect(await errorsOf(template('changed', LISTED).replace(field, slip))).toHaveLength(1);
  });
});

test('the remedy for a missing class names commands that work', async () => {
  const text = `${template('a')}---\nkind: Workers\nmachineClass: {name: gpu, size: 1}\n`;
  expect(await run('validate', text)).toMatch(
    /offers: small.*machine-class create gpu --provider lab.*sync --convert/,
  );
});

describe('template sync --convert', () => {
  const sync = (...flags: string[]): Promise<string> =>
    quorate('template', 'sync', '-f', 'omni/c.yaml', ...flags);
  beforeAll(() => {
    mkdirSync(path.join(terminal.cwd, 'omni'));
    writeFileSync(path.join(terminal.cwd, 'omni/p.yaml'), 'machine: {sysctls: {vm.swappiness: "1"}}\n');
    writeFileSync(
      path.join(terminal.cwd, 'omni/c.yaml'),
      `kind: Cluster\nname: omni\nkubernetes: {version: v1.34.1}\ntalos: {version: v1.13.39}\npatches: [{file: p.yaml}]
---\nkind: ControlPlane\nmachineClass: {name: cp, size: 3}
---\nkind: Workers\nmachineClass: {name: vms, size: unlimited}
---\nkind: Workers\nname: metal\nmachines: [aaaaaaaa-0000-4000-8000-000000000001]\n`,
    );
  });

  test.each([
    [['--class', 'big'], /^exit 2.*need --convert/s],
    [['--convert', '--class', ''], /^exit 2.*not valid/s],
    [['--convert', '--class', 'vms=big', '--class', 'vms=small'], /^exit 2.*two classes for vms/s],
    [['--convert', '--class', 'vm=big'], /^exit [1-9].*named "vm"/s],
    [['--convert', '--keep-machines'], /^exit [1-9].*c\.yaml \(converted\):\d+.*class "vms" not found/s],
  ])('with %j is refused', async (flags, expected) => {
    expect(await sync(...flags)).toMatch(expected);
  });

  test('creates the cluster, lists each substitution, and changes nothing the second time', async () => {
    const output = await sync('--convert', '--class', 'metal=big');
    expect(output).toMatch(/^exit 0/);
    expect(output.match(/^Changed .*?: now \S+/gm)).toEqual([
      'Changed Cluster.talos.version: now v1.13.14,',
      'Changed Workers[workers].machineClass.name: now small',
      'Changed Workers[workers].machineClass.size: now 1',
      'Changed Workers[metal].machines: now 1',
    ]);
    expect(await quorate('template', 'export', 'omni')).toMatch(
      /size: m.*name: small.*swappiness.*name: big/s,
    );
    expect(await sync('--convert', '--dry-run')).toContain('already matches the template');
  });

  test("a token for that cluster repeats the sync, and learns nothing of the tenant's providers", async () => {
    const body = { name: 'ci', role: 'operator', clusters: ['omni'] };
    const scoped = await api.send('POST', 'tenants/acme/tokens', { token, body });
    terminal.env['QUORATE_TOKEN'] = scoped.body.token as string;
    const repeated = await sync('--convert', '--dry-run');
    const unconverted = await sync('--convert', '--keep-machines');
    terminal.env['QUORATE_TOKEN'] = token;
    expect(repeated).toContain('already matches the template');
    expect(unconverted).toMatch(/class "vms" not found.*--provider PROVIDER/);
  });
});
