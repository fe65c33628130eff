/** The commands that pause, rotate, terminate or delete a cluster. */
import { fakeOperation, type FakeApiServer } from '../../../../test/fakes/api-server';
import { CLUSTER, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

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
  ['sends the choice of a new signing key', ['--replace-signing-key'], { replaceSigningKey: true }],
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
  const line = ['cluster', 'platform', 'terminate', 'shop', '--reason', 'unpaid', '--force'];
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

test('delete says that the deletion of a paused cluster waits', async () => {
  const pause = { by: 'token:ann', at: '2026-06-01T12:00:00Z', reason: 'lunch' };
  server
    .on('GET tenants/acme/clusters/shop', { body: { ...CLUSTER, pause } })
    .on('DELETE tenants/acme/clusters/shop', { status: 202, body: fakeOperation({ kind: 'delete' }) });
  await terminal.run('cluster', 'delete', 'shop', '--yes');
  expect(terminal.stderr).toContain('shop is paused, so the deletion waits until it is resumed.');
});

test('delete --allow-unprotected sends the waiver, and --yes alone does not', async () => {
  server
    .on('GET tenants/acme/clusters/shop', { body: CLUSTER })
    .on('DELETE tenants/acme/clusters/shop', { status: 202, body: fakeOperation({ kind: 'delete' }) });
  await terminal.run('cluster', 'delete', 'shop', '--yes');
  await terminal.run('cluster', 'delete', 'shop', '--yes', '--allow-unprotected');
  expect(server.asked.filter(({ method }) => method === 'DELETE').map(({ path }) => path)).toEqual([
    'tenants/acme/clusters/shop',
    'tenants/acme/clusters/shop?allowUnprotected=true',
  ]);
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

test('a pause or lock is shown with who set it, when and why', async () => {
  const hold = { by: 'token:ann', at: '2026-06-01T11:55:00.000Z', reason: 'sale' };
  const run = {
    cluster: 'shop',
    state: 'Paused',
    talosVersion: '1.13.9',
    kubernetesVersion: '1.36.0',
    hold,
    clusterPause: null,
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
    await told('rollout', 'status', 'shop'),
    await told('rollout', 'abort', 'shop', '--reason', 'wrong'),
    await told('rollout', 'resume', 'shop'),
  ]).toEqual([
    `shop: Paused by token:ann 5m ago: sale\n${aim}`,
    `shop: Aborted by token:ann 5m ago: sale\n${aim}`,
    `shop: Running\n${aim}`,
  ]);
});

test('a halt is not ascribed to the person who aborted the rollout afterwards', async () => {
  const hold = { by: 'token:ann', at: '2026-06-01T11:55:00.000Z', reason: 'sale' };
  const versions = { talosVersion: '1.13.9', kubernetesVersion: '1.36.0' };
  server.on('GET tenants/acme/clusters/shop/upgrade', {
    body: { cluster: 'shop', state: 'Halted', ...versions, hold, clusterPause: null, conditions: [] },
  });
  await terminal.run('cluster', 'rollout', 'status', 'shop');
  expect(terminal.stdout).toContain('shop: Halted, and also stopped by token:ann 5m ago: sale\n');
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
