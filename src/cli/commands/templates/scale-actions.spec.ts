import type { FakeApiServer } from '../../../../test/fakes/api-server';
import { CLUSTER, MACHINE, PREVIEW, useCli } from '../../../../test/fakes/cli';
import type { FakeTerminal } from '../../../../test/fakes/terminal';

let server: FakeApiServer;
let terminal: FakeTerminal;
useCli((cli) => ({ server, terminal } = cli));

const GENERAL = { name: 'general', machineClass: 'small', size: 2 };
const withPools = (...pools: object[]) =>
  server.on('GET tenants/acme/clusters/shop', { body: { ...CLUSTER, pools } });

test('pool list shows the class, the size and the ready machines of each pool', async () => {
  withPools(GENERAL, { name: 'gpu', machineClass: 'large', size: null });
  const items = [MACHINE, { ...MACHINE, set: 'general' }, { ...MACHINE, set: 'general', ready: false }];
  server.on('GET tenants/acme/clusters/shop/machines', { body: { items } });
  await terminal.run('cluster', 'pool', 'list', 'shop');
  expect(terminal.stdout.replace(/ +/g, ' ')).toBe(
    'NAME CLASS WORKERS READY\ngeneral small 2 1\ngpu large unlimited 0\n',
  );
});

test('get shows the health and the versions, then the endpoint and the pools', async () => {
  withPools(GENERAL);
  await terminal.run('cluster', 'get', 'shop');
  expect(terminal.stdout).toMatch(
    /^shop: Ready\n.*\nVersions: .*\nEndpoint: shop.example\nWorker pools: general \(2 x small\)\n/,
  );
});

test.each(['scale shop --workers 0', 'scale shop general=0', 'pool scale shop pool/general 0'])(
  '%s scales the pool general to 0',
  async (line) => {
    withPools(GENERAL).on('POST tenants/acme/clusters/shop:scale', { body: PREVIEW });
    expect(await terminal.run('cluster', ...line.split(' '), '--dry-run')).toBe(0);
    expect(server.asked.at(-1)?.body).toEqual({ machines: { general: 0 } });
  },
);

test.each([
  [[], 'shop has no worker pool'],
  [[GENERAL, { name: 'gpu' }], 'shop has several pools: general, gpu'],
])('scale --workers with the pools %j is a usage error', async (pools, text) => {
  withPools(...pools);
  expect(await terminal.run('cluster', 'scale', 'shop', '--workers', '3')).toBe(2);
  expect(terminal.stderr).toContain(text);
});

test.each([
  ['general --max 8', { min: 2, max: 8 }],
  ['general --min 1', { min: 1, max: 4 }],
  ['fixed --max 8', { min: 0, max: 8 }],
])('with a range of 2 to 4 for general, pool autoscale %s asks for %j', async (line, range) => {
  withPools({ ...GENERAL, autoscale: { min: 2, max: 4 } }, { ...GENERAL, name: 'fixed' }).on(
    'POST tenants/acme/clusters/shop:scale',
    { body: PREVIEW },
  );
  expect(await terminal.run('cluster', 'pool', 'autoscale', 'shop', ...line.split(' '), '--dry-run')).toBe(0);
  expect(Object.values((server.asked.at(-1)?.body as { autoscale: object }).autoscale)).toEqual([range]);
});
