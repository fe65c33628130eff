import type { FakeApiServer } from '../../../../test/fakes/api-server';
import { PREVIEW, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const ITEM = { address: '192.0.2.9', state: 'Active', assignedAt: '2026-03-01T00:00:00.000Z' };
const answer = (changes: object = {}) =>
  server.on('GET tenants/acme/clusters/shop/service-addresses', {
    body: {
      items: [ITEM],
      pools: ['web'],
      metallb: 'kind: IPAddressPool\n',
      notice: 'Simulated.',
      ...changes,
    },
  });

test('list shows each address with its state', async () => {
  answer();
  await terminal.run('cluster', 'address', 'list', 'shop');
  expect(terminal.stdout).toMatch(/^ADDRESS +STATE +AGE\n192\.0\.2\.9 +Active +\S+\n$/);
});

test("metallb prints only the objects on the standard output, and the operator's notice beside them", async () => {
  answer();
  expect(await terminal.run('cluster', 'address', 'metallb', 'shop')).toBe(0);
  expect([terminal.stdout, terminal.stderr]).toEqual([
    'kind: IPAddressPool\n',
    expect.stringContaining('Simulated.'),
  ]);
});

test.each([
  [{ items: [], metallb: null }, 'quorate cluster address scale shop 1'],
  [{ metallb: null }, 'no pool of shop is on the provider'],
])('metallb fails for %j with: %s', async (changes, text) => {
  answer(changes);
  expect(await terminal.run('cluster', 'address', 'metallb', 'shop')).toBe(1);
  expect([terminal.stdout, terminal.stderr]).toEqual(['', expect.stringContaining(text)]);
});

test('scale sends the count', async () => {
  server.on('POST tenants/acme/clusters/shop:scale', { body: PREVIEW });
  expect(await terminal.run('cluster', 'address', 'scale', 'shop', '0', '--dry-run')).toBe(0);
  expect(server.asked.at(-1)?.body).toEqual({ serviceAddresses: 0 });
});
