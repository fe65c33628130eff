/** What is asked of the Kubernetes of a cluster, against the API server of simulated machines. */
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { DEPRECATED_APIS, findRemovedApis } from '../../src/domain/kubernetes/removed-apis';
import { toObjects, type KubernetesObject } from '../../src/domain/manifest/read-manifest';
import { renewObject } from '../../src/domain/manifest/renew-object';
import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';
import { generateSecretsBundle } from '../../src/infrastructure/pki/generate-secrets-bundle';
import { RsaKeyPool } from '../../src/infrastructure/pki/rsa-key-pool';
import { callKubernetes } from '../../src/infrastructure/kubernetes/kubernetes-call';
import { KubernetesNodes } from '../../src/infrastructure/kubernetes/kubernetes-nodes';
import { RestKubernetesObjects } from '../../src/infrastructure/kubernetes/rest-kubernetes-objects';
import { ClientIdentities } from '../../src/infrastructure/talos/connection/client-identities';
import type { ConfiguredTarget } from '../../src/reconcile/ports/talos-machines';
import { bootstrapManifests } from '../../src/simulator/kubernetes/bootstrap-manifests';
import { fieldAt } from '../../src/simulator/kubernetes/kube-object';
import { startKubelet, type Kubelet } from '../../src/simulator/kubernetes/components/kubelet';
import { startKubernetesApi, type KubernetesApi } from '../../src/simulator/kubernetes/kubernetes-api';
import { readNetworkAddons } from '../../src/infrastructure/kubernetes/read-network-addons';
import { MemoryEtcdStore } from '../fakes/memory-etcd-store';
import { Registry } from '../../src/simulator/kubernetes/registry';
import { resourceKind } from '../../src/simulator/kubernetes/resource-kinds';
import { eventually } from '../support/reconcile-fixture';
import { listOwnedClaims } from '../../src/infrastructure/kubernetes/volumes/list-owned-claims';

const identities = new ClientIdentities(() => new Date());
const nodes = new KubernetesNodes(identities);
const objects = new RestKubernetesObjects(identities);
const store = new MemoryEtcdStore();
const registry = new Registry(store);
let api: KubernetesApi;
let kubelet: Kubelet;
let via: ConfiguredTarget;

beforeAll(async () => {
  const pool = new RsaKeyPool({ size: 0, modulusLength: 1024 });
  const secrets = await generateSecretsBundle('1.13.9', pool, new Date());
  pool.close();
  api = await startKubernetesApi({
    host: '127.0.0.1',
    port: 0,
    store,
    kubernetesVersion: '1.36.0',
    manifests: Object.values(bootstrapManifests(13, '1.36.0')).flat(),
    caCertPem: secrets.certs.k8s.crt,
    caKeyPem: secrets.certs.k8s.key,
    certSans: [],
  });
  kubelet = startKubelet({
    store,
    staticPods: true,
    node: {
      name: 'cp-1',
      addresses: ['10.5.0.1'],
      role: 'control-plane',
      kubernetesVersion: '1.36.0',
      talosVersion: '1.13.9',
      cpus: 2,
      memoryBytes: 4 * 1024 ** 3,
      diskBytes: 20 * 1024 ** 3,
    },
  });
  const endpoint = `127.0.0.1:${api.port}`;
  via = { talosEndpoint: endpoint, kubernetesEndpoint: endpoint, role: 'control-plane', secrets };
  await eventually('its Node', () => nodes.isReady(via, 'cp-1'));
  await eventually('its pods', async () => (await pods()).length === 7);
});
afterAll(async () => {
  await kubelet.stop();
  await api.close();
});

test('the simulated API reports flannel, two ready CoreDNS pods and no node-local DNS', async () => {
  const target = {
    host: '127.0.0.1',
    port: api.port,
    identity: await identities.kubernetesAdmin(via.secrets),
  };
  expect(await readNetworkAddons(target, Date.now() + 30_000)).toEqual({
    hasFlannel: true,
    coreDns: { readyPods: 2 },
    lacksLocalDns: true,
  });
});

const pods = async (): Promise<string[]> =>
  (await registry.list(resourceKind('pods'))).items.map((p) => p.metadata.name ?? '');
const isCordoned = async (): Promise<boolean> =>
  fieldAt(await registry.get(resourceKind('nodes'), undefined, 'cp-1'), 'spec.unschedulable') === true;
