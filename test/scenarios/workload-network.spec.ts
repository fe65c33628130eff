/** What Quorate does with the networks that machines report: MTU, address clashes and KubeSpan peers. */
import { ClientIdentities } from '../../src/infrastructure/talos/connection/client-identities';
import { GrpcTalosMachines } from '../../src/infrastructure/talos/grpc-talos-machines';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

jest.setTimeout(2 * LIMIT_MS);

let world: ClusterFixture;
let id: string;
const talos = new GrpcTalosMachines({ identities: new ClientIdentities(() => new Date()) });
const explains = (text: string): Promise<unknown> =>
  eventually(text, async () => (await world.explain(id)).includes(text), LIMIT_MS);

async function addWorker(set: string, network: NonNullable<ClusterFixture['hardware']['network']>) {
  world.hardware = { network };
  const setId = await world.addWorker(id, set);
  await world.hint(id);
  await eventually('the machine exists', async () => world.cloud.list().some(({ ref }) => ref.includes(set)));
  return setId;
}

async function configOf(role: 'control-plane' | 'worker', name: string): Promise<string> {
  const machine = world.cloud.list().find(({ ref }) => ref.includes(name));
  const { talosEndpoint = '', kubernetesEndpoint = '' } = machine ?? {};
  return talos.readConfig({ talosEndpoint, kubernetesEndpoint, role, secrets: await world.secrets(id) });
}

beforeAll(async () => {
  world = await ClusterFixture.start();
  world.hardware = {
    network: { addresses: ['10.16.0.7/16'], gateway: '10.16.0.1', mtu: 1400, nat: 'platform' },
  };
  id = await world.create('shop', 's', 1);
  await eventually('Ready', async () => (await world.operation(id, 'create')) === 'Succeeded', LIMIT_MS);
});
afterAll(async () => {
  talos.close();
  await world.stop();
});

test('a machine on a link of 1400 gets a KubeSpan MTU of 1320', async () => {
  expect(await configOf('control-plane', '-cp-')).toMatch(/kind: KubeSpanConfig\nenabled: true\nmtu: 1320\n/);
});

test("a worker behind another NAT is reported, and a patch cannot give it the platform's address", async () => {
  const setId = await addWorker('home', { addresses: ['192.168.1.5/24'], nat: 'home' });
  await explains('KubeSpan is down between');
  expect(await world.state(id)).toBe('Ready');
  expect(await world.explain(id)).not.toContain('10.16.0.');
  await world.patch(
    id,
    'machine: {network: {interfaces: [{interface: eth1, addresses: [10.16.0.7/24]}]}}',
    setId,
  );
  await world.operate(id, 'update');
  await explains("the address 10.16.0.7 is in use on the control plane's network");
  expect(await configOf('worker', 'home')).not.toMatch(/10\.16\.0\.7|mtu/);
});

test("a worker with the address of the control plane's gateway gets no config", async () => {
  await addWorker('clash', { addresses: ['10.16.0.1/24'] });
  await explains("config not applied: the address 10.16.0.1 is in use on the control plane's network");
  expect(world.cloud.list().find(({ ref }) => ref.includes('clash'))?.state).toBe('maintenance');
});

test('a control plane inside the Service subnet gets no config until its tenant has chosen another subnet', async () => {
  world.hardware = { network: { addresses: ['10.101.7.2/24'], gateway: '10.101.7.1' } };
  id = await world.create('covered', 's', 1);
  await explains('config not applied: the Service subnet 10.96.0.0/12 contains the address of this machine');
  expect(await world.explain(id)).not.toContain('10.101.');
  const content = 'cluster: {network: {serviceSubnets: [172.21.0.0/20]}}';
  await world.patch(id, content);
  await world.sql.query(
    `UPDATE clusters SET spec = spec || $2::jsonb, generation = generation + 1 WHERE id = $1`,
    [id, { patches: [{ name: 'services', content }] }],
  );
  await world.hint(id);
  await eventually('Ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
});
