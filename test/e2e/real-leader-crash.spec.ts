/** A real controller manager accepts this flag, is ready as a standby, and panics when it starts its controllers. */
import { READY_MS, until, type Installation } from './support/installation';
import { shell, startRealInstallation, STEP_MS } from './support/real-installation';

jest.setTimeout(STEP_MS);

const BAD_FLAG = `patches:
  - name: hpa
    inline: { cluster: { controllerManager: { extraArgs: { horizontal-pod-autoscaler-sync-period: 0s } } } }`;

let installation: Installation;
beforeAll(async () => {
  // Unset, so that the default of `npm start` applies.
  installation = await startRealInstallation({ COMPONENT_TRIAL_SECONDS: undefined });
});
afterAll(() => installation.remove());

const sh = (script: string): Promise<string> => shell(installation, script);

function sync(size: string, patches = ''): Promise<string> {
  const template = `kind: Cluster
name: shop-${size}
kubernetes: { version: v1.34.3 }
talos: { version: v1.13.9 }
${patches}
---
kind: ControlPlane
managed: { enabled: true, size: ${size} }`;
  return shell(installation, 'quorate template sync -f template --wait --timeout 12m', { template });
}

test.each(['xs', 'm'])(
  'a flag that crashes only the leading controller manager fails the sync of size %s, and controllers work again',
  async (size) => {
    await sync(size);
    expect(installation.output).not.toContain('simulated Kubernetes API');
    await sh(`quorate cluster kubeconfig shop-${size} > kubeconfig`);

    await expect(sync(size, BAD_FLAG)).rejects.toThrow(
      /failed.*rolled back.*kube-controller-manager keeps crashing/s,
    );

    await sh('kubectl create deployment web --image nginx');
    await until(
      'the Deployment has a pod',
      READY_MS,
      async () => (await sh('kubectl get pods -o name')) || undefined,
    );
    await until('no member has the flag', READY_MS, async () => {
      const pods = await sh('kubectl get pods -n kube-system -l component=kube-controller-manager -o yaml');
      return (pods.includes('kube-controller-manager') && !pods.includes('sync-period')) || undefined;
    });
    await sh(`quorate cluster delete shop-${size} --confirm shop-${size} --wait`);
  },
);
