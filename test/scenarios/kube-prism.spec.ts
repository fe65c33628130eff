/** Connections through KubePrism carry no SNI. They reach their cluster at the endpoint that its machines were given. */
import { once } from 'node:events';
import { connect } from 'node:tls';
import { Test, type TestingModule } from '@nestjs/testing';
import { KubeGatewayModule } from '../../src/app/kube-gateway.module';
import { PlatformModule } from '../../src/app/platform.module';
import { parseConfigDocuments, valueAt } from '../../src/domain/machine-config/config-document';
import { ClientIdentities } from '../../src/infrastructure/talos/connection/client-identities';
import { GrpcTalosMachines } from '../../src/infrastructure/talos/grpc-talos-machines';
import { splitEndpoint } from '../../src/platform/network/machine-dialer';
import { loadConfig } from '../../src/platform/config/config';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { Metrics } from '../../src/platform/metrics/metrics';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { freePort } from '../support/free-port';
import { startKubePrism } from '../support/kube-prism';
import { eventually } from '../support/reconcile-fixture';

const now = () => new Date();
const talos = new GrpcTalosMachines({ identities: new ClientIdentities(now) });
let world: ClusterFixture;
let gateway: TestingModule;
let sharedPort: number;
/** The range has one port: `first` gets it, and `second` has the config of a cluster without one. */
let first: string;
let second: string;

const succeeds = (id: string, kind: string) =>
  eventually(kind, async () => (await world.operation(id, kind)) === 'Succeeded', LIMIT_MS);

beforeAll(async () => {
  sharedPort = await freePort();
  const ownPort = await freePort();
  world = await ClusterFixture.start({
    KUBE_GATEWAY_PORT: `${sharedPort}`,
    KUBE_GATEWAY_ADDRESS: `127.0.0.1:${sharedPort}`,
    KUBE_GATEWAY_CLUSTER_PORTS: `${ownPort}-${ownPort}`,
  });
  gateway = await Test.createTestingModule({
    imports: [PlatformModule.withConfig(loadConfig(world.env), new Metrics()), KubeGatewayModule],
  }).compile();
  await gateway.init();
  await gateway.get(Lifecycle).start();
  world.gatewayPortOnDemand = false;
  await succeeds((first = await world.create('first', 's', 1)), 'create');
  await succeeds((second = await world.create('second', 's', 1)), 'create');
}, 2 * LIMIT_MS);
afterAll(async () => {
  talos.close();
  await gateway.get(Lifecycle).stop();
  await gateway.close();
  await world.stop();
}, LIMIT_MS);

/** What the cluster's machine runs with. Talos derives issuer and audience from the endpoint unless flags set them. */
async function running(id: string) {
  const [hostname] = await world.machines(id);
  const { talosEndpoint = '', kubernetesEndpoint = '' } =
    world.cloud.list().find(({ ref }) => ref === hostname) ?? {};
  const text = await talos.readConfig({
    talosEndpoint,
    kubernetesEndpoint,
    role: 'control-plane',
    secrets: await world.secrets(id),
  });
  const [config = {}] = parseConfigDocuments(text);
  const endpoint = valueAt(config, 'cluster.controlPlane.endpoint') as string;
  const tokens = ['service-account-issuer', 'api-audiences'].map(
    (flag) => valueAt(config, `cluster.apiServer.extraArgs.${flag}`) ?? endpoint,
  );
  return {
    endpointPort: Number(new URL(endpoint).port),
    directPort: splitEndpoint(kubernetesEndpoint).port,
    tokens,
  };
}

/** How many handshakes reach an API server with a certificate from that cluster's CA. */
async function handshakes(id: string, upstreams: number[], attempts: number, servername?: string) {
  const ca = (await world.secrets(id)).certs.k8s.crt;
  const balancer = await startKubePrism(upstreams);
  let succeeded = 0;
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    const socket = connect({ host: '127.0.0.1', port: balancer.port, ca, servername });
    succeeded += await once(socket, 'secureConnect').then(
      () => 1,
      () => 0,
    );
    socket.destroy();
  }
  balancer.close();
  return succeeded;
}

