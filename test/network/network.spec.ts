/** Machines behind NAT. The tests are the steps of one scenario; README.md says which parts are real. */
import { DEFAULT_CHECK_IMAGE } from '../../src/domain/checks/check-job';
import {
  KONNECTIVITY_IMAGES as IMAGES,
  KONNECTIVITY_PORTS,
  EARLIER_IMAGES,
} from '../../src/domain/konnectivity/konnectivity';
import { LINK_NETWORK, LINK_PORTS, LINK_SERVER } from '../../src/domain/link/link-addresses';
import { METRICS_SERVER_IMAGE } from '../../src/domain/metrics-server/metrics-server-manifest';
import { WEB_MANIFESTS, WEB_PATH } from '../talos/agent-mode/web-manifests';
import { describeAuthorizedNetworks } from './authorized-networks';
import { describeDirectRoutes } from './direct-routes';
import { describeLinkFailover } from './link-failover';
import { describeRevocation } from './revocation';
import { startCloud } from './support/cloud';
import { Cluster } from './support/cluster';
import { eventually, hasTimedOut } from './support/eventually';
import { createNetwork, QUORATE, run, sh, SUPPORT, type Host } from './support/hosts';
import { LINK_PORT, Platform } from './support/platform';
import { describeBrokenPaths, describeWorkloadPath } from './workload-path';
import { describeUnauthenticatedClients } from './unauthenticated-clients';

const IS_LONG = process.env['NETWORK_TEST_LONG'] === 'true';
jest.setTimeout(20 * 60_000);

let platform: Platform;
const hidden = new Cluster('hidden', 0, () => platform);
const registered = new Cluster('registered', 1, () => platform);
const clusters = [hidden, registered];
const hosts = clusters.flatMap(({ controlPlane, worker }) => [controlPlane, worker]);
const checked = IS_LONG ? clusters : [hidden];

const expectConditions = (cluster: Cluster, ...types: string[]): Promise<void> =>
  eventually(() =>
    expect(cluster.conditions()).resolves.toMatchObject(
      Object.fromEntries(types.map((type) => [type, 'True'])),
    ),
  );

const expectLogs = (cluster: Cluster): Promise<void> =>
  eventually(() => expect(cluster.kubectl('logs app')).resolves.toContain('hello from the worker'));

const expectApiAccess = (cluster: Cluster): Promise<void> =>
  eventually(() =>
    expect(cluster.callApiFromPod()).resolves.toContain('system:serviceaccount:default:default'),
  );

async function expectRunningPod(cluster: Cluster, nodes: number): Promise<void> {
  await expectConditions(cluster, 'Ready', 'WorkersReady');
  await cluster.logIn();
  await eventually(() => cluster.deployWorkload());
  await eventually(() => cluster.kubectl('wait --for=condition=Ready pod/app'));
  expect((await cluster.kubectl('get nodes -o name')).split('\n')).toHaveLength(nodes);
}

const connects = async (from: Pick<Host, 'sh'>, host: string, port: number): Promise<boolean> =>
  (await from.sh(`timeout 3 bash -c ': </dev/tcp/${host}/${port}' && echo open || true`)) === 'open';

beforeAll(async () => {
  await createNetwork();
  await run([
    'bash',
    `${SUPPORT}/images.sh`,
    ...(['server', 'agent', 'haproxy'] as const).map(
      (name) => `${IMAGES[name]},${EARLIER_IMAGES.upToRevision3[name]}`,
    ),
    DEFAULT_CHECK_IMAGE,
    METRICS_SERVER_IMAGE,
  ]);
  const all = [...hosts, ...checked.map(({ neighbour }) => neighbour)];
  await startCloud(all, (ref) => (ref.includes(hidden.name) ? hidden : registered).controlPlane);
  [platform] = await Promise.all([Platform.start(), ...all.map((host) => host.start())]);
  await platform.startRole('link');
  await hidden.worker.blockUdp();
});

