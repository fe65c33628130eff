/** An installation whose control planes can run at several providers, each with its own site in the simulator. */
import { READY_MS, until, type Installation } from './installation';
import { shell } from './real-installation';
import { SiteAgent } from './site-agent';
import { Writer } from './writer';
import { KubeconfigClient } from '../../support/kubeconfig-client';

export let installation: Installation;
const cleanups: (() => Promise<void>)[] = [];

export function startSites(start: () => Promise<Installation>): void {
  beforeAll(async () => {
    installation = await start();
    cleanups.push(() => installation.remove());
  });
  afterAll(async () => {
    for (const cleanup of cleanups.reverse()) {
      await cleanup();
    }
  });
}

export const sh = (script: string): Promise<string> => shell(installation, script);

export async function addProvider(name: string): Promise<SiteAgent> {
  const agent = await SiteAgent.add(installation, name);
  cleanups.push(() => agent.stop());
  return agent;
}

/** Creates or resizes a cluster without workers. Its template is the file `name` in the user's home directory. */
export function sync(name: string, size: string, { talos = 'v1.13.9', patches = '' } = {}): Promise<string> {
  const template = `kind: Cluster
name: ${name}
kubernetes: { version: v1.34.3 }
talos: { version: ${talos} }
${patches}
---
kind: ControlPlane
managed: { enabled: true, size: ${size} }`;
  return shell(installation, `quorate template sync -f ${name} --wait --timeout 12m`, { [name]: template });
}

export const refsAt = async (site: string): Promise<string[]> =>
  (await installation.cloudMachines(site)).map(({ ref }) => ref).sort();

export const machinesAt = (...sites: string[]): Promise<number[]> =>
  Promise.all(sites.map(async (site) => (await refsAt(site)).length));

/** Also makes `shop` the cluster of the user's kubectl. */
export const connectToShop = async (): Promise<KubeconfigClient> =>
  new KubeconfigClient(await sh('quorate cluster kubeconfig shop | tee kubeconfig'));

export async function startWriter(): Promise<Writer> {
  const writer = new Writer(await connectToShop(), 200);
  cleanups.push(() => writer.stop());
  return writer;
}

export async function lostWrites(writer: Writer): Promise<string[]> {
  const acknowledged = [...writer.acknowledged];
  expect(acknowledged.length).toBeGreaterThan(10);
  const stored = (await until('the list', READY_MS, () => sh('kubectl get configmaps -o name'))).split('\n');
  return acknowledged.filter((name) => !stored.includes(`configmap/${name}`));
}
