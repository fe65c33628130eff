import { request } from 'node:https';
import { bootstrapManifests } from './bootstrap-manifests';
import { FakeClusterCa, type FakeIdentity } from '../../../test/fakes/cluster-identity';
import { startKubelet, type Kubelet } from './components/kubelet';
import { isJsonObject, listAt, textAt, type JsonObject } from './kube-object';
import { startKubernetesApi, type KubernetesApi } from './kubernetes-api';
import { MemoryEtcdStore } from '../../../test/fakes/memory-etcd-store';

const SERVER_NAME = 'demo.clusters.quorate.internal';
const NODES = ['demo-cp-1', 'demo-cp-2', 'demo-cp-3'];

let ca: FakeClusterCa;
let admin: FakeIdentity;
let store: MemoryEtcdStore;
let api: KubernetesApi;
let kubelets: Kubelet[];

interface ApiResponse {
  readonly code: number;
  readonly body: JsonObject;
}

/** Uses a plain HTTPS client, so that the results do not depend on kubectl's behavior. */
function call(
  identity: FakeIdentity | undefined,
  method: string,
  path: string,
  body?: JsonObject,
  port = api.port,
): Promise<ApiResponse> {
  const options = {
    host: '127.0.0.1',
    port,
    servername: SERVER_NAME,
    path,
    method,
    ca: ca.certPem,
    cert: identity?.certPem,
    key: identity?.keyPem,
    agent: false,
    headers: { 'content-type': 'application/json', accept: 'application/json' },
  };
  return new Promise((resolve, reject) => {
    const sent = request(options, (response) => {
      let text = '';
      response.on('data', (chunk: Buffer) => (text += chunk.toString()));
      response.on('end', () => {
        const parsed: unknown = text.startsWith('{') ? JSON.parse(text) : { text };
        resolve({ code: response.statusCode ?? 0, body: isJsonObject(parsed) ? parsed : {} });
      });
    });
    sent.on('error', reject);
    sent.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

async function until(holds: () => Promise<boolean>): Promise<void> {
  for (const end = Date.now() + 10_000; !(await holds());) {
    if (Date.now() > end) {
      throw new Error('did not come true within 10 s');
    }
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

function kubelet(name: string, index: number): Kubelet {
  return startKubelet({
    store,
    node: {
      name,
      addresses: [`10.5.0.${index + 1}`],
      role: 'control-plane',
      kubernetesVersion: '1.36.0',
      talosVersion: '1.13.9',
      cpus: 2,
      memoryBytes: 4 * 1024 ** 3,
      diskBytes: 20 * 1024 ** 3,
    },
    staticPods: true,
  });
}

const podCount = async (): Promise<number> =>
  listAt((await call(admin, 'GET', '/api/v1/pods?fieldSelector=spec.nodeName!=')).body, 'items').length;

beforeAll(async () => {
  ca = await FakeClusterCa.create();
  admin = await ca.client('admin', ['system:masters']);
  store = new MemoryEtcdStore();
  api = await startKubernetesApi({
    host: '127.0.0.1',
    port: 0,
    store,
    kubernetesVersion: '1.36.0',
    manifests: Object.values(bootstrapManifests(13, '1.36.0')).flat(),
    caCertPem: ca.certPem,
    caKeyPem: ca.keyPem,
    certSans: [SERVER_NAME],
  });
  kubelets = NODES.map(kubelet);
  await until(async () => (await podCount()) === 17);
});

afterAll(async () => {
  await Promise.all(kubelets.map((one) => one.stop()));
  await api.close();
});

describe('authentication and authorization', () => {
  test('a client certificate of another CA, or none, gets 401 and a Status', async () => {
    const otherCaller = await (await FakeClusterCa.create()).client('admin', ['system:masters']);
    for (const identity of [otherCaller, undefined]) {
      const { code, body } = await call(identity, 'GET', '/api/v1/nodes');
      expect([code, body['kind'], body['reason']]).toEqual([401, 'Status', 'Unauthorized']);
    }
  });

  test('a viewer reads everything but secrets and writes nothing', async () => {
    const viewer = await ca.client('vera', ['quorate:viewers']);
    expect((await call(viewer, 'GET', '/api/v1/nodes')).code).toBe(200);
    expect((await call(viewer, 'GET', '/api/v1/secrets')).code).toBe(403);
    const created = await call(viewer, 'POST', '/api/v1/namespaces', { metadata: { name: 'x' } });
    expect(created.code).toBe(403);
    expect(created.body['message']).toMatch(/User "vera" cannot create resource "namespaces"/);
    expect((await call(viewer, 'DELETE', '/api/v1/nodes/demo-cp-1')).code).toBe(403);
  });

  test('a certificate without a known group may do nothing', async () => {
    const nobody = await ca.client('nobody', []);
    expect((await call(nobody, 'GET', '/api/v1/nodes')).code).toBe(403);
  });
});

describe('objects', () => {
  test('get a uid, and conflict on a duplicate create or a stale resourceVersion', async () => {
    const path = '/api/v1/namespaces/default/configmaps';
    const first = await call(admin, 'POST', path, { metadata: { name: 'once' }, data: { a: '1' } });
    expect(first.code).toBe(201);
    expect(textAt(first.body, 'metadata.uid')).toBeDefined();
    const second = await call(admin, 'POST', path, { metadata: { name: 'once' } });
    expect([second.code, second.body['reason']]).toEqual([409, 'AlreadyExists']);
    const stale = { ...first.body, metadata: { name: 'once', resourceVersion: '1' } };
    const lost = await call(admin, 'PUT', `${path}/once`, stale);
    expect([lost.code, lost.body['reason']]).toEqual([409, 'Conflict']);
  });

  test('are refused in a missing namespace or with an invalid name', async () => {
    const there = await call(admin, 'POST', '/api/v1/namespaces/nowhere/configmaps', {
      metadata: { name: 'a' },
    });
    expect([there.code, there.body['message']]).toEqual([404, 'namespaces "nowhere" not found']);
    const named = await call(admin, 'POST', '/api/v1/namespaces', { metadata: { name: 'Not_A_Name' } });
    expect(named.code).toBe(422);
  });

  test('are deleted with their namespace, and kube-system cannot be deleted', async () => {
    await call(admin, 'POST', '/api/v1/namespaces', { metadata: { name: 'gone' } });
    await call(admin, 'POST', '/api/v1/namespaces/gone/configmaps', { metadata: { name: 'a' } });
    expect((await call(admin, 'DELETE', '/api/v1/namespaces/gone')).code).toBe(200);
    expect((await store.list('/registry/configmaps/gone/')).items).toEqual([]);
    expect((await call(admin, 'DELETE', '/api/v1/namespaces/kube-system')).code).toBe(403);
  });

  test('are the same through every API server of the cluster', async () => {
    const other = await startKubernetesApi({
      host: '127.0.0.1',
      port: 0,
      store,
      kubernetesVersion: '1.36.0',
      manifests: [],
      caCertPem: ca.certPem,
      caKeyPem: ca.keyPem,
      certSans: [SERVER_NAME],
    });
    const created = await call(admin, 'POST', '/api/v1/namespaces', { metadata: { name: 'shared' } });
    const seen = await call(admin, 'GET', '/api/v1/namespaces/shared', undefined, other.port);
    await other.close();
    expect(seen).toEqual({ code: 200, body: created.body });
  });
});

describe('evictions', () => {
  const budget = (maxUnavailable: number): JsonObject => ({
    metadata: { name: 'dns' },
    spec: { maxUnavailable, selector: { matchLabels: { 'k8s-app': 'kube-dns' } } },
  });
  test('a pod is evicted only when its disruption budget allows it', async () => {
    const dns = '/api/v1/namespaces/kube-system/pods?labelSelector=k8s-app%3Dkube-dns';
    const pods = listAt((await call(admin, 'GET', dns)).body, 'items');
    const [pod = {}] = pods;
    const evict = async (): Promise<number> =>
      (
        await call(
          admin,
          'POST',
          `/api/v1/namespaces/kube-system/pods/${textAt(pod, 'metadata.name')}/eviction`,
          {},
        )
      ).code;
    const budgets = '/apis/policy/v1/namespaces/kube-system/poddisruptionbudgets';
    await call(admin, 'POST', budgets, budget(0));
    const kept = await evict();
    await call(admin, 'PUT', `${budgets}/dns`, budget(1));
    expect([kept, await evict(), await evict()]).toEqual([429, 201, 404]);
    // Recreate the evicted pod, as a controller would.
    const { status: _, ...again } = pod;
    await call(admin, 'POST', '/api/v1/namespaces/kube-system/pods', again);
  });
});

describe('a restarted kubelet', () => {
  test('keeps the existing Node and its labels, and duplicates no pods', async () => {
    const path = '/api/v1/nodes/demo-cp-2';
    const node = await call(admin, 'GET', path);
    const labels = { ...(node.body['metadata'] as { labels: JsonObject }).labels, team: 'a' };
    const metadata = { ...(node.body['metadata'] as JsonObject), labels };
    expect((await call(admin, 'PUT', path, { ...node.body, metadata })).code).toBe(200);
    const before = (await store.list('/registry/events/')).items.length;
    await kubelets[1]?.stop();
    kubelets[1] = kubelet('demo-cp-2', 1);
    await until(async () => (await store.list('/registry/events/')).items.length > before);
    const after = await call(admin, 'GET', path);
    expect(textAt(after.body, 'metadata.labels.team')).toBe('a');
    expect(textAt(after.body, 'metadata.uid')).toBe(textAt(node.body, 'metadata.uid'));
    expect(await podCount()).toBe(17);
  });
});

test('serves its version and discovery', async () => {
  expect((await call(admin, 'GET', '/version')).body['gitVersion']).toBe('v1.36.0');
  expect((await call(admin, 'GET', '/apis')).body['kind']).toBe('APIGroupList');
});