afterAll(async () => {
  if (hasTimedOut()) {
    process.stderr.write(
      await sh('tail -n 15 /run/sandbox/hosts/*/*.log /run/tmp/*/logs/*.log | cut -c1-400'),
    );
  }
});

test('a worker joins over UDP, and appears with its labels, hardware and kernel log', async () => {
  await Promise.all([
    hidden.bootWorker(),
    registered.bootWorker('--label', 'site=home'),
    hidden.sync({ metricsServer: true }),
    registered.sync({ diskEncryption: true }),
  ]);
  // In place of a second installation: the setting is copied to the cluster at creation, and no machine exists yet.
  await platform.installation.sql(
    'UPDATE clusters SET hidden_nodes = false, konnectivity_default = false WHERE name = $1',
    [registered.name],
  );
  platform.startAgent();
  await eventually(() =>
    expect(registered.describeWorker()).resolves.toMatchObject({
      link: { state: 'Connected', transport: 'udp' },
      labels: { site: 'home' },
      hardware: { cpus: 3, memoryBytes: 4 * 1024 ** 3 },
    }),
  );
  await eventually(() =>
    expect(platform.cli('machine', 'logs', registered.workerId)).resolves.toContain('booted (simulated)'),
  );
});

test('with UDP blocked, a worker falls back to WireGuard over gRPC', async () => {
  await eventually(() =>
    expect(hidden.describeWorker()).resolves.toMatchObject({
      link: { state: 'Connected', transport: 'grpc' },
    }),
  );
});

test('a control plane and a worker become ready behind NAT, and the worker runs a pod', () =>
  expectRunningPod(registered, 2));

test('without konnectivity, neither Quorate nor the API server can connect to the kubelet', async () => {
  const { worker, controlPlane } = registered;
  await eventually(() => expect(connects(worker, worker.address, 10_250)).resolves.toBe(true));
  await Promise.all([
    ...[{ sh }, controlPlane].map((from) =>
      expect(connects(from, worker.address, 10_250)).resolves.toBe(false),
    ),
    expect(registered.kubectl('logs app --request-timeout=3s')).rejects.toThrow(/timeout|deadline/i),
  ]);
});

test('opting in reboots the control plane, which opens its disks with keys from the KMS', async () => {
  await registered.sync({ diskEncryption: true, konnectivity: true });
  await eventually(async () =>
    expect(registered.controlPlane.log).toMatch(/opened STATE[^]*opened EPHEMERAL/),
  );
});

test('the worker without UDP runs a pod under a hidden control plane', () => expectRunningPod(hidden, 1));

test('the event sink accepts the events of a machine', () =>
  eventually(async () => expect(registered.controlPlane.log).toContain('published event')));

test('peers reach neither one another nor other ports of the link host', async () => {
  const { worker, controlPlane } = hidden;
  const peer =
    /inet6 ([^/]+)/.exec(await controlPlane.sh('ip -6 address show siderolink scope global'))?.[1] ?? '';
  // Otherwise the machines' own WireGuard would drop the packets.
  for (const host of [worker, controlPlane]) {
    await host.sh(`wg set siderolink peer $(wg show siderolink peers) allowed-ips ${LINK_NETWORK}`);
  }
  await eventually(() => expect(connects(worker, LINK_SERVER, LINK_PORTS.events)).resolves.toBe(true));
  for (const [host, port] of [
    [peer, 50_000],
    [LINK_SERVER, LINK_PORT],
  ] as const) {
    await eventually(() => expect(connects({ sh }, host, port)).resolves.toBe(true));
    expect(await connects(worker, host, port)).toBe(false);
  }
});

