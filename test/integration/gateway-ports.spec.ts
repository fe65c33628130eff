/** A sync is refused if it needs a gateway port and none is free. */
import { randomUUID } from 'node:crypto';
import { managedTemplate } from '../support/api';
import { booted, createLinkFixture, type LinkFixture } from '../support/link-fixture';

let world: LinkFixture;
const linked = randomUUID();
const direct = randomUUID();

async function sync(name: string, workers?: string) {
  const template = managedTemplate(name) + (workers === undefined ? '' : `---\nkind: Workers\n${workers}\n`);
  const { status, body } = await world.send('POST', 'templates:sync?accept=destroy', {
    template,
    fileName: 'a.yaml',
  });
  return status < 300 ? 'accepted' : body;
}

beforeAll(async () => {
  world = await createLinkFixture({ KUBE_GATEWAY_CLUSTER_PORTS: '20000-20000' });
  for (const id of [linked, direct]) {
    await world.join(booted((await world.token()).token, id));
  }
  await world.api.sql.query(
    `UPDATE machines SET link_address = NULL, labels = '{"site": "rack"}' WHERE id = $1`,
    [direct],
  );
  await world.send('POST', 'machine-classes', { name: 'rack', selector: { site: 'rack' } });
});
afterAll(() => world.close());

test('a direct worker is accepted while a port is free, and by the cluster that has the last one', async () => {
  expect(await sync('first', `machines: [${direct}]`)).toBe('accepted');
  await world.api.sql.query('UPDATE clusters SET gateway_port = 20000');
  expect(await sync('first')).toBe('accepted');
  expect(await sync('first', `machines: [${direct}]`)).toBe('accepted');
  expect(await sync('first')).toBe('accepted');
});

test('without a free port, a cluster is created, and gets a linked worker', async () => {
  expect(await sync('second')).toBe('accepted');
  expect(await sync('second', `machines: [${linked}]`)).toBe('accepted');
});

test.each([
  ['a direct worker for a new cluster', 'third', `machines: [${direct}]`],
  ['a direct worker for a running cluster', 'second', `machines: [${linked}, ${direct}]`],
  ['a class that selects only direct machines', 'third', 'machineClass: {name: rack, size: 1}'],
])('without a free port, %s is refused with the place and the fix', async (_, name, workers) => {
  expect(await sync(name, workers)).toMatchObject({
    code: 'NO_GATEWAY_PORT',
    errors: [{ file: 'a.yaml', line: 14, remedy: expect.stringContaining('KUBE_GATEWAY_CLUSTER_PORTS') }],
  });
});