const opens = (id: string, port: number) =>
  eventually('the port opens', async () => (await handshakes(id, [port], 1)) === 1);

test('200 of 200 connections succeed, with the gateway alone and beside a direct route', async () => {
  const { endpointPort, directPort } = await running(first);
  await opens(first, endpointPort);
  expect(await handshakes(first, [endpointPort], 200)).toBe(200);
  expect(await handshakes(first, [endpointPort, directPort], 200)).toBe(200);
  expect(await handshakes(first, [sharedPort], 5)).toBe(0);
});

test("a cluster's port leads to that cluster whatever the SNI says", async () => {
  const { endpointPort } = await running(first);
  expect(await handshakes(first, [endpointPort], 1, 'localhost')).toBe(1);
  expect(await handshakes(second, [endpointPort], 1, 'second.clusters.test')).toBe(0);
  expect(await handshakes(second, [sharedPort], 1, 'second.clusters.test')).toBe(1);
});

test(
  'a running cluster moves to its own port, and to another shared port, with the same issuer',
  async () => {
    const before = await running(second);
    expect(before.endpointPort).toBe(sharedPort);
    expect(await world.events(second, 'NoGatewayPort')).toHaveLength(1);
    const { endpointPort } = await running(first);
    await world.delete(first);
    await eventually('the port is free', async () => (await world.state(first)) === undefined, LIMIT_MS);

    // As the migration leaves an existing cluster.
    await world.sql.query('UPDATE clusters SET gateway_port_tried_at = NULL, issuer = NULL');
    await world.operate(second, 'update');
    await succeeds(second, 'update');
    expect(await running(second)).toEqual({ ...before, endpointPort });
    await opens(second, endpointPort);

    world.env = { ...world.env, KUBE_GATEWAY_ADDRESS: '127.0.0.1:6443' };
    await world.patch(second, 'machine: {features: {kubePrism: {enabled: false}}}');
    await world.restartWorker();
    await world.operate(second, 'update');
    await succeeds(second, 'update');
    expect(await running(second)).toEqual({ ...before, endpointPort: 6443 });
  },
  3 * LIMIT_MS,
);

test(
  'a new cluster has no port, its first direct worker waits for one, and its control plane keeps its config',
  async () => {
    world.gatewayPortOnDemand = true;
    const third = await world.create('third', 's', 1);
    await succeeds(third, 'create');
    const [controlPlane = ''] = await world.machines(third);
    const before = await world.stepsOn(controlPlane);
    expect(await running(third)).toMatchObject({
      endpointPort: 6443,
      tokens: Array(2).fill(`https://quorate-issuer-${third}.kube-system.svc`),
    });
    expect(await world.events(third, 'NoGatewayPort')).toEqual([]);

    await world.addWorker(third, 'workers');
    await world.operate(third, 'update');
    await eventually(
      'the worker waits',
      async () => (await world.explain(third)).includes('needs a gateway port'),
      LIMIT_MS,
    );
    // The status shows the wait before the first attempt ends, which would overwrite the update below.
    await eventually(
      'no port is found',
      async () => (await world.events(third, 'NoGatewayPort')).length > 0,
      LIMIT_MS,
    );
    await world.sql.query(
      'UPDATE clusters SET gateway_port = NULL, gateway_port_tried_at = CASE WHEN id <> $1 THEN now() END',
      [third],
    );
    await world.hint(third);
    await succeeds(third, 'update');
    const { rows } = await world.sql.query(
      'SELECT FROM clusters WHERE id = $1 AND gateway_port IS NOT NULL AND issuer IS NOT NULL',
      [third],
    );
    expect([rows.length, await world.stepsOn(controlPlane)]).toEqual([1, before]);
  },
  3 * LIMIT_MS,
);
