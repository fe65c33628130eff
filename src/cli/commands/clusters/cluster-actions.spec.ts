import { readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fakeOperation, type FakeApiServer } from '../../../../test/fakes/api-server';
import { CLUSTER, MACHINE, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

describe('cluster', () => {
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
    const lists = { next: [], waiting: [], refused: [], replacements: [] };
    const conditions = ['Ready', 'Available', 'EtcdHealthy'].map(unmet);
    server.on('GET tenants/acme/clusters/shop/explain', {
      body: {
        ...lists,
        cluster: 'shop',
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
      `shop: Ready\nProgress: settled\nReplaced machines\n  shop-cp-2 Replacing, attempt 2, 0s ago: ${why}\n  shop-cp-2 Replaced, 0s ago: ${why}\n`,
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
    [
      '--replace-discovery-identity asks for that',
      ['--replace-discovery-identity'],
      { replaceDiscoveryIdentity: true },
    ],
  ])('rotate-ca %s', async (_, flags, grace) => {
    server.on('POST tenants/acme/clusters/shop:rotate-ca', {
      status: 202,
      body: fakeOperation({ kind: 'rotate-ca' }),
    });
    const line = ['cluster', 'rotate-ca', 'shop', '--reason', 'leaked', '--confirm', 'shop', ...flags];
    expect([await terminal.run(...line), terminal.stderr.includes('Error')]).toEqual([0, false]);
    expect(server.asked.at(-1)?.body).toEqual({ reason: 'leaked', ...grace });
  });

  test('rotate-ca on a terminal shows the preview before it asks, and sends nothing else for a wrong name', async () => {
    const consequences = [{ what: 'Ends all earlier bootstrap tokens.', destructive: true }];
    server.on('POST tenants/acme/clusters/shop:rotate-ca', { body: { consequences } });
    Object.assign(terminal, { stdinIsTty: true, stderrIsTty: true, answers: ['nope'] });
    expect(await terminal.run('cluster', 'rotate-ca', 'shop', '--reason', 'theft')).toBe(1);
    expect(terminal.stderr).toContain('Ends all earlier bootstrap tokens.');
    expect(server.asked.filter(({ method }) => method === 'POST')).toHaveLength(1);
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

test('a rollout that is resumed in a paused cluster names that pause', async () => {
  const clusterPause = { by: 'token:ann', at: '2026-06-01T11:55:00.000Z', reason: 'sale' };
  const versions = { talosVersion: '1.13.9', kubernetesVersion: '1.36.0' };
  server.on('POST tenants/acme/clusters/shop/upgrade:resume', {
    body: { cluster: 'shop', state: 'Running', ...versions, hold: null, clusterPause, conditions: [] },
  });
  await terminal.run('cluster', 'rollout', 'resume', 'shop');
  expect(terminal.stdout).toContain('shop: Running\nThe whole cluster is paused by token:ann 5m ago: sale\n');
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

test.each([
  ['machines', 'machine list', 'status'],
  ['maintenance', 'window show', 'start'],
  ['start-maintenance', 'window start', 'shop'],
  ['postpone-maintenance', 'window postpone', 'shop'],
  ['start-upgrade', 'upgrade', 'shop --talos v1.14.0'],
  ['plan-upgrade', 'upgrade --dry-run', 'shop --talos v1.14.0'],
  ['upgrade-status', 'rollout status', 'shop'],
  ['pause-upgrade', 'rollout pause', 'shop --reason sale'],
  ['resume-upgrade', 'rollout resume', 'shop'],
  ['abort-upgrade', 'rollout abort', 'shop --reason sale'],
  ['retry-upgrade', 'rollout retry', 'shop'],
  ['add-pool', 'pool add', 'shop gpu --class large'],
  ['remove-pool', 'pool remove', 'shop gpu'],
  ['lock-machine', 'machine lock', 'shop w-1 --reason job'],
  ['unlock-machine', 'machine unlock', 'shop w-1'],
  ['protect-machine', 'machine protect', 'shop w-1 --reason disk'],
  ['keep-machine', 'machine protect', 'shop w-1 --reason disk'],
  ['unprotect-machine', 'machine unprotect', 'shop w-1'],
  ['unkeep-machine', 'machine unprotect', 'shop w-1'],
  ['remediate-machine', 'machine replace', 'shop w-1 --reason disk'],
  ['force-delete-machine', 'machine force-delete', 'shop w-1 --reason gone'],
  ['force-end', 'machine force-delete', 'shop w-1 --reason gone'],
  ['restart-kubelet', 'platform restart-kubelet', 'shop cp-1 --reason slow'],
  ['reboot-machine', 'platform reboot', 'shop cp-1 --reason slow'],
  ['power-cycle-machine', 'platform power-cycle', 'shop cp-1 --reason slow'],
  ['defragment', 'platform defragment', 'shop --reason large'],
  ['override-window', 'platform override-window', 'shop --reason fix'],
  ['terminate', 'platform terminate', 'shop --reason ended --yes'],
])('the released name %s sends the same request as %s', async (former, current, rest) => {
  for (const command of [former, current]) {
    await terminal.run('cluster', ...`${command} ${rest}`.split(' '));
  }
  const [first, ...others] = server.asked.map(({ method, path, body }) => [method, path, body]);
  expect(others).toEqual([first]);
});

test("the server's advice has the name of the cluster in place of NAME", async () => {
  const help = 'To delete it, first run: quorate cluster unprotect NAME.';
  server.on('GET tenants/acme/clusters/shop', { body: CLUSTER });
  server.on('DELETE tenants/acme/clusters/shop', {
    status: 409,
    body: { code: 'PROTECTED', title: 'Protected', help },
  });
  await terminal.run('cluster', 'delete', 'shop', '--yes');
  expect(terminal.stderr).toContain('quorate cluster unprotect shop.');
});

describe('machine force-delete --destroy', () => {
  const run = (...flags: string[]) =>
    terminal.run(
      'cluster',
      'machine',
      'force-delete',
      'shop',
      'w-1',
      '--reason',
      'seen',
      '--destroy',
      ...flags,
    );
  const changes = () =>
    server.asked.filter(({ path: asked }) => !asked.includes('dryRun')).map(({ body }) => body);
  beforeEach(() => {
    const consequences = [{ what: 'this destroys an unrelated VM', destructive: true }];
    server.on('POST tenants/acme/clusters/shop/machines/w-1:force-end', ({ path: asked }) => ({
      body: asked.includes('dryRun') ? { consequences } : MACHINE,
    }));
  });

  test('without a confirmation shows the risk, and changes nothing', async () => {
    expect(await run()).not.toBe(0);
    expect(terminal.stderr).toMatch(/destroys an unrelated VM.*--confirm w-1/s);
    expect(changes()).toEqual([]);
  });

  test("with the machine's name approves the deletion", async () => {
    expect(await run('--confirm', 'w-1')).toBe(0);
    expect(changes()).toEqual([{ reason: 'seen', destroy: true }]);
  });
});

test('explain shows a halt once, with who must act', async () => {
  const advice = { on: 'cp-1', message: 'the upgrade failed', actor: 'platform', action: 'Retry it.' };
  server.on('GET tenants/acme/clusters/shop/explain', {
    body: {
      cluster: 'shop',
      state: 'Ready',
      summary: 'ready',
      next: [],
      advice: [advice],
      waiting: [
        { on: 'cp-1', message: 'the upgrade failed. Wait.' },
        { on: 'w-1', message: 'booting' },
      ],
      refused: [],
      replacements: [],
      conditions: [],
    },
  });
  expect(await terminal.run('cluster', 'explain', 'shop')).toBe(0);
  expect(terminal.stdout).toContain(
    'Stuck\n  cp-1: the upgrade failed\n    [platform] Retry it.\nWaiting\n  w-1: booting\n',
  );
});