describe.each(clusters)('with $name control-plane nodes', (cluster) => {
  test('kubectl logs works', () => expectLogs(cluster));

  test('kubectl exec streams both ways', () =>
    eventually(() => expect(cluster.exec('yes | head -c 1000001')).resolves.toHaveLength(1_000_001)));

  test('an admission webhook is called', () =>
    eventually(() => expect(cluster.kubectl('create quota mine')).rejects.toThrow('the webhook saw mine')));

  test('an aggregated API is served', () =>
    eventually(() =>
      expect(cluster.kubectl('get --raw /apis/example.test/v1/caller')).resolves.toBe(
        'called by front-proxy-client',
      ),
    ));

  test('a pod reaches the kubernetes Service', () => expectApiAccess(cluster));

  test('the conditions say so', () => expectConditions(cluster, 'KonnectivityReady', 'ManifestsApplied'));
});

describe('a revocation', () => describeRevocation(hidden, () => platform));

const expectTop = (nodes: number): Promise<void> =>
  eventually(async () => {
    const lines = (await hidden.kubectl('top nodes --no-headers')).split('\n');
    expect(lines).toEqual(Array(nodes).fill(expect.stringMatching(/ \d+m .* \d+Mi /)));
  });

test('with features.metricsServer, Quorate approves the certificate of a kubelet, and kubectl top works', async () => {
  await expectTop(1);
  expect(await hidden.kubectl('get csr -o jsonpath={..reason}')).toContain('QuorateApproved');
});

test('pods on a registered control-plane node have logs too', () =>
  eventually(() =>
    expect(
      registered.kubectl('logs -n kube-system daemonset/konnectivity-agent-control-plane'),
    ).resolves.toContain('ProxyServerHost'),
  ));

test('the server rejects an agent with the token of another service account', async () => {
  const token = await hidden.kubectl('create token default --audience=system:konnectivity-server');
  const agent = `printf %s ${token} > /tmp/token
    timeout -s KILL 2 /run/sandbox/konnectivity/agent --proxy-server-port=8135 --alpn-proto=konnectivity \
      --ca-cert=/etc/kubernetes/ca.crt --service-account-token-path=/tmp/token || true`;
  await eventually(async () => {
    await hidden.worker.sh(agent);
    expect(await hidden.controlPlane.sh('cat /var/log/pods/*/server/*.log')).toMatch(
      /authentication failed.*jwt not valid/,
    );
  });
});

// It stays through the restart of the server, the loss of the link and the CA rotation below.
test('under a fail-closed webhook for all resources, an agent that loses its connection is admitted again', async () => {
  await hidden.installPolicyWebhook('kube-system', 'default');
  const write = (): Promise<string> => hidden.kubectl('create -n kube-public configmap a --dry-run=server');
  await eventually(write);
  await hidden.worker.sh('kill -KILL $(busybox pidof proxy-agent)');
  await expectLogs(hidden);
  await eventually(write);
});

test('the server restarts when Talos rewrites its certificate', async () => {
  const { controlPlane } = hidden;
  const pid = await controlPlane.sh('busybox pidof proxy-server');
  await controlPlane.sh('echo >> /system/secrets/kubernetes/kube-apiserver/apiserver.crt');
  await eventually(() => expect(controlPlane.sh('busybox pidof proxy-server')).resolves.not.toBe(pid));
  await expectLogs(hidden);
});

test('an agent without a tunnel connects through the gateway', async () => {
  const { worker } = hidden;
  await worker.sh(`nft 'table inet test { chain out { type filter hook output priority filter
    meta skuid 65534 tcp dport ${LINK_PORTS.kubernetes} reject with tcp reset; }; }'`);
  await eventually(() => expect(worker.sh(`ss -Htp dst ${QUORATE}`)).resolves.toContain('haproxy'));
  await expectLogs(hidden);
  await worker.sh('nft delete table inet test');
});

