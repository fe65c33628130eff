/** The cluster `shop` with a real API server, a Secret, a Deployment and each feature that leaves traces in etcd. */
import { join } from 'node:path';
import { secretKeys } from '../../../src/app/secret-keys';
import type { SecretsBundle } from '../../../src/domain/machine-config/secrets/secrets-bundle';
import { SystemPrisma } from '../../../src/database/prisma/prisma-clients';
import { PrismaSecretRepository } from '../../../src/infrastructure/secrets/prisma-secret.repository';
import { READY_MS, until, type Installation } from './installation';
import { shell, startRealInstallation, STEP_MS } from './real-installation';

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
    bundle = await readBundle();
    await sh(createBootstrapToken(bundle.bootstrapToken));
  });
  afterAll(() => installation.remove());
}

export const sh = (script: string, files?: Record<string, string>): Promise<string> =>
  shell(installation, script, files);
export const home = (file: string): string => join(installation.dir, 'home', file);
export const eventually = (check: () => Promise<void>): Promise<boolean> =>
  until('the expectation holds', 2 * READY_MS, () => check().then(() => true));

async function readBundle(): Promise<SecretsBundle> {
  const prisma = new SystemPrisma({ url: installation.databaseUrl, poolSize: 1 });
  try {
    const { current } = secretKeys({
      SECRETS_KEY: installation.secrets.secretsKey,
      SECRETS_KEY_SECOND: undefined,
    });
    const { id } = await prisma.cluster.findFirstOrThrow({ where: { name: 'shop' } });
    const stored = await new PrismaSecretRepository(prisma, current).get(`cluster:${id}`);
    return JSON.parse(Buffer.from(stored ?? []).toString()) as SecretsBundle;
  } finally {
    await prisma.$disconnect();
  }
}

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

/** Talos creates this Secret, and a simulated machine does not. */
export function createBootstrapToken(token: string): string {
  const [id, secret] = token.split('.');
  return `kubectl -n kube-system create secret generic bootstrap-token-${id} --type bootstrap.kubernetes.io/token --from-literal token-id=${id} --from-literal token-secret=${secret}`;
}