const cordon = (unschedulable: boolean): Promise<unknown> =>
  registry.modify(resourceKind('nodes'), undefined, 'cp-1', (node) => ({
    ...node,
    spec: { ...(unschedulable && { unschedulable }) },
  }));

test('an API server without metrics reports no API in use', async () => {
  expect(findRemovedApis(await nodes.readMetrics(via, DEPRECATED_APIS), '1.99.0')).toEqual([]);
});

test('reads the metrics of a large cluster, which exceed the response limit', async () => {
  const { k8s } = via.secrets.certs;
  const ca = await CertificateAuthority.load(k8s);
  const names = { dnsNames: ['kubernetes'], usage: 'server' } as const;
  const { crt, key } = await ca.issue({ ...names, now: new Date(), ttlMs: 60_000 });
  const used = `${DEPRECATED_APIS}{group="",removed_release="1.37",resource="pods",version="v0"} 1\n`;
  const others = 'apiserver_request_total{code="200",resource="pods"} 1\n'.repeat(20_000);
  const server = createServer({ cert: crt, key }, (_, answer) => {
    Readable.from([...Array<string>(20).fill(others), used, others]).pipe(answer);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const kubernetesEndpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const metrics = await nodes
    .readMetrics({ ...via, kubernetesEndpoint }, DEPRECATED_APIS)
    .finally(() => server.close());
  expect(findRemovedApis(metrics, '1.37.0')).toEqual(['pods/v0']);
});

test('isReady is true for a Ready Node and undefined for a missing one', async () => {
  expect([await nodes.isReady(via, 'cp-1'), await nodes.isReady(via, 'nobody')]).toEqual([true, undefined]);
});

test('a drain cordons the Node, and evicts budgeted pods only once the budget allows it', async () => {
  const kind = resourceKind('poddisruptionbudgets');
  await registry.create(kind, {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'dns', namespace: 'kube-system' },
    spec: { maxUnavailable: 0, selector: { matchLabels: { 'k8s-app': 'kube-dns' } } },
  });
  const { left: kept, budgets } = await nodes.drain(via, 'cp-1');
  expect(budgets).toEqual(['kube-system/dns']);
  expect(kept.map((pod) => pod.replace(/-.{10}-.{5}$/, ''))).toEqual(Array(2).fill('kube-system/coredns'));
  expect([await isCordoned(), (await pods()).length]).toEqual([true, 7]);
  await registry.remove(kind, 'kube-system', 'dns');
  expect(await nodes.drain(via, 'cp-1')).toMatchObject({ left: [], budgets: [] });
  expect((await pods()).filter((name) => name.startsWith('coredns'))).toEqual([]);
  await nodes.uncordon(via, 'cp-1');
  expect(await isCordoned()).toBe(false);
});

test('a drain that awaits volumes reports pods first, and then the attached volumes until they detach', async () => {
  const VOLUME = 'kubernetes.io/csi/disk^db';
  const attach = (volumesAttached: readonly object[] | null): Promise<unknown> =>
    registry.modify(resourceKind('nodes'), undefined, 'db-1', (node) => ({
      ...node,
      status: { volumesAttached },
    }));
  const metadata = { name: 'db', namespace: 'default', labels: { app: 'db' } };
  const budgets = resourceKind('poddisruptionbudgets');
  await registry.create(resourceKind('nodes'), {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'db-1' },
  });
  await attach([{ name: VOLUME, devicePath: '' }]);
  await registry.create(resourceKind('pods'), {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata,
    spec: { nodeName: 'db-1' },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
  });
  await registry.create(budgets, {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata,
    spec: { maxUnavailable: 0, selector: { matchLabels: metadata.labels } },
  });
  expect((await nodes.drain(via, 'db-1', true)).left).toEqual(['default/db']);

  await registry.remove(budgets, 'default', 'db');
  expect(await nodes.drain(via, 'db-1', true)).toMatchObject({ left: [`volume ${VOLUME}`], budgets: [] });
  expect((await nodes.drain(via, 'db-1', true)).left).toEqual([`volume ${VOLUME}`]);
  expect((await nodes.drain(via, 'db-1')).left).toEqual([]);

  await attach(null);
  expect((await nodes.drain(via, 'db-1', true)).left).toEqual([]);
  await nodes.delete(via, 'db-1');
});

