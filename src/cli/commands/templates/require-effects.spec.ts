import type { FakeApiServer } from '../../../../test/fakes/api-server';
import { PREVIEW, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const SHOP = 'tenants/acme/clusters/shop';

test.each([
  'template diff -f shop.yaml',
  'template sync -f shop.yaml --dry-run',
  'template sync -f shop.yaml --yes',
  'cluster pool remove shop db --yes',
  'cluster set authorized-networks shop 192.0.2.0/24',
  'cluster upgrade shop --kubernetes v1.37.1',
  'cluster upgrade shop --kubernetes v1.37.1 --dry-run',
])('%s names a server whose preview has no effects as older, and changes nothing', async (command) => {
  const body = { ...PREVIEW, allowed: true, operations: ['upgrade'], effects: undefined };
  server
    .on(`GET ${SHOP}`, { body: { id: 'id', generation: 1 } })
    .on(`GET ${SHOP}/template`, { body: { template: 'kind: Cluster\nname: shop\n', files: {} } })
    .on('POST tenants/acme/templates:preview', { body })
    .on('POST tenants/acme/templates:sync', { body })
    .on(`POST ${SHOP}:remove-pool`, { body })
    .on(`POST ${SHOP}/upgrade:plan`, { body });
  expect(await terminal.run(...command.split(' '))).toBe(1);
  expect(terminal.stderr).toMatch(/^Error: the server is older than this CLI; nothing was changed\n/);
  const posts = server.asked.filter(({ method }) => method === 'POST').map(({ path }) => path);
  expect(posts).toEqual([expect.stringMatching(/:preview$|:plan$|dryRun=true$/)]);
});
