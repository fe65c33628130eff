import type { FakeApiServer } from '../../test/fakes/api-server';
import { useCli } from '../../test/fakes/cli';
import type { FakeTerminal } from '../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

describe('other commands', () => {
  test('commands with text output also print machine-readable data', async () => {
    const asked = { askedAt: '2026-12-17T08:00:00.000Z' };
    server.on('POST tenants/acme/clusters/shop:back-up', { body: asked });
    await terminal.run('backup', 'create', 'shop', '-o', 'json');
    expect(JSON.parse(terminal.stdout)).toEqual(asked);
  });

  test.each([
    [
      ['tenant', 'create', 'new', '--display-name', 'New'],
      'POST tenants',
      { name: 'new', displayName: 'New' },
    ],
    [
      ['token', 'create', 'ci', '--role', 'viewer', '--ttl', '1d'],
      'POST tenants/acme/tokens',
      { name: 'ci', role: 'viewer', ttlSeconds: 86_400 },
    ],
    [
      ['token', 'create', 'ci', '--role', 'viewer', '--cluster', 'shop, blog'],
      'POST tenants/acme/tokens',
      { name: 'ci', role: 'viewer', clusters: ['shop', 'blog'] },
    ],
    [
      ['token', 'rotate', 'ci', '--keep-former', '1h'],
      'POST tenants/acme/tokens/ci:rotate',
      { keepFormerSeconds: 3600 },
    ],
    [
      ['provider', 'create', 'rack', '--alias', 'default'],
      'POST tenants/acme/providers',
      { name: 'rack', alias: 'default' },
    ],
    [['provider', 'token', 'rack'], 'POST tenants/acme/providers/rack/join-tokens', { ttlSeconds: 86_400 }],
    [
      ['machine-class', 'create', 'big', '--provider', 'rack', '--cpus', '8'],
      'POST tenants/acme/machine-classes',
      { name: 'big', provider: 'rack', cpus: 8, memoryBytes: 4 * 1024 ** 3, diskBytes: 20 * 1024 ** 3 },
    ],
    [['token', 'revoke', 'ci'], 'DELETE tenants/acme/tokens/ci?keepAdmin=true', undefined],
    [['support', 'end', 's-1'], 'DELETE tenants/acme/support-sessions/s-1', undefined],
    [['support', 'allow'], 'PUT tenants/acme/support-consent', {}],
    [['support', 'disallow'], 'DELETE tenants/acme/support-consent', undefined],
    [['machine-class', 'delete', 'big'], 'DELETE tenants/acme/machine-classes/big', undefined],
  ])('%p sends the expected request and prints no secret on stderr', async (args, route, body) => {
    server.on('GET tenants/new/quota', { body: { sizes: [], classes: [] } }).on(route.replace(/\?.*/, ''), {
      status: body === undefined ? 204 : 201,
      body: body && {
        clusters: null,
        validFrom: null,
        invitation: {},
        ...body,
        token: 's3cret',
        expiresAt: null,
        revokedAt: null,
      },
    });
    expect([await terminal.run(...args), terminal.stderr.includes('Error')]).toEqual([0, false]);
    expect(
      server.asked
        .filter(({ path }) => !path.endsWith('/quota'))
        .map((asked) => [`${asked.method} ${asked.path}`, asked.body]),
    ).toEqual([[route, body]]);
    expect(terminal.stderr).not.toContain('s3cret');
  });

  test.each([
    ['machine list', 'machines'],
    ['machine-class list', 'machine-classes'],
    ['provider list', 'providers'],
    ['token list', 'tokens'],
    ['operation list', 'operations'],
    ['events', 'events'],
    ['support list', 'support-sessions'],
  ])('%s prints an empty list as YAML', async (line, route) => {
    server.on(`GET tenants/acme/${route}`, { body: { items: [], nextPageToken: '' } });
    expect(await terminal.run(...line.split(' '))).toBe(0);
    await terminal.run(...line.split(' '), '-o', 'yaml');
    expect(terminal.stdout).toBe('items: []\n');
  });

  test('a support session is saved as a separate context, and the current context is unchanged', async () => {
    const session = {
      id: 's-1',
      staff: 'alice',
      reason: 'etcd is slow',
      clusters: ['shop'],
      elevation: null,
      expiresAt: '2027-01-01T00:00:00Z',
      endedAt: null,
      endedBy: null,
    };
    server.on('POST tenants/acme/support-sessions', {
      status: 201,
      body: { ...session, token: 'qs_s3cret' },
    });
    const line = ['support', 'open', '--cluster', 'shop', '--reason', 'etcd is slow', '--ttl', '2h'];
    expect(await terminal.run(...line)).toBe(0);
    expect(server.asked.at(-1)?.body).toEqual({
      clusters: ['shop'],
      reason: 'etcd is slow',
      ttlSeconds: 7200,
    });
    expect(terminal.stdout + terminal.stderr).not.toContain('qs_s3cret');
    expect(terminal.stderr).toContain('--context support-acme');
    server.on('GET whoami', {
      body: {
        name: 'alice',
        role: 'support-viewer',
        tenant: 'acme',
        support: { ...session, clusters: [{ name: 'shop', elevated: false }] },
      },
    });
    server.on('GET tenants/acme', { body: { name: 'acme' } });
    await terminal.run('whoami', '--context', 'support-acme');
    expect(terminal.stdout).toContain('support   in shop until 2027-01-01T00:00:00Z: etcd is slow\n');
  });

  test('options lists the sizes, and the Talos versions with their Kubernetes ranges', async () => {
    const sizes = [
      { name: 'xs', machines: 1, cpus: 1, memoryBytes: 2 * 1024 ** 3, diskBytes: 10 * 1024 ** 3 },
    ];
    const range = (min: string, max: string) => ({ min, max });
    const talosVersions = [
      { version: '1.8.0', kubernetes: range('1.26', '1.31'), managed: null },
      { version: '1.8.1', kubernetes: range('1.26', '1.31'), managed: range('1.26', '1.31') },
      { version: '1.8.2', kubernetes: range('1.26', '1.31'), managed: range('1.26', '1.31') },
      { version: '1.14.0', kubernetes: range('1.32', '1.37'), managed: range('1.33', '1.37') },
    ];
    const offer = { managedControlPlanes: true, providers: ['default'], sizes, talosVersions };
    server.on('GET options', { body: offer });
    await terminal.run('options');
    expect(terminal.stdout).toContain('  xs: 1 x 1 CPU, 2Gi memory, 10Gi disk\n');
    expect(terminal.stdout).toContain(
      '  1.14.0  (Kubernetes 1.33 to 1.37)\n' +
        '  1.8.2  (Kubernetes 1.26 to 1.31; 1 earlier Talos patch)\n' +
        '  1.8.0  (own machines only)\n',
    );
    const off = talosVersions.map((one) => ({ ...one, managed: null }));
    server.on('GET options', { body: { ...offer, managedControlPlanes: false, talosVersions: off } });
    await terminal.run('options');
    expect(terminal.stdout).toContain('  1.14.0  (Kubernetes 1.32 to 1.37)\n');
    expect(terminal.stdout).toContain('; 2 earlier Talos patches)\n');
  });
});

