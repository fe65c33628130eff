import { fakeOperation, type FakeApiServer } from '../../../../test/fakes/api-server';
import { PREVIEW, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const NEW = { ...PREVIEW, cluster: 'shop', action: 'create', managed: true, groups: [] };
const ACCEPTED = { status: 202, body: { ...fakeOperation(), warnings: [] } };
const POOL = { machineSet: 'batch', role: 'worker', machines: 0, effect: 'install', reboot: [], diff: '' };

test.each([
  ['creates a managed cluster without a pool says', NEW, true],
  ['creates one with a pool at zero does not say', { ...NEW, groups: [POOL] }, false],
  ['creates a self-hosted cluster does not say', { ...NEW, managed: false }, false],
  ['updates a cluster does not say', { ...NEW, action: 'update' }, false],
])('a sync that %s that it has no workers', async (_, preview, isSaid) => {
  server.on('POST tenants/acme/templates:preview', { body: preview });
  server.on('POST tenants/acme/templates:sync', ACCEPTED);
  expect(await terminal.run('template', 'sync', '-f', 'shop.yaml')).toBe(0);
  const hint = 'shop has no workers, so pods stay Pending. Add a Workers document to the template.';
  expect(terminal.stderr.includes(hint)).toBe(isSaid);
});

test('cluster create without workers names the command that adds a pool', async () => {
  server.on('POST tenants/acme/clusters', ({ path }) => (path.includes('dryRun') ? { body: NEW } : ACCEPTED));
  expect(await terminal.run('cluster', 'create', 'shop')).toBe(0);
  expect(terminal.stderr).toContain('Add some: quorate cluster pool add shop POOL --class CLASS');
});
