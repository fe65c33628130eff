import { readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { FakeApiServer } from '../../../../test/fakes/api-server';
import { useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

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

test.each(['kubeconfig', 'talosconfig'])(
  'a %s on stdout that ends early has a warning on stderr',
  async (kind) => {
    server.on(`POST tenants/acme/clusters/shop/${kind}`, {
      status: 201,
      body: { [kind]: 'config\n', expiresAt: '2026-06-01T20:00:00Z', warning: 'It ends with your login.' },
    });
    await terminal.run('cluster', kind, 'shop', '--ttl', '8h');
    expect([terminal.stdout, terminal.stderr]).toEqual(['config\n', 'Warning: It ends with your login.\n']);
  },
);

test.each([
  [false, 'get nodes'],
  [true, 'auth can-i --list'],
])('a kubeconfig with guest: %s is followed by kubectl %s', async (guest, command) => {
  server.on('POST tenants/acme/clusters/shop/kubeconfig', {
    status: 201,
    body: { kubeconfig: 'clusters: [{name: shop}]\n', expiresAt: '2026-06-01T20:00:00Z', guest },
  });
  await terminal.run('cluster', 'kubeconfig', 'shop', '--file', 'kc');
  expect(terminal.stderr).toContain(`kubectl --kubeconfig kc ${command}`);
});
