/** The real kubectl against the simulated Kubernetes API. */
import { bootstrapManifests } from '../../src/simulator/kubernetes/bootstrap-manifests';
import { FakeClusterCa } from '../fakes/cluster-identity';
import { Kubectl } from '../fakes/kubectl';
import { startKubelet, type Kubelet } from '../../src/simulator/kubernetes/components/kubelet';
import { startKubernetesApi, type KubernetesApi } from '../../src/simulator/kubernetes/kubernetes-api';
import { MemoryEtcdStore } from '../fakes/memory-etcd-store';
import { until } from '../support/simulated-cloud';

const NODES = ['demo-cp-1', 'demo-cp-2', 'demo-cp-3'];
let api: KubernetesApi;
let kubelets: Kubelet[];
let kubectl: Kubectl;

beforeAll(async () => {
  const ca = await FakeClusterCa.create();
  const store = new MemoryEtcdStore();
  const serverName = 'demo.clusters.quorate.internal';
  const kubernetesVersion = '1.36.0';
  api = await startKubernetesApi({
    host: '127.0.0.1',
    port: 0,
    store,
    kubernetesVersion,
    manifests: Object.values(bootstrapManifests(13, kubernetesVersion)).flat(),
    caCertPem: ca.certPem,
    caKeyPem: ca.keyPem,
    certSans: [serverName],
  });
  const machine = {
    kubernetesVersion,
    talosVersion: '1.13.9',
    cpus: 2,
    memoryBytes: 2 ** 32,
    diskBytes: 2 ** 34,
  };
  kubelets = NODES.map((name, index) =>
    startKubelet({
      store,
      staticPods: true,
      node: { ...machine, name, role: 'control-plane', addresses: [`10.5.0.${index + 1}`] },
    }),
  );
  const identity = await ca.client('admin', ['system:masters']);
  kubectl = new Kubectl({ port: api.port, caPem: ca.certPem, serverName, identity });
  await until('all pods exist', async () => (await store.list('/registry/pods/')).items.length >= 17);
});
afterAll(async () => {
  kubectl.remove();
  await Promise.all(kubelets.map((one) => one.stop()));
  await api.close();
});

const run = async (line: string, input = ''): Promise<string> => {
  const { code, out, err } = await kubectl.run(line.split(' '), input);
  expect([line, code, code === 0 ? '' : err]).toEqual([line, 0, '']);
  return out;
};

test('shows nodes and the static pods of the control planes', async () => {
  const nodes = await run('get nodes -o wide');
  NODES.forEach((node) =>
    expect(nodes).toMatch(new RegExp(`${node} +Ready +control-plane .*v1.36.0 +10.5.0`)),
  );
  expect(nodes).toContain('Talos (v1.13.9) (simulated)');
  const pods = await run('get pods -n kube-system -o wide');
  NODES.forEach((node) => expect(pods).toMatch(new RegExp(`kube-apiserver-${node} +1/1 +Running +0`)));
  expect(await run('get pods -A -o name')).toContain('pod/kube-scheduler-demo-cp-3');
  expect(await run('get all -A')).toContain('service/kube-dns');
});

test('runs version, cluster-info, api-resources, events, describe and whoami', async () => {
  expect(await run('version')).toContain('Server Version: v1.36.0');
  expect(await run('cluster-info')).toContain('is running at');
  expect(await run('api-resources')).toMatch(/configmaps +cm +v1 +true +ConfigMap/);
  expect(await run('get events -A')).toContain('Starting kubelet.');
  expect(await run('describe node demo-cp-1')).toContain('node-role.kubernetes.io/control-plane:NoSchedule');
  expect(await run('auth whoami')).toContain('system:masters');
  expect(await run('get --raw /readyz')).toBe('ok');
  expect(await run('wait node --all --for=condition=Ready --timeout=5s')).toContain(
    'demo-cp-3 condition met',
  );
});

test('creates, applies and deletes', async () => {
  const manifest = (data: string): string =>
    `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: cfg, namespace: shop}\ndata: {${data}}\n`;
  await run('create namespace shop');
  await run('create secret generic pass -n shop --from-literal=p=q');
  expect(await run('apply -f -', manifest('a: "1"'))).toContain('created');
  expect(await run('apply -f -', manifest('a: "1"'))).toContain('unchanged');
  expect(await run('apply -f -', manifest('b: "2"'))).toContain('configured');
  expect(await run('get cm cfg -n shop -o jsonpath={.data}')).toBe('{"b":"2"}');
  expect(await run('apply --server-side -f -', manifest('b: "2", c: "3"'))).toContain('serverside-applied');
  expect(await run('apply --server-side -f -', manifest('c: "3"'))).toContain('serverside-applied');
  expect(await run('get cm,secret -n shop')).toMatch(/secret\/pass +Opaque +1/);
  expect(await run('delete cm cfg -n shop')).toContain('deleted');
  expect(await run('delete ns shop')).toContain('deleted');
});

test('drains a node', async () => {
  const drained = await run('drain demo-cp-3 --ignore-daemonsets --force --delete-emptydir-data');
  expect(drained).toContain('node/demo-cp-3 drained');
  expect(await run('get node demo-cp-3')).toContain('SchedulingDisabled');
  await run('uncordon demo-cp-3');
});

test('get --watch prints a line for a new object', async () => {
  const watching = kubectl.run([
    'get',
    'configmaps',
    '-n',
    'default',
    '--watch',
    '--request-timeout=3s',
    '-o',
    'name',
  ]);
  await until('the watch ends', async () => {
    const name = `seen-${Date.now()}`;
    await run(`create configmap ${name}`);
    return Promise.race([
      watching.then(() => true),
      new Promise<boolean>((r) => setTimeout(() => r(false), 100)),
    ]);
  });
  expect((await watching).out).toMatch(/configmap\/seen-\d+/);
});
