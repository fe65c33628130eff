/** Installs metrics-server and a policy webhook, and checks after every later stage that both work unaided. */
import assert from 'node:assert/strict';
import { assertSucceeded } from '../assertions';
import type { TestCluster } from '../test-cluster';
import { FORBIDDEN_NAME, POLICY_LOG_LINE, POLICY_PODS, policyWebhook } from './policy-webhook';
import { WRITERS, type Manifest } from './writer-manifests';

export const NODE_METRICS = '/apis/metrics.k8s.io/v1beta1/nodes';
const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps?dryRun=All';
const METRICS_SERVER = '/apis/apps/v1/namespaces/kube-system/deployments/quorate-metrics-server';
/** metrics-server scrapes every 15 seconds, and a kubelet's sample can be as old again. */
const MAX_METRICS_AGE_MS = 30_000;

interface Pod {
  readonly metadata: { readonly name: string };
  readonly spec: { readonly nodeName?: string };
  readonly status: {
    readonly podIP?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
}

interface NodeMetrics {
  readonly timestamp: string;
}

export async function installAddOns({ cluster }: { readonly cluster: TestCluster }): Promise<void> {
  assertSucceeded(await cluster.sync({ hasAddOns: true }));
  const { server, configuration } = await policyWebhook();
  for (const manifest of server) {
    await create(cluster, manifest);
  }
  await cluster.eventually('the pods of the webhook', () => readyPods(cluster));
  await create(cluster, configuration);
}

export async function create(cluster: TestCluster, { path, body }: Manifest): Promise<void> {
  const answer = await cluster.kubernetes('POST', path, body);
  // 409: an earlier attempt had already created it.
  assert.ok([201, 409].includes(answer.status), `POST ${path}: ${JSON.stringify(answer.body)}`);
}

export async function waitForAddOns(cluster: TestCluster): Promise<void> {
  const since = Date.now();
  await cluster.eventually('the webhook to admit one write and refuse another', async () => {
    const write = async (name: string): Promise<number> =>
      (await cluster.kubernetes('POST', CONFIG_MAPS, { metadata: { name } })).status;
    assert.deepEqual([await write('allowed'), await write(FORBIDDEN_NAME)], [201, 422]);
  });
  await cluster.eventually('the log of a pod on each worker', async () => {
    for (const { metadata } of await readyPods(cluster)) {
      const { body } = await cluster.kubernetes('GET', `${POLICY_PODS}/${metadata.name}/log`);
      assert.match(String(body), new RegExp(POLICY_LOG_LINE));
    }
  });
  await cluster.eventually('new metrics of each worker, as kubectl top reads them', async () => {
    const nodes = await list<NodeMetrics>(cluster, NODE_METRICS);
    assert.equal(
      nodes.filter(({ timestamp }) => Date.parse(timestamp) >= since - MAX_METRICS_AGE_MS).length,
      WRITERS,
    );
  });
  const deployment = JSON.stringify((await cluster.kubernetes('GET', METRICS_SERVER)).body);
  assert.match(deployment, /"kind":"Deployment"/);
  assert.doesNotMatch(deployment, /kubelet-insecure-tls/, 'metrics-server does not verify the kubelets.');
}

export async function readyPods(cluster: TestCluster): Promise<Pod[]> {
  const ready = (await list<Pod>(cluster, POLICY_PODS)).filter(({ status }) =>
    status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True'),
  );
  assert.equal(new Set(ready.map(({ spec }) => spec.nodeName)).size, WRITERS, 'A worker has no ready pod.');
  return ready;
}

export async function list<T>(cluster: TestCluster, path: string): Promise<T[]> {
  const { status, body } = await cluster.kubernetes('GET', path);
  assert.equal(status, 200, `GET ${path} returned ${status}.`);
  return (body as { items: T[] }).items;
}
