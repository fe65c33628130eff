/** An operator converts a cluster with registered nodes, whose template turns konnectivity off, on real Kubernetes. */
import { READY_MS, until } from './support/installation';
import { shell, startRealInstallation, STEP_MS } from './support/real-installation';
import { installation, lostWrites, refsAt, sh, startSites, startWriter } from './support/sites-fixture';

jest.setTimeout(STEP_MS);

startSites(() => startRealInstallation());

const TEMPLATE = `kind: Cluster
name: shop
kubernetes: { version: v1.34.3 }
talos: { version: v1.13.9 }
features: { konnectivity: false }
---
kind: ControlPlane
managed: { enabled: true, size: xs }
---
kind: Workers
machineClass: { name: small, size: 1 }`;

const sync = (): Promise<string> =>
  shell(installation, 'quorate template sync -f shop.yaml --wait --timeout 12m 2>&1', {
    'shop.yaml': TEMPLATE,
  });

const nodes = async (): Promise<string[]> => (await sh('kubectl get nodes -o name')).split('\n').sort();
const ENDPOINT = "kubectl get endpointslice kubernetes -o 'jsonpath={.endpoints[*].addresses[*]}'";

test('a hidden machine with konnectivity takes over, the old Node is deleted, and the unchanged template still syncs', async () => {
  await sync();
  const writer = await startWriter();
  const [old] = await refsAt('platform');
  const [controlPlane, worker] = await nodes();
  expect(controlPlane).toMatch(/^node\/shop-cp-/);

  const { id } = JSON.parse(await sh('quorate fleet convert --reason hardening -o json')) as { id: string };
  await until('the conversion ends', STEP_MS, async () => {
    const { state } = JSON.parse(await sh(`quorate fleet upgrade get ${id} -o json`)) as { state: string };
    return state === 'Running' ? undefined : state;
  });

  expect(await sh(`quorate fleet upgrade clusters ${id}`)).toMatch(/demo\/shop +Converted/);
  expect(await refsAt('platform')).toEqual([expect.not.stringContaining(old ?? '')]);
  expect(await nodes()).toEqual([worker]);
  expect(await lostWrites(writer)).toEqual([]);
  await until('only the workers have agents', READY_MS, async () => {
    expect(await sh('kubectl -n kube-system get daemonsets -o name')).not.toContain('control-plane');
    expect(await sh('kubectl -n kube-system get pods -l k8s-app=konnectivity-agent')).toContain('Running');
    expect(await sh(ENDPOINT)).toBe('240.81.0.1');
    return true;
  });

  const stored = 'SELECT generation, hidden_nodes, konnectivity_default FROM clusters';
  expect(await sync()).toContain('Konnectivity stays on');
  expect(await installation.sql(stored)).toEqual([
    { generation: 1, hidden_nodes: true, konnectivity_default: true },
  ]);
  await expect(sh('quorate fleet convert --reason again')).rejects.toThrow('no running cluster is exposed');
});