test('after SIGKILL of the link role, no machine is replaced and all return by themselves', async () => {
  const { installation } = platform;
  const inventory = (): Promise<object[][]> =>
    Promise.all(
      [
        'SELECT id, cluster_id, gone_at FROM machines ORDER BY id',
        'SELECT id, deprovision_requested_at FROM machine_requests ORDER BY id',
      ].map((query) => installation.sql(query)),
    );
  // A machine has a new key after each boot.
  const keys = (): Promise<string[]> =>
    Promise.all(hosts.map((host) => host.sh('wg show siderolink public-key')));
  const before = [await inventory(), await keys()];
  await platform.killRole('link');
  // A new spec with no effect, so that Quorate probes the machines now.
  await hidden.sync({ metricsServer: true, konnectivity: true });
  await eventually(async () => {
    const explanations = await Promise.all(
      clusters.map(({ name }) => platform.get(`clusters/${name}/explain`)),
    );
    expect(JSON.stringify(explanations)).toContain('link service is down');
  });
  await platform.startRole('link');
  for (const cluster of clusters) {
    await expectApiAccess(cluster);
    await expectConditions(cluster, 'Ready', 'WorkersReady', 'KonnectivityReady');
  }
  expect([await inventory(), await keys()]).toEqual(before);
});

test('a condition names the webhook whose only pod a drain would evict', () =>
  eventually(() =>
    expect(hidden.conditions()).resolves.toMatchObject({
      WebhooksSafe: expect.stringMatching(/^validatingwebhookconfiguration\/policy blocks drains while/),
    }),
  ));

describe.each(checked)('a workload with $name control-plane nodes', (cluster) =>
  describeWorkloadPath(cluster, () => platform),
);

test('kubectl top works after the CA rotation, also for the worker that joined later', () => expectTop(2));

test('a web Service answers through the API server, and both workers have the label of their pool', async () => {
  for (const { path, body } of WEB_MANIFESTS) {
    await hidden.kubectl(`create --raw ${path} -f -`, JSON.stringify(body));
  }
  await eventually(() => expect(hidden.kubectl(`get --raw ${WEB_PATH}`)).resolves.toBe('{}'));
  expect(await hidden.kubectl('get nodes -l quorate.dev/pool=workers -o name')).toMatch(/^node\S+\nnode\S+$/);
});

test('without any agent the verdict is at-risk and asks the tenant, and it recovers with the agents', async () => {
  const expectVerdict = (verdict: object): Promise<void> =>
    eventually(async () => {
      await platform.installation.sql(`
        UPDATE machines SET history = jsonb_set(history, '{agentlessSince}', to_jsonb(now() - interval '1 hour')) WHERE history ? 'agentlessSince';
        UPDATE reconcile_keys SET due_at = now()`);
      expect(await platform.get(`clusters/${hidden.name}`)).toMatchObject({ verdict });
    });
  const { controlPlane } = hidden;
  await controlPlane.sh(`nft 'table inet test { chain in { type filter hook input priority filter
    tcp dport ${KONNECTIVITY_PORTS.server} reject with tcp reset; }; }'`);
  await expectVerdict({ status: 'at-risk', reason: 'WorkersUnreachable', actor: 'tenant' });
  await controlPlane.sh('nft delete table inet test');
  await expectVerdict({ status: 'available' });
  await hidden.kubectl('delete validatingwebhookconfiguration policy');
});

describe('unauthenticated clients', () => describeUnauthenticatedClients(hidden, () => platform));

describe('direct routes', () => describeDirectRoutes(hidden, () => platform));

if (IS_LONG) {
  describe('authorized networks', () => describeAuthorizedNetworks(hidden, () => platform));

  describe('link failover', () => describeLinkFailover(clusters, () => platform));

  describe('a workload with registered control-plane nodes', () =>
    describeBrokenPaths(registered, () => platform));

  test('opting out removes the agents and node-local DNS, and returns the endpoints to the API server', async () => {
    await registered.sync({ diskEncryption: true, konnectivity: false });
    await eventually(async () => {
      expect(await registered.kubectl('get daemonsets -A -o name')).toBe('');
      expect(await registered.kubectl('get endpointslice kubernetes')).toContain(
        registered.controlPlane.address,
      );
    });
  });
}
