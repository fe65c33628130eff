/** The cluster `shop` with a real API server, and the pool `batch` that its autoscaler changes. */
import type { AutoscalerClient } from './autoscaler-client';
import { READY_MS, until, type Installation } from './installation';
import { shell, startRealInstallation, STEP_MS } from './real-installation';

export const cluster = (name: string, pools = ''): string => `kind: Cluster
name: ${name}
kubernetes: { version: v1.34.3 }
talos: { version: v1.13.9 }
---
kind: ControlPlane
managed: { enabled: true, size: xs }
${pools}`;
export const FIXED = `---
kind: Workers
name: fixed
machineClass: { name: small, size: 1 }
`;
export const BATCH = `---
kind: Workers
name: batch
machineClass: { name: small, autoscale: { min: 0, max: 3 } }
patches:
  - name: pool
    inline:
      machine:
        nodeLabels: { pool: batch }
        kubelet: { extraConfig: { registerWithTaints: [{ key: batch, value: only, effect: NoSchedule }] } }
`;

export interface KubeNode {
  readonly metadata: { readonly name: string; readonly labels: object; readonly annotations?: object };
  readonly spec: { readonly providerID?: string; readonly taints?: readonly object[] };
  readonly status: { readonly capacity: object; readonly allocatable: object };
}
interface Instance {
  readonly id: string;
  readonly status: { readonly instanceState: string };
}

export let installation: Installation;

export function startShop(pools: string): void {
  jest.setTimeout(STEP_MS);
  beforeAll(async () => {
    installation = await startRealInstallation({ CONTROL_PLANE_NODES: 'hidden' });
    await sh('quorate template sync -f shop --wait\nquorate cluster kubeconfig shop > kubeconfig', {
      shop: cluster('shop', pools),
    });
  });
  afterAll(() => installation.remove());
}

export const sh = (script: string, files?: Record<string, string>): Promise<string> =>
  shell(installation, script, files);
export const eventually = (what: string, check: () => Promise<void>): Promise<boolean> =>
  until(what, READY_MS, () => check().then(() => true));
export const nodes = async (selector = 'pool=batch'): Promise<KubeNode[]> =>
  (JSON.parse(await sh(`kubectl get nodes -l '${selector}' -o json`)) as { items: KubeNode[] }).items;
export const named = ({ metadata, spec }: KubeNode): object => ({
  name: metadata.name,
  providerID: spec.providerID,
});
export const target = async (autoscaler: AutoscalerClient): Promise<number> =>
  (await autoscaler.call<{ targetSize: number }>('NodeGroupTargetSize', { id: 'batch' })).targetSize;
export const instances = async (autoscaler: AutoscalerClient): Promise<Instance[]> =>
  (await autoscaler.call<{ instances: Instance[] }>('NodeGroupNodes', { id: 'batch' })).instances;

export const untilTwoInstancesHaveNodes = (autoscaler: AutoscalerClient): Promise<boolean> =>
  eventually('two running instances have Nodes', async () => {
    const running = (await instances(autoscaler)).filter(
      ({ status }) => status.instanceState === 'instanceRunning',
    );
    expect(running).toHaveLength(2);
    expect((await nodes()).map(({ spec }) => spec.providerID).sort()).toEqual(
      running.map(({ id }) => id).sort(),
    );
  });
