/** The server's Talos client against a simulated machine that has a past: old containers, boots and installs. */
import { ClientIdentities } from '../../src/infrastructure/talos/connection/client-identities';
import { GrpcTalosMachines } from '../../src/infrastructure/talos/grpc-talos-machines';
import type { ConfiguredTarget, TalosRollbackCall } from '../../src/reconcile/ports/talos-machines';
import type { SimulatedDataCenter } from '../../src/simulator/simulated-data-center';
import { newSecrets, startDataCenter, temporaryDirectory, until } from '../support/simulated-cloud';
import { ControlPlaneMachine, patched } from '../support/simulated-control-plane';

const secrets = newSecrets();
const talos = new GrpcTalosMachines({ identities: new ClientIdentities(() => new Date()) });
let state: ReturnType<typeof temporaryDirectory>;
let cloud: SimulatedDataCenter;
let machine: ControlPlaneMachine;
let target: ConfiguredTarget;

beforeEach(async () => {
  state = temporaryDirectory();
  cloud = await startDataCenter(state.dir);
  machine = await ControlPlaneMachine.add(cloud, 'cp-1', await secrets);
  const { talosEndpoint, kubernetesEndpoint } = cloud.find('cp-1')!;
  target = { talosEndpoint, kubernetesEndpoint, role: 'control-plane', secrets: await secrets };
});
afterEach(async () => {
  talos.close();
  machine.close();
  await cloud.stop();
  state.remove();
});

const BAD_FLAG = patched({ cluster: { apiServer: { extraArgs: { 'feature-gates': 'NoSuchGate=true' } } } });
const apiServerLog = (): Promise<string> =>
  talos.readLog(target, { component: 'kube-apiserver', nodeName: 'cp-1' });

test('after a config change, the log and the probe show the new container and not the exited one', async () => {
  await machine.install();
  await machine.bootstrap();
  await machine.talos.apply(machine.config(BAD_FLAG));
  await until('a crash', async () => (await machine.container('kube-apiserver')).restartCount > 0);
  expect(await apiServerLog()).toContain('NoSuchGate');
  expect(await talos.probe(target)).toMatchObject({ apiServerRejectsFlags: true });

  await machine.talos.apply(machine.config());
  await machine.ready();
  expect(await apiServerLog()).toMatch(/^[^\n]*is simulated[^\n]*\n$/);
});

test('a service log and the kernel log arrive in several messages', async () => {
  await machine.install();
  await machine.bootstrap();
  expect(await machine.talos.logMessages('kubelet')).toHaveLength(3);
  expect(await machine.talos.logMessages('dmesg')).toHaveLength(3);
});

test.each([
  ['none', undefined],
  ['break-install', true],
] as const)(
  'with the fault %s, a machine that runs its config lacks a boot loader: %s',
  async (kind, lacks) => {
    await cloud.setFault('cp-1', { kind });
    await machine.install();
    await machine.bootstrap();
    await talos.probe(target);
    // The second probe takes this fact from the cache of the boot.
    const { contact, lacksBootLoader } = await talos.probe(target);
    expect([contact, lacksBootLoader]).toEqual(['configured', lacks]);
  },
);

test('workload isolation on a running Talos 1.14 needs a reboot, which starts the sandbox', async () => {
  const versions = { talosVersion: '1.14.0', contractVersion: '1.13.9' };
  await machine.install(versions);
  await machine.bootstrap();
  const profile = { apiVersion: 'v1alpha1', kind: 'SecurityProfileConfig', workloadIsolation: true };
  const config = machine.config({ ...versions, ...patched(profile) });
  expect(await talos.applyConfig(target, config, 'live')).toMatchObject({ outcome: 'needs-reboot' });
  expect(await machine.talos.services()).not.toHaveProperty('sandboxd');
  expect(await talos.applyConfig(target, config, 'reboot')).toMatchObject({ outcome: 'applied' });
  await until('the sandbox runs', async () => (await machine.talos.services()).sandboxd === 'Running');
});

test('a machine that waits for etcd and knows no other machine reports that, until it has a leader', async () => {
  await machine.install();
  await until('its own affiliate', async () => (await talos.probe(target)).seesOnlyItself === true);
  await machine.bootstrap();
  expect(await talos.probe(target)).not.toHaveProperty('seesOnlyItself');
});

describe('a rollback', () => {
  const OLD = '1.13.9';
  const NEW = '1.13.10';
  const NO_RECORDS = { upgrade: undefined, installerRun: undefined, talosRollback: undefined };

  /** Waits for a boot with that release, and returns a call that its recorded failure allows. */
  async function callOn(version: string): Promise<TalosRollbackCall> {
    const { bootId = '' } = await until(`Talos ${version} runs`, async () => {
      const facts = await talos.probe(target);
      return facts.talosVersion === version && facts.stage === 'running' && facts;
    });
    const upgrade = { target: version, from: OLD, failure: 'UpgradeTimedOut' };
    return { bootId, records: { ...NO_RECORDS, upgrade }, beforeCall: () => Promise.resolve() };
  }

  beforeEach(async () => {
    await machine.install();
    await machine.bootstrap();
  });

  test('is refused by Talos if the other boot slot is empty', async () => {
    await expect(talos.rollBack(target, await callOn(OLD))).rejects.toMatchObject({
      code: 'MACHINE_REFUSED',
    });
  });

  test('needs a recorded failure in the same boot, and each call flips the boot slot', async () => {
    await machine.talos.upgrade(`ghcr.io/siderolabs/installer:v${NEW}`);
    const call = await callOn(NEW);
    const beforeCall = jest.fn(call.beforeCall);
    await expect(talos.rollBack(target, { ...call, beforeCall, records: NO_RECORDS })).rejects.toMatchObject({
      code: 'DOWNGRADE_REFUSED',
    });
    await expect(talos.rollBack(target, { ...call, beforeCall, bootId: 'earlier' })).rejects.toMatchObject({
      kind: 'stale',
    });
    expect(beforeCall).not.toHaveBeenCalled();

    await talos.rollBack(target, call);
    await talos.rollBack(target, await callOn(OLD));

    expect((await callOn(NEW)).bootId).not.toBe(call.bootId);
  });
});
