import { mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { FakeApiServer, fakeOperation, problem } from '../../../test/fakes/api-server';
import { FakeTerminal } from '../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;

const CLUSTER = {
  id: 'c-1',
  name: 'shop',
  managed: true,
  size: 'xs',
  talosVersion: '1.13.9',
  kubernetesVersion: '1.36.0',
  state: 'Ready',
  conditions: [
    {
      type: 'Ready',
      status: 'True',
      reason: 'Ready',
      message: '',
      lastTransitionTime: '2026-06-01T11:00:00Z',
    },
    {
      type: 'EtcdHealthy',
      status: 'False',
      reason: 'NoQuorum',
      message: '1 of 3 answers',
      lastTransitionTime: '2026-06-01T11:00:00Z',
    },
  ],
  endpoint: 'shop.example',
  createdAt: '2026-06-01T11:00:00.000Z',
  deleteRequestedAt: null,
  deletionProtection: false,
  pause: null,
};
const MACHINE = {
  name: 'shop-cp-1',
  set: 'control-planes',
  role: 'control-plane',
  managed: true,
  state: 'Running',
  ready: true,
  talosVersion: '1.13.9',
  message: '',
  marks: [],
  createdAt: '2026-06-01T11:00:00.000Z',
};
const TEMPLATE =
  'kind: Cluster\nname: shop\npatches:\n  - file: ./patches/a.yaml\n  - file: ../secret.yaml\n  - file: link.yaml\n---\nkind: ControlPlane\nmanaged: {enabled: true, size: xs}\n';

beforeEach(async () => {
  server = await FakeApiServer.start();
  terminal = new FakeTerminal();
  terminal.env = {
    ...terminal.env,
    QUORATE_ENDPOINT: server.url,
    QUORATE_TOKEN: 't0ken',
    QUORATE_TENANT: 'acme',
  };
  writeFileSync(path.join(terminal.cwd, 'shop.yaml'), TEMPLATE);
  mkdirSync(path.join(terminal.cwd, 'patches'));
  writeFileSync(path.join(terminal.cwd, 'patches/a.yaml'), 'machine: {}\n');
});

afterEach(async () => {
  terminal.remove();
  await server.stop();
});

describe('cluster', () => {
  test('list reads every page, and prints a table, JSON, or names', async () => {
    server.on('GET tenants/acme/clusters', ({ path: asked }) =>
      asked.includes('pageToken=more')
        ? { body: { items: [{ ...CLUSTER, name: 'web' }], nextPageToken: '' } }
        : { body: { items: [CLUSTER], nextPageToken: 'more' } },
    );
    expect(await terminal.run('cluster', 'list')).toBe(0);
    expect(terminal.stdout).toBe(
      'NAME   STATE   CONTROL PLANE   TALOS    KUBERNETES   AGE\n' +
        'shop   Ready   managed xs      1.13.9   1.36.0       60m\n' +
        'web    Ready   managed xs      1.13.9   1.36.0       60m\n',
    );
    await terminal.run('cluster', 'list', '-o', 'name');
    expect(terminal.stdout).toBe('cluster/shop\ncluster/web\n');
    await terminal.run('cluster', 'list', '-o', 'json');
    expect(JSON.parse(terminal.stdout)).toEqual({ items: [CLUSTER, { ...CLUSTER, name: 'web' }] });
    expect(server.asked[0]?.token).toBe('t0ken');
  });

  test.each([
    ['GET tenants/acme/clusters/shop', 'cluster get cluster/shop'],
    ['GET tenants/acme/clusters/shop/template', 'template export cluster/shop'],
    ['GET tenants/acme/clusters/shop/revisions', 'template history cluster/shop'],
    ['POST fleet/upgrades/u-1:pause', 'fleet upgrade pause fleet-upgrade/u-1'],
    ['DELETE tenants/acme/support-sessions/s-1', 'support end support-session/s-1'],
    ['DELETE tenants/acme/machine-classes/small', 'machine-class delete machine-class/small'],
  ])('%s accepts a name as `-o name` prints it', async (route, line) => {
    server.on(route, { body: { ...CLUSTER, id: 'u-1', items: [], template: '', files: {} } });
    expect(await terminal.run(...line.split(' '))).toBe(0);
  });

  test('lists and exports an earlier template revision', async () => {
    const items = [{ generation: 3, until: '2026-06-01T11:55:00.000Z', changedBy: 'token:ann' }];
    server
      .on('GET tenants/acme/clusters/shop/revisions', { body: { items } })
      .on('GET tenants/acme/clusters/shop/template', { body: { template: 'kind: Cluster\n', files: {} } });
    expect(await terminal.run('template', 'history', 'shop')).toBe(0);
    expect(terminal.stdout).toContain('token:ann');
    expect(await terminal.run('template', 'export', 'shop', '--generation', '3')).toBe(0);
    expect(server.asked.at(-1)?.path).toContain('template?generation=3');
  });

  test('an empty list prints nothing on stdout and a suggestion on stderr', async () => {
    server.on('GET tenants/acme/clusters', { body: { items: [], nextPageToken: '' } });
    expect(await terminal.run('cluster', 'list')).toBe(0);
    expect([terminal.stdout, terminal.stderr]).toEqual(['', expect.stringContaining('cluster create')]);
  });

  test('status and a waiting backup create show the backup age and why an attempt failed', async () => {
    const ago = (minutes: number): string => new Date(terminal.now() - minutes * 60_000).toISOString();
    const lastFailure = { at: ago(1), message: 'the backup store is full' };
    const backup = { newestAt: ago(12), intervalSeconds: 600, wantedIntervalSeconds: 300, lastFailure };
    const none = { body: { items: [], nextPageToken: '' } };
    server
      .on('GET tenants/acme/clusters/shop', { body: { ...CLUSTER, backup } })
      .on('GET tenants/acme/clusters/shop/machines', none)
      .on('GET tenants/acme/operations', none)
      .on('GET tenants/acme/backups', none)
      .on('POST tenants/acme/clusters/shop:back-up', { body: { askedAt: ago(2) } });
    await terminal.run('cluster', 'status', 'shop');
    expect(terminal.stdout).toContain(
      'Last backup: 12m ago (every 10m; etcd is too large for 5m)\n  ✗ the last attempt failed: the backup store is full\n',
    );
    expect(await terminal.run('backup', 'create', 'shop', '--wait', '--timeout', '3s')).toBe(7);
    expect(
      terminal.stderr.match(/The backup failed and will be retried: the backup store is full/g),
    ).toHaveLength(1);
  });

  test('status shows problems first', async () => {
    server
      .on('GET tenants/acme/clusters/shop', { body: CLUSTER })
      .on('GET tenants/acme/clusters/shop/machines', { body: { items: [], nextPageToken: '' } })
      .on('GET tenants/acme/operations', { body: { items: [fakeOperation()], nextPageToken: '' } });
    expect(await terminal.run('cluster', 'status', 'shop')).toBe(0);
    expect(terminal.stdout).toMatchInlineSnapshot(`
"shop: Ready  (managed xs, Talos 1.13.9, Kubernetes 1.36.0)
Conditions
  ✗ EtcdHealthy (No quorum): 1 of 3 answers
  ✓ 1 of 2 checks passed
Machines
  none yet
Operation op-1: create Running, 0s ago
"
`);
  });

  test('explain shows the member counts behind a refusal', async () => {
    const refused = [{ action: 'remove', target: 'm2', reason: 'quorum', arithmetic: { n: 3, healthy: 2 } }];
    const body = {
      cluster: 'shop',
      state: 'Ready',
      summary: 'settled',
      next: [],
      waiting: [],
      refused,
      replacements: [],
      conditions: [],
    };
    server.on('GET tenants/acme/clusters/shop/explain', { body });
    await terminal.run('cluster', 'explain', 'shop');
    expect(terminal.stdout).toBe('shop: Ready, settled\nRefused\n  remove m2: quorum  n 3, healthy 2\n');
  });

  test('explain lists replaced machines with the reason and member counts', async () => {
    const replaced = {
      machine: 'shop-cp-2',
      reason: 'MachineGone',
      message: 'its provider no longer has it',
      arithmetic: { unhealthy: 1, maxUnhealthy: 1 },
      attempt: 1,
      outcome: 'Replaced',
      startedAt: fakeOperation().createdAt,
    };
    const body = {
      cluster: 'shop',
      state: 'Ready',
      summary: 'settled',
      next: [],
      waiting: [],
      refused: [],
      replacements: [{ ...replaced, attempt: 2, outcome: 'Replacing' }, replaced],
      conditions: [],
    };
    server.on('GET tenants/acme/clusters/shop/explain', { body });
    await terminal.run('cluster', 'explain', 'shop');
    const why = 'its provider no longer has it (MachineGone)  unhealthy 1, maxUnhealthy 1';
    expect(terminal.stdout).toBe(
      `shop: Ready, settled\nReplaced machines\n  shop-cp-2 Replacing, attempt 2, 0s ago: ${why}\n  shop-cp-2 Replaced, 0s ago: ${why}\n`,
    );
  });

  test.each([
    ['without confirmation or a terminal exits with 2', [], 2, 'rerun the command with --confirm shop'],
    [
      '--confirm with another name exits with 2',
      ['--confirm', 'web'],
      2,
      'does not match the cluster name shop',
    ],
    ['--confirm with the cluster name sends the request', ['--confirm', 'shop'], 0, 'operation watch op-1'],
    ['--yes sends the request', ['--yes'], 0, 'operation watch op-1'],
  ])('delete %s', async (_, flags, code, told) => {
    server
      .on('GET tenants/acme/clusters/shop', { body: CLUSTER })
      .on('DELETE tenants/acme/clusters/shop', { status: 202, body: fakeOperation({ kind: 'delete' }) });
    expect(await terminal.run('cluster', 'delete', 'shop', ...flags)).toBe(code);
    expect(terminal.stderr).toContain(told);
    expect(server.asked.some((asked) => asked.method === 'DELETE')).toBe(code === 0);
  });

  test.each([
    ['without --grace sends no grace period', [], {}],
    ['--grace 1h sends the grace period in seconds', ['--grace', '1h'], { graceSeconds: 3600 }],
  ])('rotate-ca %s', async (_, flags, grace) => {
    server
      .on('GET tenants/acme/clusters/shop', { body: CLUSTER })
      .on('POST tenants/acme/clusters/shop:rotate-ca', {
        status: 202,
        body: fakeOperation({ kind: 'rotate-ca' }),
      });
    const line = ['cluster', 'rotate-ca', 'shop', '--reason', 'leaked', '--confirm', 'shop', ...flags];
    expect([await terminal.run(...line), terminal.stderr.includes('Error')]).toEqual([0, false]);
    expect(server.asked.at(-1)?.body).toEqual({ reason: 'leaked', ...grace });
  });

  test('terminate sends its reason and --force, and nothing without a confirmation', async () => {
    server.on('POST tenants/acme/clusters/shop:terminate', {
      status: 202,
      body: fakeOperation({ kind: 'delete' }),
    });
    const line = ['cluster', 'terminate', 'shop', '--reason', 'unpaid', '--force'];
    expect([await terminal.run(...line), await terminal.run(...line, '--confirm', 'shop')]).toEqual([2, 0]);
    expect(server.asked.filter(({ method }) => method === 'POST').map(({ body }) => body)).toEqual([
      { reason: 'unpaid', force: true },
    ]);
  });

  test('delete on a terminal asks for the name', async () => {
    server
      .on('GET tenants/acme/clusters/shop', { body: CLUSTER })
      .on('DELETE tenants/acme/clusters/shop', { status: 202, body: fakeOperation({ kind: 'delete' }) });
    Object.assign(terminal, { stdinIsTty: true, stderrIsTty: true, answers: ['nope', 'shop'] });
    expect(await terminal.run('cluster', 'delete', 'shop')).toBe(1);
    expect(await terminal.run('cluster', 'delete', 'shop')).toBe(0);
    expect(terminal.questions).toHaveLength(2);
  });

  test.each([
    ['kubeconfig', 'clusters: [{name: shop}]\n', 'clusters: [{name: mine}]\n'],
    ['talosconfig', 'contexts: {shop: {}}\n', 'contexts: {mine: {}}\n'],
  ])('%s goes to stdout, or to a private file with no other clusters', async (kind, config, mine) => {
    server.on(`POST tenants/acme/clusters/shop/${kind}`, {
      status: 201,
      body: { [kind]: config, expiresAt: '2026-06-01T20:00:00Z' },
    });
    expect(await terminal.run('cluster', kind, 'shop', '--ttl', '2h')).toBe(0);
    expect([terminal.stdout, terminal.stderr]).toEqual([config, '']);
    expect(server.asked[0]?.body).toEqual({ ttlSeconds: 7_200 });
    const file = path.join(terminal.cwd, 'kc');
    for (let time = 0; time < 2; time += 1) {
      expect(await terminal.run('cluster', kind, 'shop', '--file', 'kc')).toBe(0);
      expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual([config, 0o600]);
    }
    writeFileSync(file, mine);
    expect(await terminal.run('cluster', kind, 'shop', '--file', 'kc')).toBe(5);
    expect(readFileSync(file, 'utf8')).toContain('mine');
  });
});

test('upgrades lists targets and refusals, and a halted upgrade can be retried', async () => {
  const target = (version: string, more: object): object => ({
    version,
    allowed: true,
    warnings: [],
    ...more,
  });
  server
    .on('GET tenants/acme/clusters/shop/upgrades', {
      body: {
        cluster: 'shop',
        talos: {
          current: '1.13.8',
          targets: [
            target('1.15.0', {
              allowed: false,
              reason: 'It skips 1.14.',
              remedy: 'Upgrade to v1.14.0 first.',
            }),
            target('1.14.0', { warnings: [{ reason: 'It is new.' }] }),
          ],
        },
        kubernetes: { current: '1.36.0', targets: [] },
      },
    })
    .on('POST tenants/acme/clusters/shop/upgrade:retry', {
      status: 202,
      body: fakeOperation({ kind: 'upgrade' }),
    });
  expect(await terminal.run('cluster', 'upgrades', 'shop')).toBe(0);
  expect(terminal.stdout).toBe(
    'Talos 1.13.8\n' +
      '  1.15.0     no  It skips 1.14. Upgrade to v1.14.0 first.\n' +
      '  1.14.0     yes It is new.\n' +
      'Kubernetes 1.36.0\n  no newer versions\n',
  );
  expect(terminal.stderr).toContain('Next: quorate cluster start-upgrade shop --talos 1.14.0\n');
  expect(await terminal.run('cluster', 'retry-upgrade', 'shop')).toBe(0);
  expect(terminal.stdout).toBe('upgrade shop: Running (operation op-1)\n');
});

test('upgrading to the current versions changes nothing', async () => {
  const plan = { cluster: 'shop', allowed: true, operations: [], machines: [{ name: 'shop-cp-1' }] };
  server
    .on('POST tenants/acme/clusters/shop/upgrade:plan', { body: plan })
    .on('POST tenants/acme/clusters/shop/upgrade:start', {
      status: 202,
      body: { ...fakeOperation({ state: 'Succeeded' }), unchanged: true, warnings: [] },
    })
    .on('GET tenants/acme/clusters/shop', { body: { ...CLUSTER, conditions: [] } });
  const told = async (verb: string): Promise<string> => {
    expect(await terminal.run('cluster', verb, 'shop', '--kubernetes', '1.36.0')).toBe(0);
    return terminal.stdout;
  };
  expect(await told('plan-upgrade')).toBe('shop: already on these versions\n');
  expect(await told('start-upgrade')).toBe('shop: unchanged, Ready\n');
});

test('a pause or lock is shown with who set it, when and why', async () => {
  const hold = { by: 'token:ann', at: '2026-06-01T11:55:00.000Z', reason: 'sale' };
  const run = {
    cluster: 'shop',
    state: 'Paused',
    talosVersion: '1.13.9',
    kubernetesVersion: '1.36.0',
    hold,
    conditions: [],
  };
  server
    .on('POST tenants/acme/clusters/shop:pause', ({ body }) => ({
      body: { ...CLUSTER, pause: { ...hold, ...(body as object) } },
    }))
    .on('POST tenants/acme/clusters/shop/upgrade:abort', { body: { ...run, state: 'Aborted' } })
    .on('POST tenants/acme/clusters/shop/upgrade:resume', { body: { ...run, state: 'Running', hold: null } })
    .on('GET tenants/acme/clusters/shop/upgrade', { body: run });
  expect(await terminal.run('cluster', 'pause', 'shop')).toBe(2);
  expect(await terminal.run('cluster', 'pause', 'shop', '--reason', 'audit')).toBe(0);
  expect(terminal.stdout).toBe('shop: paused by token:ann 5m ago: audit\n');
  const told = async (...args: string[]): Promise<string> => {
    await terminal.run('cluster', ...args);
    return terminal.stdout;
  };
  const aim = 'Target: Talos 1.13.9, Kubernetes 1.36.0\n';
  expect([
    await told('upgrade-status', 'shop'),
    await told('abort-upgrade', 'shop', '--reason', 'wrong'),
    await told('resume-upgrade', 'shop'),
  ]).toEqual([
    `shop: Paused by token:ann 5m ago: sale\n${aim}`,
    `shop: Aborted by token:ann 5m ago: sale\n${aim}`,
    `shop: Running\n${aim}`,
  ]);
});

const PREVIEW = {
  cluster: 'shop',
  managed: true,
  action: 'update',
  changes: [],
  warnings: [],
  violations: [],
  groups: [],
  consequences: [],
  token: 'tok',
};

describe('scale', () => {
  const preview = { ...PREVIEW, consequences: [{ what: '2 machines of set gpu added', destructive: false }] };
  const done = { status: 202, body: { ...fakeOperation(), unchanged: false, warnings: [] } };
  beforeEach(() =>
    server.on('POST tenants/acme/clusters/shop:scale', ({ path: asked }) =>
      asked.includes('dryRun') ? { body: preview } : done,
    ),
  );

  test.each([
    [['scale', 'shop', 'gpu=5', 'control-planes=3'], { machines: { gpu: 5, 'control-planes': 3 } }],
    [['resize', 'shop', 'm'], { size: 'm' }],
  ])('previews %j and then requests it', async (words, body) => {
    expect(await terminal.run('cluster', ...words)).toBe(0);
    expect(server.asked.map((one) => one.body)).toEqual([body, body]);
  });

  test('only previews with --dry-run', async () => {
    expect(await terminal.run('cluster', 'scale', 'shop', 'gpu=5', '--dry-run')).toBe(0);
    expect(terminal.stdout).toContain('1. 2 machines of set gpu added');
    expect(server.asked).toHaveLength(1);
  });

  test.each(['gpu', 'gpu=many', 'gpu=-1', '=1'])('rejects %s as a machine count', async (text) => {
    expect(await terminal.run('cluster', 'scale', 'shop', text)).toBe(2);
    expect([server.asked, terminal.stderr]).toEqual([[], expect.stringContaining('gpu=3')]);
  });
});

test('a machine is locked and replaced by its name', async () => {
  const mark = { kind: 'lock', by: 'token:ann', at: '2026-06-01T11:55:00.000Z', reason: 'job' };
  server
    .on('POST tenants/acme/clusters/shop/machines/w-1:lock', ({ body }) => ({
      body: { ...MACHINE, name: 'w-1', marks: [{ ...mark, ...(body as object) }] },
    }))
    .on('POST tenants/acme/clusters/shop/machines/w-1:unlock', { body: { ...MACHINE, name: 'w-1' } })
    .on('POST tenants/acme/clusters/shop/machines/w-1:remediate', {
      status: 202,
      body: fakeOperation({ kind: 'remediate' }),
    });
  expect(await terminal.run('cluster', 'lock-machine', 'shop', 'w-1', '--reason', 'job', '-o', 'json')).toBe(
    0,
  );
  expect(JSON.parse(terminal.stdout)).toMatchObject({ name: 'w-1', marks: [mark] });
  expect(await terminal.run('cluster', 'unlock-machine', 'shop', 'w-1')).toBe(0);
  expect(await terminal.run('cluster', 'remediate-machine', 'shop', 'w-1', '--reason', 'bad disk')).toBe(0);
  expect(terminal.stdout).toBe('remediate shop: Running (operation op-1)\n');
});

test('stuck lists objects with their fixes, for one tenant or all', async () => {
  const stuck = {
    kind: 'MachineRequest',
    name: 'shop-cp-1',
    waitsFor: 'WaitingForProvider',
    since: '2026-06-01T11:55:00.000Z',
    message: 'its provider is offline',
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
  const rest = 'MachineRequest  shop-cp-1  WaitingForProvider  its provider is offline  Wait.';
  expect(await told('--cluster', 'shop')).toContain(`5m  shop  ${rest}`);
  expect(await told('--all')).toContain(`5m  acme/shop  ${rest}`);
  expect(await terminal.run('stuck', '--all', '--cluster', 'shop')).toBe(2);
});

describe('template', () => {
  const previewed = (more: object = {}): void =>
    void server.on('POST tenants/acme/templates:preview', { body: { ...PREVIEW, ...more } });
  beforeEach(() => previewed());

  test('sync sends the template and the files inside its folder, and no other', async () => {
    symlinkSync(__filename, path.join(terminal.cwd, 'link.yaml'));
    server.on('POST tenants/acme/templates:sync', {
      status: 202,
      body: { ...fakeOperation(), warnings: [] },
    });
    expect(await terminal.run('template', 'sync', '-f', 'shop.yaml')).toBe(0);
    const sent = server.asked.at(-1);
    expect(sent?.path).toBe('tenants/acme/templates:sync');
    expect(sent?.body).toEqual({
      template: TEMPLATE,
      fileName: 'shop.yaml',
      files: { 'patches/a.yaml': 'machine: {}\n' },
    });
    expect(sent?.idempotencyKey).toMatch(/^[0-9a-f-]{36}$/);
    expect(terminal.stdout).toBe('create shop: Running (operation op-1)\n');
    expect(terminal.stderr).toBe('Next: quorate operation watch op-1\n');
  });

  describe('a sync without changes', () => {
    const sync = (...flags: string[]): Promise<number> =>
      terminal.run('template', 'sync', '-f', 'shop.yaml', ...flags);
    const answer = (more: object): void =>
      void server.on('POST tenants/acme/templates:sync', {
        status: 202,
        body: { ...fakeOperation(), unchanged: true, warnings: [], ...more },
      });
    const conditions = (status: string) => [{ type: 'Ready', status, message: '1 of 3 machines' }];
    const ready = { body: { ...CLUSTER, conditions: conditions('True') } };
    const degraded = { body: { ...CLUSTER, state: 'Degraded', conditions: conditions('False') } };

    test('reports that, with the state of the cluster', async () => {
      answer({ state: 'Succeeded' });
      server.on('GET tenants/acme/clusters/shop', ready);
      expect(await sync()).toBe(0);
      expect([terminal.stdout, terminal.stderr]).toEqual([
        'shop: unchanged, Ready\n',
        'Next: quorate cluster kubeconfig shop --file shop.kubeconfig\n',
      ]);
      await sync('-o', 'json');
      expect(JSON.parse(terminal.stdout)).toMatchObject({ id: 'op-1', unchanged: true });
    });

    test('shows that the cluster is unhealthy', async () => {
      answer({ state: 'Failed' });
      server.on('GET tenants/acme/clusters/shop', degraded);
      expect(await sync()).toBe(0);
      expect([terminal.stdout, terminal.stderr]).toEqual([
        'shop: unchanged, Degraded\n',
        'Next: quorate cluster explain shop\n',
      ]);
    });

    test('with --wait waits for the cluster, when no operation is left to wait for', async () => {
      answer({ state: 'Failed' });
      let looks = 0;
      server.on('GET tenants/acme/clusters/shop', () => ((looks += 1) < 4 ? degraded : ready));
      expect(await sync('--wait')).toBe(0);
      expect(terminal.stdout).toBe('shop: unchanged, Ready\n');
      expect(terminal.stderr.match(/shop: Degraded, 1 of 3 machines/g)).toHaveLength(1);
      looks = Number.NEGATIVE_INFINITY;
      expect(await sync('--wait', '--timeout', '5s')).toBe(7);
      expect(terminal.stderr).toContain(
        'Error: shop is not ready after 5s\n  shop: Degraded, 1 of 3 machines\n',
      );
    });

    test('with --wait follows the operation that still runs', async () => {
      answer({ state: 'Running' });
      server.on('GET tenants/acme/operations/op-1', { body: fakeOperation({ state: 'Succeeded' }) });
      expect(await sync('--wait')).toBe(0);
      expect(terminal.stdout).toBe('create shop: Succeeded (operation op-1)\n');
      expect(terminal.stderr).toContain('Unchanged: the template is already being applied to shop\n');
    });
  });

  describe('a sync that wipes machines', () => {
    const lost = { consequences: [{ what: '1 machine of set gpu wiped', destructive: true }] };
    const done = { status: 202, body: { ...fakeOperation(), unchanged: false, warnings: [] } };
    const synced = (): string[] =>
      server.asked.map(({ path: asked }) => asked).filter((asked) => asked.includes('templates:sync'));
    beforeEach(() => {
      previewed(lost);
      server.on('POST tenants/acme/templates:sync', done);
    });

    test('lists them, and sends the preview token', async () => {
      expect(await terminal.run('template', 'sync', '-f', 'shop.yaml')).toBe(0);
      expect(terminal.stderr).toContain('Destroys: 1 machine of set gpu wiped\n');
      expect(synced()).toEqual(['tenants/acme/templates:sync?previewToken=tok']);
    });

    test.each([
      ['no', 1, 0],
      ['yes', 0, 1],
    ])('asks on a terminal; the answer %s exits with %i', async (answer, code, syncs) => {
      terminal.stdinIsTty = true;
      terminal.stderrIsTty = true;
      terminal.answers.push(answer);
      expect(await terminal.run('template', 'sync', '-f', 'shop.yaml')).toBe(code);
      expect(synced()).toHaveLength(syncs);
    });

    test('does not ask with --yes', async () => {
      terminal.stdinIsTty = true;
      terminal.stderrIsTty = true;
      expect(await terminal.run('template', 'sync', '-f', 'shop.yaml', '--yes')).toBe(0);
      expect(synced()).toHaveLength(1);
    });

    test('accepts the token of an earlier preview', async () => {
      await terminal.run(
        'template',
        'sync',
        '-f',
        'shop.yaml',
        '--preview-token',
        'own',
        '--allow-unprotected',
      );
      expect(server.asked.map(({ path: asked }) => asked)).toEqual([
        'tenants/acme/templates:preview?allowUnprotected=true',
        'tenants/acme/templates:sync?allowUnprotected=true&previewToken=own',
      ]);
    });
  });

  describe('diff', () => {
    const diff =
      '===================================================================\n--- before\n+++ after\n@@ -1,1 +1,2 @@\n machine:\n+  sysctls: {}\n';
    const group = {
      machineSet: 'gpu',
      machine: null,
      machines: 2,
      effect: 'reboot',
      reboot: ['machine.env'],
      diff,
    };

    test('shows fields, configs and consequences, in this order', async () => {
      previewed({
        changes: [{ path: 'labels.a', change: 'added', after: 'b' }],
        groups: [group],
        consequences: [
          { what: 'first', destructive: true },
          { what: 'second', destructive: false },
        ],
      });
      expect(await terminal.run('template', 'diff', '-f', 'shop.yaml')).toBe(0);
      expect(terminal.stdout).toBe(
        'would update managed cluster shop\n  + labels.a: b\n\n' +
          'config of 2 machines of set gpu, reboot required for machine.env\n' +
          '  @@ -1,1 +1,2 @@\n   machine:\n  +  sysctls: {}\n\n' +
          'impact:\n  1. first\n  2. second\n',
      );
    });

    test.each([
      ['update', 0, 20],
      ['create', 0, 20],
      ['none', 0, 0],
    ])('%s exits with %i, or with %i given --exit-code', async (action, plainly, withCode) => {
      previewed({ action });
      expect(await terminal.run('template', 'diff', '-f', 'shop.yaml')).toBe(plainly);
      expect(await terminal.run('template', 'diff', '-f', 'shop.yaml', '--exit-code')).toBe(withCode);
      expect(terminal.stderr).toBe('');
    });

    test('shows the place and reason of a refused change', async () => {
      const violation = {
        file: 'shop.yaml',
        line: 3,
        column: 7,
        path: 'x',
        code: 'X',
        reason: 'no',
        remedy: 'yes',
      };
      previewed({ action: 'refused', token: null, violations: [violation] });
      expect(await terminal.run('template', 'diff', '-f', 'shop.yaml', '--exit-code')).toBe(1);
      expect(terminal.stdout).toBe('a sync of managed cluster shop would be refused\n');
      expect(terminal.stderr).toContain('Error: a sync would be refused\n  shop.yaml:3:7 x: no -> yes\n');
    });
  });

  test('render prints one YAML document for each resource', async () => {
    const resources = [
      { kind: 'MachineSet', name: 'gpu', spec: { replicas: 2 } },
      { kind: 'ConfigPatch', name: '100-cluster-a', spec: { content: 'machine: {}\n' } },
    ];
    server.on('POST tenants/acme/templates:render', { body: { cluster: 'shop', resources, warnings: [] } });
    expect(await terminal.run('template', 'render', '-f', 'shop.yaml')).toBe(0);
    expect(terminal.stdout).toBe(
      'kind: MachineSet\nname: gpu\nspec:\n  replicas: 2\n---\n' +
        'kind: ConfigPatch\nname: 100-cluster-a\nspec:\n  content: |\n    machine: {}\n',
    );
  });

  describe('export', () => {
    const exported = (files: Record<string, string>): void =>
      void server.on('GET tenants/acme/clusters/shop/template', {
        body: { template: 'kind: Cluster\n', files },
      });
    const read = (file: string): string => readFileSync(path.join(terminal.cwd, file), 'utf8');

    test('prints the template', async () => {
      exported({});
      expect(await terminal.run('template', 'export', 'shop')).toBe(0);
      expect(terminal.stdout).toBe('kind: Cluster\n');
    });

    test('needs a folder for several files, and does not overwrite by default', async () => {
      exported({ 'patches/001-a.yaml': 'machine: {}\n' });
      expect(await terminal.run('template', 'export', 'shop')).toBe(2);
      expect(terminal.stderr).toContain('quorate template export shop --dir shop');
      await terminal.run('template', 'export', 'shop', '--generation', '3');
      expect(terminal.stderr).toContain('quorate template export shop --generation 3 --dir shop');
      expect(await terminal.run('template', 'export', 'shop', '--dir', 'out')).toBe(0);
      expect([read('out/shop.yaml'), read('out/patches/001-a.yaml')]).toEqual([
        'kind: Cluster\n',
        'machine: {}\n',
      ]);
      expect(statSync(path.join(terminal.cwd, 'out/shop.yaml')).mode & 0o077).toBe(0);
      expect(await terminal.run('template', 'export', 'shop', '--dir', 'out')).toBe(5);
      expect(await terminal.run('template', 'export', 'shop', '--dir', 'out', '--overwrite')).toBe(0);
    });

    test('writes nothing outside the folder, whatever paths the server sends', async () => {
      exported({ '../escaped.yaml': 'x' });
      expect(await terminal.run('template', 'export', 'shop', '--dir', 'out')).toBe(1);
      expect(() => read('escaped.yaml')).toThrow('ENOENT');
      expect(() => read('out/shop.yaml')).toThrow('ENOENT');
    });
  });

  test('sync --dry-run shows the changes', async () => {
    const changes = [{ path: 'size', change: 'changed', before: 'xs', after: 's' }];
    server.on('POST tenants/acme/templates:sync', ({ path: asked }) => ({
      status: asked.endsWith('?dryRun=true') ? 200 : 500,
      body: { ...PREVIEW, changes },
    }));
    expect(await terminal.run('template', 'sync', '-f', 'shop.yaml', '--dry-run')).toBe(0);
    expect(terminal.stdout).toBe('would update managed cluster shop\n  ~ size: xs -> s\n');
  });

  test('every error has its place and fix', async () => {
    const errors = [
      {
        file: 'shop.yaml',
        line: 3,
        column: 7,
        path: 'Cluster.name',
        code: 'X',
        reason: 'is taken',
        remedy: 'choose another',
      },
      { path: 'size', code: 'Y', reason: 'is unknown', remedy: '' },
    ];
    const body = problem(422, 'TEMPLATE_INVALID', 'The template is not valid', {
      errors,
      help: 'correct it',
    });
    server.on('POST tenants/acme/templates:validate', { status: 422, body });
    expect(await terminal.run('template', 'validate', '-f', 'shop.yaml')).toBe(1);
    expect([terminal.stdout, terminal.stderr]).toEqual([
      '',
      'Error: The template is not valid [TEMPLATE_INVALID]\n' +
        '  shop.yaml:3:7 Cluster.name: is taken -> choose another\n' +
        '  size: is unknown\n' +
        'Next: correct it  (request req-1)\n',
    ]);
  });

  test('delete names the cluster in its question; status follows the operation', async () => {
    server
      .on('POST tenants/acme/templates:delete', { status: 202, body: fakeOperation({ kind: 'delete' }) })
      .on('POST tenants/acme/templates:status', {
        body: { cluster: 'shop', exists: true, inSync: true, status: CLUSTER, operation: null },
      })
      .on('GET tenants/acme/clusters/shop/machines', { body: { items: [MACHINE], nextPageToken: '' } });
    expect(await terminal.run('template', 'delete', '-f', 'shop.yaml', '--confirm', 'other')).toBe(2);
    expect(await terminal.run('template', 'delete', '-f', 'shop.yaml', '--confirm', 'shop')).toBe(0);
    expect(await terminal.run('template', 'status', '-f', 'shop.yaml')).toBe(0);
    expect(terminal.stdout).toBe(
      'shop: Ready, in sync with the template\n  EtcdHealthy False NoQuorum: 1 of 3 answers\n' +
        '  control-planes: 1 of 1 ready\n    shop-cp-1  Running  1.13.9\n',
    );
  });

  test('an oversized file is refused before it is read or sent', async () => {
    const large = 'x'.repeat(2 ** 24);
    writeFileSync(path.join(terminal.cwd, 'large.yaml'), large + large);
    expect(await terminal.run('template', 'validate', '-f', 'large.yaml')).toBe(2);
    expect(terminal.stderr).toContain('large.yaml is 32 MiB; the limit is 16 MiB\nNext: ');

    terminal.stdin = large + large;
    expect(await terminal.run('template', 'validate', '-f', '-')).toBe(2);
    expect(terminal.stderr).toContain('standard input is at least 32 MiB');

    const patches = ['a', 'b'].map((name) => `  - file: ${name}.yaml\n`).join('');
    ['a', 'b'].forEach((name) => writeFileSync(path.join(terminal.cwd, `${name}.yaml`), large));
    writeFileSync(path.join(terminal.cwd, 'sum.yaml'), `kind: Cluster\npatches:\n${patches}`);
    expect(await terminal.run('template', 'validate', '-f', 'sum.yaml')).toBe(2);
    expect(terminal.stderr).toContain('sum.yaml and its referenced files are 32.1 MiB; the limit is 32 MiB');
    expect(server.asked).toEqual([]);
  });

  test('a missing file is reported before the server is called', async () => {
    expect(await terminal.run('template', 'sync', '-f', 'none.yaml')).toBe(1);
    expect(terminal.stderr).toContain('file not found');
    expect(server.asked).toEqual([]);
  });
});

describe('exit codes', () => {
  test.each([
    [401, 3],
    [403, 3],
    [404, 4],
    [409, 5],
    [412, 5],
    [422, 1],
    [429, 6],
    [500, 1],
    [503, 9],
  ])('HTTP %p exits with %p', async (status, code) => {
    server.on('GET tenants/acme/clusters', { status, body: problem(status, 'SOME_CODE', 'Some title') });
    expect(await terminal.run('cluster', 'list')).toBe(code);
    expect(terminal.stderr).toBe('Error: Some title [SOME_CODE]\nrequest req-1\n');
  });

  describe.each(['json', 'yaml'])('with -o %s the refusal is one line of JSON on stderr', (format) => {
    test.each([
      {
        name: 'a complete server problem',
        args: ['template', 'validate', '-f', 'shop.yaml'],
        code: 1,
        refusal: { code: 'TEMPLATE_INVALID', status: 422, errors: [{ path: 'size', line: 3 }] },
      },
      {
        name: 'a route that the server does not have',
        args: ['cluster', 'get', 'none'],
        code: 4,
        refusal: { code: 'ROUTE_NOT_FOUND', status: 404, requestId: 'req-1' },
      },
      {
        name: 'an error from the CLI itself',
        args: ['template', 'sync', '-f', 'none.yaml'],
        code: 1,
        refusal: { code: 'FAILED', title: expect.stringContaining('none.yaml') },
      },
      {
        name: 'wrong usage',
        args: ['cluster', 'get'],
        code: 2,
        refusal: { code: 'USAGE', help: 'quorate cluster get --help' },
      },
      {
        name: 'an unreachable server',
        args: ['cluster', 'list', '--endpoint', 'http://127.0.0.1:9'],
        code: 9,
        refusal: { code: 'UNREACHABLE' },
      },
    ])('for $name', async ({ args, code, refusal }) => {
      server.on('POST tenants/acme/templates:validate', {
        status: 422,
        body: problem(422, 'TEMPLATE_INVALID', 'The template is not valid', {
          errors: [{ path: 'size', line: 3, code: 'X', reason: 'is unknown', remedy: '' }],
        }),
      });
      expect(await terminal.run(...args, '-o', format)).toBe(code);
      expect(terminal.stdout).toBe('');
      expect(terminal.stderr.trimEnd()).not.toContain('\n');
      expect(JSON.parse(terminal.stderr)).toMatchObject({ ...refusal, exitCode: code });
    });
  });

  test('prints the first of many errors', async () => {
    const fault = (_: unknown, line: number) => ({
      line,
      path: '',
      code: 'X',
      reason: 'is wrong',
      remedy: '',
    });
    const errors = Array.from({ length: 30 }, fault);
    server.on('POST tenants/acme/templates:validate', {
      status: 422,
      body: problem(422, 'TEMPLATE_INVALID', 'It is not valid', { errors }),
    });
    expect(await terminal.run('template', 'validate', '-f', 'shop.yaml')).toBe(1);
    expect(terminal.stderr.match(/is wrong/g)).toHaveLength(10);
    expect(terminal.stderr).toContain('\n  and 20 more; use -o json to list all\n');
  });

  test('an unreachable server exits with 9, and a foreign response is reported as such', async () => {
    server.on('GET tenants/acme/clusters', { status: 502, body: '<html>bad gateway</html>' });
    expect(await terminal.run('cluster', 'list')).toBe(9);
    expect(terminal.stderr).toContain('the response is not from a Quorate server');
    await server.stop();
    expect(await terminal.run('cluster', 'list')).toBe(9);
    expect(terminal.stderr).toContain('cannot be reached\n  connect ECONNREFUSED');
    server = await FakeApiServer.start();
  });

  test.each([
    [['clutser', 'list'], 'Did you mean cluster?'],
    [['cluster', 'get'], 'Next: quorate cluster get --help'],
    [['cluster', 'pause-upgrade', 'shop'], 'Next: rerun the command with --reason <text>\n'],
    [['get', 'clusters'], 'Next: quorate cluster list\n'],
    [['describe', 'cluster', 'shop'], 'Next: quorate cluster status shop\n'],
    [['backup', 'list', 'shop'], 'Next: quorate backup list --cluster shop\n'],
    [['tenant', 'quota', 'acme'], 'Next: quorate tenant quota --tenant acme\n'],
    [['cluster', 'scale', 'shop', 'l'], 'for a managed control plane, use quorate cluster resize\n'],
    [['get', 'weather'], 'Next: quorate --help'],
    [['cluster', 'kubeconfig', 'shop', '--ttl', '2d'], 'Next: --ttl 24h at most'],
    [['cluster', 'list', '-o', 'xml'], 'use -o table|wide|json|yaml|name'],
    [['template', 'sync', '-f', 'shop.yaml', '--timeout', 'soon'], 'is not a duration'],
    [['operation', 'list', '--limit', '0'], 'is not a valid row count'],
  ])('%p is a usage error', async (args, told) => {
    expect(await terminal.run(...args)).toBe(2);
    expect(terminal.stderr).toContain(told);
    expect(terminal.stdout).toBe('');
  });
});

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
    [['provider', 'revoke-agent', 'rack', 'a-1'], 'DELETE tenants/acme/providers/rack/agents/a-1', undefined],
    [['token', 'revoke', 'ci'], 'DELETE tenants/acme/tokens/ci', undefined],
    [['support', 'end', 's-1'], 'DELETE tenants/acme/support-sessions/s-1', undefined],
    [['support', 'allow'], 'PUT tenants/acme/support-consent', {}],
    [['support', 'disallow'], 'DELETE tenants/acme/support-consent', undefined],
    [['machine-class', 'delete', 'big'], 'DELETE tenants/acme/machine-classes/big', undefined],
  ])('%p sends the expected request and prints no secret on stderr', async (args, route, body) => {
    server.on(route, {
      status: body === undefined ? 204 : 201,
      body: body && {
        clusters: null,
        validFrom: null,
        ...body,
        token: 's3cret',
        expiresAt: null,
        revokedAt: null,
      },
    });
    expect([await terminal.run(...args), terminal.stderr.includes('Error')]).toEqual([0, false]);
    expect(server.asked.map((asked) => [`${asked.method} ${asked.path}`, asked.body])).toEqual([
      [route, body],
    ]);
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
