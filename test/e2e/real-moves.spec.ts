/** A control plane of real API servers and etcd moves under constant writes: alone as `xs`, then as `m` in a drain. */
import { join } from 'node:path';
import { KubeconfigClient } from '../support/kubeconfig-client';
import { READY_MS, until, type Installation } from './support/installation';
import { shell, startRealInstallation, STEP_MS } from './support/real-installation';
import { SiteAgent } from './support/site-agent';
import { Writer } from './support/writer';

jest.setTimeout(STEP_MS);

let installation: Installation;
let writer: Writer;
const cleanups: (() => Promise<void>)[] = [];

const sh = (script: string): Promise<string> => shell(installation, script);
const machinesAt = (...sites: string[]): Promise<number[]> =>
  Promise.all(sites.map(async (site) => (await installation.cloudMachines(site)).length));

function sync(size: string): Promise<string> {
  const template = `kind: Cluster
name: shop
kubernetes: { version: v1.34.3 }
talos: { version: v1.13.9 }
---
kind: ControlPlane
managed: { enabled: true, size: ${size} }`;
  return shell(installation, 'quorate template sync -f template --wait --timeout 12m', { template });
}

async function addProvider(name: string): Promise<void> {
  const agent = await SiteAgent.add(installation, name);
  cleanups.push(() => agent.stop());
}

async function killServerOnceAt(site: string): Promise<void> {
  await until(`a machine at ${site}`, STEP_MS, async () => (await machinesAt(site))[0] !== 0 || undefined);
  await installation.killAndAwaitRestart('server');
}

async function lostWrites(): Promise<string[]> {
  const acknowledged = [...writer.acknowledged];
  expect(acknowledged.length).toBeGreaterThan(10);
  const stored = (await until('the list', READY_MS, () => sh('kubectl get configmaps -o name'))).split('\n');
  return acknowledged.filter((name) => !stored.includes(`configmap/${name}`));
}

beforeAll(async () => {
  installation = await startRealInstallation();
  cleanups.push(() => installation.remove());
  await Promise.all([addProvider('rack-2'), addProvider('rack-3'), sync('xs')]);
  writer = new Writer(
    new KubeconfigClient(await sh('quorate cluster kubeconfig shop | tee kubeconfig')),
    200,
  );
  cleanups.push(() => writer.stop());
});
afterAll(async () => {
  for (const cleanup of cleanups.reverse()) {
    await cleanup();
  }
});

test('a control plane of one machine moves across a server kill, and keeps every acknowledged write', async () => {
  await Promise.all([
    sh('quorate fleet move shop --tenant demo --to rack-2 --reason retired --yes --wait --timeout 12m'),
    killServerOnceAt('rack-2'),
  ]);
  expect(await machinesAt('platform', 'rack-2')).toEqual([0, 1]);
  expect(await lostWrites()).toEqual([]);
});

test('a moved control plane grows at its new provider, although its alias names the old one', async () => {
  await sync('m');
  expect(await machinesAt('platform', 'rack-2')).toEqual([0, 3]);
});

test('a drain moves three machines across a server kill, and keeps every acknowledged write', async () => {
  const id = await sh('quorate provider drain rack-2 --to rack-3 --reason retired -o json').then(
    (text) => (JSON.parse(text) as { id: string }).id,
  );
  await killServerOnceAt('rack-3');
  await until('the drain succeeds', STEP_MS, async () => {
    const { body } = await installation.api(
      `/fleet/upgrades/${id}`,
      {},
      installation.quickstart.operatorToken,
    );
    return (body as { state: string }).state === 'Succeeded' || undefined;
  });
  expect(await machinesAt('rack-2', 'rack-3')).toEqual([0, 3]);
  expect(await lostWrites()).toEqual([]);
  expect(
    await installation.cli('template', 'diff', '-f', join(installation.dir, 'home/template')),
  ).toMatchObject({ code: 0, stdout: expect.not.stringMatching(/^[+-]/m) });
});

test('the emptied providers are deleted, and Quorate starts again without them', async () => {
  await writer.stop();
  await sh(
    'quorate provider alias default rack-3; quorate provider delete rack-2; quorate provider delete embedded',
  );
  await installation.stop();
  await installation.boot();
  const providers = await sh('quorate provider list --tenant platform');
  expect(providers).toContain('rack-3');
  expect(providers).not.toMatch(/embedded|rack-2/);
});
