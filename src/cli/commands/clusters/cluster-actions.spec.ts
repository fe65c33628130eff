/** The commands that show clusters: get, list, status and explain. */
import { fakeOperation, type FakeApiServer } from '../../../../test/fakes/api-server';
import { CLUSTER, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const EXPLAIN = {
  cluster: 'shop',
  state: 'Ready',
  summary: 'settled',
  verdict: CLUSTER.verdict,
  advice: [],
  next: [],
  waiting: [],
  refused: [],
  replacements: [],
  lostWrites: null,
  transfer: null,
  conditions: [],
  maintenance: {
    window: null,
    planned: [],
    upgradeOrder: 'normal',
    holds: [],
    renewal: null,
    override: null,
  },
};

test('get shows the running versions, the verdict and the command that it advises', async () => {
  const verdict = { status: 'unavailable', message: 'It is down.', next: 'Resume it.', action: 'resume' };
  const runningVersions = { talos: ['1.13.8', '1.13.9'], kubernetes: ['1.36.0'] };
  server.on('GET tenants/acme/clusters/shop', { body: { ...CLUSTER, verdict, runningVersions } });
  expect(await terminal.run('cluster', 'get', 'shop')).toBe(0);
  expect(terminal.stdout.split('\n').slice(0, 5)).toEqual([
    'shop: Unavailable. It is down.',
    '  Resume it.',
    '  The tenant can run: quorate cluster resume shop',
    'Control plane: managed xs',
    'Versions: Talos 1.13.8 → 1.13.9, Kubernetes 1.36.0',
  ]);
});

test('in an incident, explain leads with the verdict and leaves out what contradicts it', async () => {
  const since = new Date(terminal.now() - 180_000).toISOString();
  const verdict = { status: 'at-risk', message: 'It is serving.', next: '', action: null, since };
  const unmet = (type: string) => ({ type, status: 'False', reason: 'NotServing', message: '1 of 3' });
  const conditions = ['Ready', 'Available', 'EtcdHealthy'].map(unmet);
  server.on('GET tenants/acme/clusters/shop/explain', {
    body: {
      ...EXPLAIN,
      state: 'Degraded',
      summary: 'creating machines',
      verdict,
      conditions,
    },
  });
  await terminal.run('cluster', 'explain', 'shop');
  expect(terminal.stdout).toBe(
    'shop: At risk for 3m. It is serving.\nUnmet conditions\n  ✗ EtcdHealthy (Not serving): 1 of 3\n',
  );
});

test('list reads every page, and prints a table, JSON, or names', async () => {
  server.on('GET tenants/acme/clusters', ({ path: asked }) =>
    asked.includes('pageToken=more')
      ? { body: { items: [{ ...CLUSTER, name: 'web' }], nextPageToken: '' } }
      : { body: { items: [CLUSTER], nextPageToken: 'more' } },
  );
  expect(await terminal.run('cluster', 'list')).toBe(0);
  expect(terminal.stdout).toBe(
    'NAME   HEALTH   CONTROL PLANE   TALOS    KUBERNETES   AGE   WORKERS\n' +
      'shop   Ready    managed xs      1.13.9   1.36.0       60m   -\n' +
      'web    Ready    managed xs      1.13.9   1.36.0       60m   -\n',
  );
  await terminal.run('cluster', 'list', '-o', 'name');
  expect(terminal.stdout).toBe('cluster/shop\ncluster/web\n');
  await terminal.run('cluster', 'list', '-o', 'json');
  expect(JSON.parse(terminal.stdout)).toEqual({ items: [CLUSTER, { ...CLUSTER, name: 'web' }] });
  expect(server.asked[0]?.token).toBe('t0ken');
});

test('an empty list prints nothing on stdout and a suggestion on stderr', async () => {
  server.on('GET tenants/acme/clusters', { body: { items: [], nextPageToken: '' } });
  expect(await terminal.run('cluster', 'list')).toBe(0);
  expect([terminal.stdout, terminal.stderr]).toEqual(['', expect.stringContaining('cluster create')]);
});

test('status and a waiting backup create show the backup age and why an attempt failed', async () => {
  const ago = (minutes: number): string => new Date(terminal.now() - minutes * 60_000).toISOString();
  const lastFailure = { at: ago(1), message: 'the backup store is full' };
  const backup = {
    newestAt: ago(12),
    intervalSeconds: 600,
    wantedIntervalSeconds: 300,
    transfer: null,
    lastFailure,
  };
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
"shop: Ready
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
  const body = { ...EXPLAIN, refused };
  server.on('GET tenants/acme/clusters/shop/explain', { body });
  await terminal.run('cluster', 'explain', 'shop');
  expect(terminal.stdout).toBe(
    'shop: Ready\nProgress: settled\nRefused\n  remove m2: quorum  n 3, healthy 2\n',
  );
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
  const body = { ...EXPLAIN, replacements: [{ ...replaced, attempt: 2, outcome: 'Replacing' }, replaced] };
  server.on('GET tenants/acme/clusters/shop/explain', { body });
  await terminal.run('cluster', 'explain', 'shop');
  const why = 'its provider no longer has it (MachineGone)  unhealthy 1, maxUnhealthy 1';
  expect(terminal.stdout).toBe(
    `shop: Ready\nProgress: settled\nReplaced machines\n  shop-cp-2 Replacing, attempt 2, 0s ago: ${why}\n  shop-cp-2 Replaced, 0s ago: ${why}\n`,
  );
});

test('explain names the writes that a rebuild has lost', async () => {
  const from = '2026-06-01T11:00:00.000Z';
  const until = '2026-06-01T11:30:00.000Z';
  const lostWrites = { from, until, endedAt: fakeOperation().createdAt };
  server.on('GET tenants/acme/clusters/shop/explain', { body: { ...EXPLAIN, lostWrites } });
  await terminal.run('cluster', 'explain', 'shop');
  expect(terminal.stdout).toContain(
    `Restored from a backup\n  0s ago: writes from ${from} until ${until} are lost\n`,
  );
});

test('explain shows a halt once, with who must act', async () => {
  const advice = {
    on: 'cp-1',
    cause: 'UpgradeHalted',
    message: 'the upgrade failed',
    actor: 'platform',
    action: 'Retry it.',
  };
  server.on('GET tenants/acme/clusters/shop/explain', {
    body: {
      ...EXPLAIN,
      advice: [advice],
      waiting: [
        { on: 'cp-1', cause: 'UpgradeHalted', message: 'the upgrade failed. Wait.' },
        { on: 'w-1', cause: 'Booting', message: 'booting' },
      ],
    },
  });
  expect(await terminal.run('cluster', 'explain', 'shop')).toBe(0);
  expect(terminal.stdout).toContain(
    'Stuck\n  cp-1: the upgrade failed\n    [platform] Retry it.\nWaiting\n  w-1: booting\n',
  );
});

test('template history lists an earlier revision, and template export prints it', async () => {
  const items = [{ generation: 3, until: '2026-06-01T11:55:00.000Z', changedBy: 'token:ann' }];
  server
    .on('GET tenants/acme/clusters/shop/revisions', { body: { items } })
    .on('GET tenants/acme/clusters/shop/template', { body: { template: 'kind: Cluster\n', files: {} } });
  expect(await terminal.run('template', 'history', 'shop')).toBe(0);
  expect(terminal.stdout).toContain('token:ann');
  expect(await terminal.run('template', 'export', 'shop', '--generation', '3')).toBe(0);
  expect(server.asked.at(-1)?.path).toContain('template?generation=3');
});