test('a Node that somebody else cordoned stays cordoned', async () => {
  await cordon(true);
  await nodes.drain(via, 'cp-1');
  await nodes.uncordon(via, 'cp-1');
  expect(await isCordoned()).toBe(true);
  await cordon(false);
});

test('deleting, uncordoning or draining a missing Node succeeds', async () => {
  await nodes.delete(via, 'nobody');
  await nodes.uncordon(via, 'nobody');
  expect(await nodes.drain(via, 'nobody')).toEqual({ left: [], budgets: [] });
});

test('a drain fails as unavailable when the API server is unreachable', async () => {
  const away = { ...via, kubernetesEndpoint: '127.0.0.1:1' };
  await expect(nodes.drain(away, 'cp-1')).rejects.toMatchObject({ kind: 'unavailable' });
});

describe('renewing bootstrap manifests', () => {
  const COREDNS = '/apis/apps/v1/namespaces/kube-system/deployments/coredns';
  const COREFILE = '/api/v1/namespaces/kube-system/configmaps/coredns';
  const madeBy = (talosMinor: number): KubernetesObject[] =>
    toObjects({
      apiVersion: 'v1',
      kind: 'List',
      items: Object.values(bootstrapManifests(talosMinor, '1.36.0')).flat(),
    }) ?? [];
  const read = async (path: string, patch?: object): Promise<unknown> => {
    const identity = await identities.kubernetesAdmin(via.secrets);
    const type = 'application/merge-patch+json';
    const call = patch ? ({ method: 'PATCH', type, body: patch } as const) : ({ method: 'GET' } as const);
    const target = { host: '127.0.0.1', port: api.port, identity };
    return JSON.parse((await callKubernetes(target, { ...call, path }, Date.now() + 5_000)).body) as unknown;
  };
  const containersOf = (object: unknown): unknown => fieldAt(object, 'spec.template.spec.containers');

  test('prunes fields that Talos dropped, even after an interrupted takeover', async () => {
    const path = '/apis/apps/v1/namespaces/kube-system/daemonsets/kube-flannel';
    const [flannel] = madeBy(14);
    const { body, ...ref } = flannel as KubernetesObject;
    const newer = { ...ref, body: { ...body, spec: { minReadySeconds: 5 } } };
    await read(path, renewObject(await read(path), newer).takeover);
    expect(await objects.renew(via, [newer])).toEqual({ kept: [], failures: [] });
    expect(fieldAt(await read(path), 'spec')).toEqual({
      minReadySeconds: 5,
      selector: { matchLabels: {} },
      template: { metadata: { labels: {} }, spec: {} },
    });
  });

  test('updates objects, except for fields that other managers have set', async () => {
    await read(`${COREDNS}?fieldManager=kubectl`, { spec: { replicas: 5 } });
    await read(`${COREFILE}?fieldManager=kubectl`, { data: { Corefile: 'mine' } });
    const renewed = await objects.renew(via, madeBy(14));
    expect(renewed).toEqual({
      kept: ['ConfigMap coredns data.Corefile (kubectl)', 'Deployment coredns spec.replicas (kubectl)'],
      failures: [],
    });
    const coredns = await read(COREDNS);
    expect(containersOf(coredns)).toMatchObject([{ image: 'registry.k8s.io/coredns/coredns:v1.14.0' }]);
    expect(fieldAt(coredns, 'spec.replicas')).toBe(5);
    expect(fieldAt(await read(COREFILE), 'data.Corefile')).toBe('mine');
    expect(await objects.renew(via, madeBy(14))).toEqual(renewed);
    expect(await read(COREDNS)).toEqual(coredns);
  });

  test('does not recreate a deleted object, and continues after a failing one', async () => {
    await registry.remove(resourceKind('services'), 'kube-system', 'kube-dns');
    const [first] = madeBy(14);
    const broken = { ...(first as KubernetesObject), body: { metadata: { namespace: 'elsewhere' } } };
    const { failures } = await objects.renew(via, [broken, ...madeBy(15)]);
    expect(failures).toEqual([expect.stringContaining('DaemonSet kube-flannel: ')]);
    expect(containersOf(await read(COREDNS))).toMatchObject([
      { image: 'registry.k8s.io/coredns/coredns:v1.15.0' },
    ]);
    expect(await read('/api/v1/namespaces/kube-system/services/kube-dns')).toMatchObject({ code: 404 });
  });

  test('reports an object with unreadable managedFields, and continues with the others', async () => {
    const fieldsV1 = { 'f:spec': { 'k:{': { 'f:image': {} } } };
    const path = '/apis/apps/v1/namespaces/kube-system/daemonsets/kube-flannel';
    const odd = {
      manager: 'odd',
      operation: 'Update',
      apiVersion: 'apps/v1',
      fieldsType: 'FieldsV1',
      fieldsV1,
    };
    await read(path, { metadata: { managedFields: [odd] } });
    const { failures } = await objects.renew(via, madeBy(16));
    expect(failures).toEqual(['DaemonSet kube-flannel: its metadata.managedFields cannot be read']);
    expect(containersOf(await read(COREDNS))).toMatchObject([
      { image: 'registry.k8s.io/coredns/coredns:v1.16.0' },
    ]);
  });
});

