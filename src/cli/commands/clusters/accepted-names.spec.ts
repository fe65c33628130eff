/** The names of objects that the commands accept. */
import type { FakeApiServer } from '../../../../test/fakes/api-server';
import { CLUSTER, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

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
