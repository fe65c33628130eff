/** The cluster `shop` with a real API server, a Secret, a Deployment and each feature that leaves traces in etcd. */
import { join } from 'node:path';
import type { SecretsBundle } from '../../../src/domain/machine-config/secrets/secrets-bundle';
import { READY_MS, until, type Installation } from './installation';
import { readSecrets, shell, startRealInstallation, STEP_MS } from './real-installation';

const TEMPLATE = `kind: Cluster
name: shop
kubernetes: { version: v1.34.3 }
talos: { version: v1.12.6 }
features: { konnectivity: true, auditLog: metadata }
patches:
  - name: subnets
    inline: { cluster: { network: { serviceSubnets: [10.112.0.0/16] } } }
---
kind: ControlPlane
managed: { enabled: true, size: xs }
---
kind: Workers
machineClass: { name: small, autoscale: { min: 1, max: 2 } }`;
export const PASSWORD = 'written-before-the-export';

export let installation: Installation;
export let bundle: SecretsBundle;

export function startShop(): void {
  jest.setTimeout(STEP_MS);
  beforeAll(async () => {
    installation = await startRealInstallation();
    await sh(
      `quorate template sync -f template --wait --timeout 12m
     quorate cluster kubeconfig shop > kubeconfig
     kubectl create secret generic db --from-literal password=${PASSWORD}
     kubectl create deployment web --image nginx
     kubectl rollout status deployment/web --timeout 4m`,
      { template: TEMPLATE },
    );
    await eventually(async () => {
      await sh(
        'kubectl -n kube-system get daemonset/konnectivity-agent daemonset/coredns-local clusterrole/quorate:viewer role/quorate:cluster-autoscaler',
      );
    });
    bundle = await readSecrets(installation, 'shop');
  });
  afterAll(() => installation.remove());
}

export const sh = (script: string, files?: Record<string, string>): Promise<string> =>
  shell(installation, script, files);
export const home = (file: string): string => join(installation.dir, 'home', file);
export const eventually = (check: () => Promise<void>): Promise<boolean> =>
  until('the expectation holds', 2 * READY_MS, () => check().then(() => true));

/** The names of the keys and tokens that the content holds, as text or in base64. */
export function credentialsIn(content: Buffer): string[] {
  const { certs, trustdToken, cluster } = bundle;
  const { secretsKey } = installation.secrets;
  const { operatorToken, token: demoToken } = installation.quickstart;
  const keys = {
    etcd: certs.etcd.key,
    k8s: certs.k8s.key,
    aggregator: certs.k8sAggregator.key,
    os: certs.os.key,
  };
  const all = { ...keys, serviceAccount: certs.k8sServiceAccountKey, trustdToken, discovery: cluster.secret };
  // A PEM key is found by the end of its first line, whatever its label and line breaks.
  const forms = (secret: string): string[] => [secret.split('\n')[1]?.slice(-32) ?? secret, btoa(secret)];
  return Object.entries({ ...all, operatorToken, demoToken, secretsKey })
    .filter(([, secret]) => forms(secret).some((form) => content.includes(form)))
    .map(([name]) => name);
}