test('stuck lists objects with their fixes, for one tenant or all', async () => {
  const stuck = {
    kind: 'MachineRequest',
    name: 'shop-cp-1',
    waitsFor: 'WaitingForProvider',
    since: '2026-06-01T11:55:00.000Z',
    message: 'its provider is offline',
    actor: 'platform',
    action: 'Wait.',
    forceable: true,
  };
  server
    .on('GET tenants/acme/stuck', { body: { items: [{ cluster: 'shop', ...stuck }], nextPageToken: '' } })
    .on('GET stuck', { body: { items: [{ tenant: 'acme', cluster: 'shop', ...stuck }], nextPageToken: '' } });
  const told = async (...args: string[]): Promise<string> => {
    expect(await terminal.run('stuck', ...args)).toBe(0);
    return terminal.stdout.replaceAll(/ {2,}/g, '  ');
  };
  const rest = 'MachineRequest  shop-cp-1  WaitingForProvider  its provider is offline  platform  Wait.';
  expect(await told('--cluster', 'shop')).toContain(`5m  shop  ${rest}`);
  expect(await told('--all')).toContain(`5m  acme/shop  ${rest}`);
  expect(await terminal.run('stuck', '--all', '--cluster', 'shop')).toBe(2);
});

test.each([
  ['fleet upgrade list', 'fleet/upgrades'],
  ['support list', 'tenants/acme/support-sessions'],
])('%s prints all of 120 items', async (line, route) => {
  server.on(`GET ${route}`, { body: { items: Array.from({ length: 120 }, (_, id) => ({ id })) } });
  await terminal.run(...line.split(' '), '-o', 'name');
  expect(terminal.stdout.trimEnd().split('\n')).toHaveLength(120);
});