test('the local volumes are those of one Node, with the claims that are still bound', async () => {
  expect(await nodes.listLocalVolumes(via)).toEqual([]);
  const onNode = (terms: object): object => ({ required: { nodeSelectorTerms: [terms] } });
  const byLabel = onNode({
    matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['cp-1'] }],
  });
  const byName = onNode({ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['gone'] }] });
  const claimRef = { namespace: 'shop', name: 'orders' };
  const volumes: [string, object, string][] = [
    ['bound', { hostPath: { path: '/var/a' }, nodeAffinity: byLabel, claimRef }, 'Bound'],
    ['released', { local: { path: '/var/b' }, nodeAffinity: byName, claimRef }, 'Released'],
    ['replicated', { csi: { driver: 'driver.longhorn.io' }, claimRef }, 'Bound'],
    ['shared', { nfs: { server: 'nas', path: '/' }, nodeAffinity: byLabel, claimRef }, 'Bound'],
  ];
  const target = {
    host: '127.0.0.1',
    port: api.port,
    identity: await identities.kubernetesAdmin(via.secrets),
  };
  for (const [name, spec, phase] of volumes) {
    const body = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name }, spec, status: { phase } };
    const call = {
      method: 'POST',
      path: '/api/v1/persistentvolumes',
      type: 'application/json',
      body,
    } as const;
    expect((await callKubernetes(target, call, Date.now() + 20_000)).status).toBe(201);
  }
  expect(await nodes.listLocalVolumes(via)).toEqual([
    { name: 'bound', node: 'cp-1', claim: 'shop/orders' },
    { name: 'released', node: 'gone' },
  ]);
});

test("a claim's owners are followed upward and through a cycle, but not through a pod", async () => {
  const ref = (kind: string, name: string): object => ({ apiVersion: 'v1', kind, name, uid: name });
  const owned: [string, string, string, object[]][] = [
    ['ConfigMap', 'configmaps', 'database', [ref('Secret', 'set'), ref('Node', 'cp-1')]],
    ['Secret', 'secrets', 'set', [ref('ConfigMap', 'database')]],
    ['PersistentVolumeClaim', 'persistentvolumeclaims', 'data', [ref('Secret', 'set')]],
    ['PersistentVolumeClaim', 'persistentvolumeclaims', 'scratch', [ref('Pod', 'web')]],
    ['PersistentVolumeClaim', 'persistentvolumeclaims', 'free', []],
  ];
  const target = {
    host: '127.0.0.1',
    port: api.port,
    identity: await identities.kubernetesAdmin(via.secrets),
  };
  for (const [kind, plural, name, ownerReferences] of owned) {
    const body = { apiVersion: 'v1', kind, metadata: { name, ownerReferences } };
    const path = `/api/v1/namespaces/default/${plural}`;
    const call = { method: 'POST', path, type: 'application/json', body } as const;
    expect((await callKubernetes(target, call, Date.now() + 20_000)).status).toBe(201);
  }
  const owners = [
    { apiVersion: 'v1', kind: 'Secret', name: 'set', namespace: 'default' },
    { apiVersion: 'v1', kind: 'ConfigMap', name: 'database', namespace: 'default' },
    { apiVersion: 'v1', kind: 'Node', name: 'cp-1' },
  ];
  expect(await listOwnedClaims(target, Date.now() + 20_000)).toEqual([{ name: 'default/data', owners }]);
});
