/** Which backend a simulated cluster gets and keeps, and what reaches the real processes. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { BinaryResolver } from '../../src/simulator/binaries/binary-resolver';
import { readBinarySettings, type BinarySettings } from '../../src/simulator/binaries/binary-settings';
import { checkConfig } from '../../src/simulator/config/validate-config';
import { ApiClient } from '../../src/simulator/control-plane/api-client';
import type { KubeObject } from '../../src/simulator/kubernetes/kube-object';
import type { DataCenterOptions, SimulatedDataCenter } from '../../src/simulator/simulated-data-center';
import { NO_DOWNLOADS } from '../support/real-kubernetes';
import { newSecrets, startDataCenter, temporaryDirectory, until } from '../support/simulated-cloud';
import { ControlPlaneMachine, patched, SLOW_MS } from '../support/simulated-control-plane';

jest.setTimeout(6 * SLOW_MS);

const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const secrets = newSecrets();
const state = temporaryDirectory();
const clients: { close(): void }[] = [];
/** Has 1.34.3 and no other version. */
let binaries: BinarySettings;
let cloud: SimulatedDataCenter;
let notices: string[];

beforeAll(async () => {
  const resolver = new BinaryResolver(readBinarySettings({ ...process.env, ...NO_DOWNLOADS }));
  binaries = readBinarySettings({
    ...NO_DOWNLOADS,
    QUORATE_CACHE_DIR: state.dir,
    KUBERNETES_BIN_PATH: await resolver.kubernetes('1.34.3'),
  });
});
afterEach(async () => {
  clients.splice(0).forEach((client) => client.close());
  await cloud.stop();
  state.remove();
});

async function start(site: string, options: Partial<DataCenterOptions> = {}): Promise<void> {
  notices = [];
  cloud = await startDataCenter(path.join(state.dir, site), {
    etcd: 'real',
    kubernetes: 'auto',
    binaries,
    notify: (text) => notices.push(text),
    ...options,
  });
}

async function add(name: string): Promise<{ machine: ControlPlaneMachine; api: ApiClient }> {
  const machine = await ControlPlaneMachine.add(cloud, name, await secrets);
  const port = Number(cloud.find(name)?.kubernetesEndpoint.split(':')[1]);
  const api = await ApiClient.create(checkConfig(machine.config(), 13).config, port);
  clients.push(machine, api);
  return { machine, api };
}

const read = (api: ApiClient, url: string) => until<KubeObject>(url, () => api.call('GET', url), SLOW_MS);

test.each<[string, string, Partial<DataCenterOptions>, Partial<DataCenterOptions>]>([
  ['a cluster on modelled etcd', 'simulated', { etcd: 'modelled' }, {}],
  ['a cluster of an earlier release', 'simulated', { kubernetes: 'simulated' }, {}],
  ['a real cluster', 'real', {}, { kubernetes: 'simulated', etcd: 'modelled' }],
])('%s stays %s under other settings, also when restored elsewhere', async (_, kind, before, after) => {
  await start('first', before);
  const first = await add('cp-1');
  await first.machine.install();
  await first.machine.bootstrap();
  await read(first.api, '/api/v1/namespaces/default');
  await first.api.call('POST', CONFIG_MAPS, { metadata: { name: 'kept' } });
  if (kind === 'simulated') {
    // Earlier releases did not write this key.
    await cloud.memberOf('cp-1').store.delete('/quorate-simulator/kubernetes-backend');
  }
  const snapshot = await first.machine.talos.snapshot();

  await cloud.stop();
  await start('first', after);
  await read(first.api, `${CONFIG_MAPS}/kept`);
  expect(cloud.find('cp-1')?.kubernetes?.kind).toBe(kind);

  await cloud.stop();
  await start('second', after);
  const second = await add('cp-2');
  await second.machine.install();
  await second.machine.bootstrap(snapshot);
  await read(second.api, `${CONFIG_MAPS}/kept`);
  expect(cloud.find('cp-2')?.kubernetes?.kind).toBe(kind);
});

test('a version without binaries falls back to the simulated API with a notice, for later members too', async () => {
  await start('site');
  const first = await add('cp-1');
  await first.machine.install({ kubernetesVersion: '1.34.2' });
  await first.machine.bootstrap();
  expect(notices.join()).toContain('orders has a simulated Kubernetes API: no binaries of Kubernetes 1.34.2');
  const second = await add('cp-2');
  await second.machine.install();
  await second.machine.ready();
  expect(cloud.find('cp-2')?.kubernetes?.kind).toBe('simulated');
});

test('a control plane that does not fit into memory is refused until another is removed', async () => {
  await start('site', { memoryBytes: 600e6 });
  await (await add('cp-1')).machine.install();
  const { machine } = await add('cp-2');
  await expect(machine.install()).rejects.toThrow('RESOURCE_EXHAUSTED: not enough memory');
  await cloud.remove('cp-1');
  await expect(machine.install()).resolves.toBeUndefined();
});

test('a control plane of a version without binaries needs no memory', async () => {
  await start('site', { memoryBytes: 1e6 });
  const { machine } = await add('cp-1');
  await expect(machine.install({ kubernetesVersion: '1.34.2' })).resolves.toBeUndefined();
});

test('a real control plane follows its config, except for flags that touch the host', async () => {
  await start('site');
  const { machine, api } = await add('cp-1');
  const auditLog = path.join(state.dir, 'audit.log');
  const cluster = {
    network: {
      podSubnets: ['fd00:10:244::/56', '10.244.0.0/16'],
      serviceSubnets: ['fd00:10:96::/112', '10.97.0.0/16'],
    },
    apiServer: {
      extraArgs: { 'audit-log-path': auditLog, 'runtime-config': 'networking.k8s.io/v1beta1=true' },
    },
    proxy: { disabled: true },
    inlineManifests: [{ name: 'own', contents: 'apiVersion: v1\nkind: ConfigMap\nmetadata: { name: own }' }],
  };
  await machine.install(patched({ cluster, machine: { nodeLabels: { old: 'a' } } }));
  await machine.bootstrap();
  await read(api, `${CONFIG_MAPS}/own`);
  await read(api, '/apis/networking.k8s.io/v1beta1');
  expect(await read(api, '/api/v1/namespaces/kube-system/services/kube-dns')).toMatchObject({
    spec: { clusterIP: 'fd00:10:96::a' },
  });
  expect(await api.call('GET', '/apis/apps/v1/namespaces/kube-system/daemonsets/kube-proxy')).toBeUndefined();
  expect(existsSync(auditLog)).toBe(false);
  expect(notices.join()).toContain('do not pass --audit-log-path');
  await expect(machine.talos.pull('registry.k8s.io/kube-apiserver:v1.35.0')).rejects.toThrow(
    'no binaries of Kubernetes 1.35.0',
  );

  const node = '/api/v1/nodes/cp-1';
  await machine.talos.apply(machine.config(patched({ cluster, machine: { nodeLabels: { new: 'b' } } })));
  await until('the new label', async () => (await read(api, node)).metadata.labels?.['new'], SLOW_MS);
  expect((await read(api, node)).metadata.labels).not.toHaveProperty('old');

  // A deleted Node returns only when the kubelet restarts.
  await api.call('DELETE', node);
  await until(
    'Talos misses it',
    async () => (await machine.talos.status()).unmet.includes('nodeReady'),
    SLOW_MS,
  );
  expect(await api.call('GET', node)).toBeUndefined();
  await machine.talos.apply(
    machine.config(patched({ cluster, machine: { kubelet: { extraConfig: { maxPods: 50 } } } })),
  );
  await read(api, node);
});
