/** The delays and failures of Talos that the simulator reproduces: static pods, boot and install. */
import { STATIC_PODS } from '../../src/simulator/config/node-config';
import type { PutMachineBody } from '../../src/simulator/control-api/control-api-types';
import type { SimulatedDataCenter } from '../../src/simulator/simulated-data-center';
import { newSecrets, startDataCenter, temporaryDirectory, until } from '../support/simulated-cloud';
import { ControlPlaneMachine, patched } from '../support/simulated-control-plane';

const NEVER_MS = 3_600_000;
const secrets = newSecrets();
let state: ReturnType<typeof temporaryDirectory>;
let cloud: SimulatedDataCenter;
let machine: ControlPlaneMachine;
let log: string[];

beforeEach(async () => {
  state = temporaryDirectory();
  log = [];
  cloud = await startDataCenter(state.dir, { log: (line) => log.push(line) });
});
afterEach(async () => {
  machine.close();
  await cloud.stop();
  state.remove();
});

async function add(body: Partial<PutMachineBody> = {}): Promise<void> {
  machine = await ControlPlaneMachine.add(cloud, 'cp-1', await secrets, body);
}

const withGate = (section: string, gate: string) =>
  patched({ cluster: { [section]: { extraArgs: { 'feature-gates': `${gate}=true` } } } });
const containers = () => Promise.all(STATIC_PODS.map((name) => machine.container(name)));

describe('after a config change', () => {
  beforeEach(async () => {
    await add();
    await machine.install();
    await machine.bootstrap();
  });

  test('the wanted pod changes at once, while the old pod still reports Ready', async () => {
    const before = await containers();
    cloud.podSyncMs = NEVER_MS;
    await machine.talos.apply(machine.config(withGate('apiServer', 'NoSuchGate')));
    expect(await machine.talos.get('k8s', 'StaticPods.kubernetes.talos.dev', 'kube-apiserver')).toMatchObject(
      {
        metadata: { annotations: { 'talos.dev/config-version': '2', 'talos.dev/secrets-version': '1' } },
        spec: { containers: [{ command: expect.arrayContaining(['--feature-gates=NoSuchGate=true']) }] },
      },
    );
    expect(await containers()).toEqual(before);
    expect(await machine.talos.status()).toMatchObject({ ready: true });
  });

  test.each([
    ['apiServer', ['kube-apiserver']],
    ['controllerManager', ['kube-controller-manager']],
    ['scheduler', ['kube-apiserver', 'kube-scheduler']],
  ])('to %s, only the pods %j are replaced', async (section, expected) => {
    const before = await containers();
    await machine.talos.apply(machine.config(withGate(section, 'AllBeta')));
    const replaced = await until('pods are replaced', async () => {
      const now = await containers();
      const names = STATIC_PODS.filter((_, i) => now[i]!.containerID !== before[i]!.containerID);
      return names.length >= expected.length && names;
    });
    expect(replaced).toEqual(expected);
  });

  test('an unknown feature gate crash-loops the component until it is removed', async () => {
    await machine.talos.apply(machine.config(withGate('apiServer', 'NoSuchGate')));
    await until('a restart', async () => (await machine.container('kube-apiserver')).restartCount > 0);
    expect(await machine.container('kube-apiserver')).toMatchObject({
      ready: false,
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: { terminated: { exitCode: 1 } },
    });
    expect(await machine.talos.status()).toMatchObject({ unmet: ['staticPods'] });
    await machine.talos.apply(machine.config());
    await machine.ready();
    expect(await machine.container('kube-apiserver')).toMatchObject({ ready: true, restartCount: 0 });
  });
});

test('a machine without pod statuses reports ready even though its API server is down', async () => {
  cloud.podSyncMs = NEVER_MS;
  await add();
  await machine.install({ ...withGate('apiServer', 'NoSuchGate'), skipNodeRegistration: true });
  await machine.bootstrap();
  expect(await machine.talos.list('k8s', 'StaticPodStatuses.kubernetes.talos.dev')).toEqual([]);
});

test.each([
  [{ time: { servers: ['ntp.invalid'] } }, 'Waiting'],
  [{ registries: { mirrors: { '*': { endpoints: ['https://mirror.invalid:5000'] } } } }, 'Preparing'],
])('%j holds a machine in booting until the config is corrected', async (section, kubelet) => {
  await add();
  await machine.install(patched({ machine: section }));
  await until('the kubelet is held', async () => (await machine.talos.services()).kubelet === kubelet);
  expect(await machine.talos.status()).toMatchObject({ stage: 'booting', ready: false });
  const bootId = await machine.talos.bootId();
  await machine.talos.apply(machine.config());
  await machine.bootstrap();
  expect(await machine.talos.bootId()).toBe(bootId);
});

test('a missing install disk leads back to maintenance mode, and an existing one is used', async () => {
  await add({
    disks: [
      { name: 'nvme0n1', size: 1e11, transport: 'nvme' },
      { name: 'sda', size: 8e9, transport: 'usb', filesystem: 'iso9660', label: 'TALOS_V1_13_9' },
    ],
  });
  const volumes = 'DiscoveredVolumes.block.talos.dev';
  expect(await machine.maintenance.list('runtime', 'Disks.block.talos.dev')).toEqual(['nvme0n1', 'sda']);
  expect(await machine.maintenance.get('runtime', volumes, 'sda')).toMatchObject({ name: 'iso9660' });
  await machine.install({ installDisk: '/dev/vda' });
  await until('maintenance mode', async () => (await machine.maintenance.status()).stage === 'maintenance');
  expect(log.join()).toContain('install failed');
  expect(await machine.maintenance.list('runtime', 'SystemDisks.block.talos.dev')).toEqual([]);

  await machine.install({ installDisk: '/dev/nvme0n1' });
  await machine.bootstrap();
  expect(await machine.talos.get('runtime', 'SystemDisks.block.talos.dev', 'system-disk')).toMatchObject({
    devPath: '/dev/nvme0n1',
  });
  expect(await machine.talos.get('runtime', volumes, 'nvme0n1p3')).toMatchObject({
    parent: 'nvme0n1',
    partition_label: 'STATE',
  });
});
