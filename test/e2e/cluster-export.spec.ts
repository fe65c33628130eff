/**
 * A tenant connects a GitOps tool, exports its cluster and follows the export's instructions with real talosctl and kubectl.
 * The new machines are simulated, outside the installation, and run real etcd and Kubernetes servers.
 */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { secretKeys } from '../../src/app/secret-keys';
import type { SecretsBundle } from '../../src/domain/machine-config/secrets/secrets-bundle';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { PrismaSecretRepository } from '../../src/infrastructure/secrets/prisma-secret.repository';
import { readBinarySettings } from '../../src/simulator/binaries/binary-settings';
import { checkConfig } from '../../src/simulator/config/validate-config';
import type { MachineView } from '../../src/simulator/control-api/control-api-types';
import { keyPairOf } from '../../src/simulator/control-plane/render-component';
import { issueClientCertificate } from '../../src/simulator/pki/kubernetes-certificates';
import type { SimulatedDataCenter } from '../../src/simulator/simulated-data-center';
import { NO_DOWNLOADS } from '../support/real-kubernetes';
import { shellBlocks } from '../support/shell-blocks';
import { startDataCenter } from '../support/simulated-cloud';
import { READY_MS, until, type Installation } from './support/installation';
import { shell, startRealInstallation, STEP_MS } from './support/real-installation';

jest.setTimeout(STEP_MS);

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
const PASSWORD = 'written-before-the-export';

let installation: Installation;
let elsewhere: SimulatedDataCenter | undefined;
let bundle: SecretsBundle;
const sh = (script: string, files?: Record<string, string>): Promise<string> =>
  shell(installation, script, files);
const home = (file: string): string => join(installation.dir, 'home', file);
const read = (file: string): string => readFileSync(home(file), 'utf8');
const inNewCluster = (script: string): Promise<string> =>
  sh(`cd out; export KUBECONFIG="$PWD/kubeconfig"\n${script}`);
const eventually = (check: () => Promise<void>): Promise<boolean> =>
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
function credentialsIn(content: Buffer): string[] {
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

async function newMachine(cloud: SimulatedDataCenter, name: string): Promise<MachineView> {
  const { machine } = await cloud.put(name, { talosVersion: '1.12.6' });
  await until('maintenance mode', READY_MS, () => cloud.find(name)?.stage === 'maintenance' || undefined);
  return machine;
}

/** A simulated machine does not serve `talosctl kubeconfig`, so this signs one with the new CA, as Talos would. */
async function adminKubeconfig({ kubernetesEndpoint }: MachineView): Promise<string> {
  const ca = keyPairOf(checkConfig(read('out/controlplane.yaml'), 12).config.cluster.ca);
  const { certPem, keyPem } = await issueClientCertificate(ca, 'admin', 'system:masters');
  const cluster = { server: `https://${kubernetesEndpoint}`, 'certificate-authority-data': btoa(ca.certPem) };
  return JSON.stringify({
    clusters: [{ name: 'new', cluster }],
    users: [
      { name: 'new', user: { 'client-certificate-data': btoa(certPem), 'client-key-data': btoa(keyPem) } },
    ],
    contexts: [{ name: 'new', context: { cluster: 'new', user: 'new' } }],
    'current-context': 'new',
  });
}

/** Talos creates this Secret, and a simulated machine does not. */
function createBootstrapToken(token: string): string {
  const [id, secret] = token.split('.');
  return `kubectl -n kube-system create secret generic bootstrap-token-${id} --type bootstrap.kubernetes.io/token --from-literal token-id=${id} --from-literal token-secret=${secret}`;
}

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
afterAll(async () => {
  await elsewhere?.stop();
  await installation.remove();
});

test("the GitOps guide's credentials work through the gateway, and do not expire", async () => {
  const [account, argo, flux] = shellBlocks(
    readFileSync(join(__dirname, '../../docs/how-to/gitops.md'), 'utf8'),
  );
  // The cluster is its own management cluster here.
  await sh(`${account}
    kubectl create namespace argocd; kubectl create namespace flux-system
    ${`${argo}${flux}`.replaceAll('--context management', '')}`);
  const field = async (secret: string, key: string): Promise<string> =>
    atob(await sh(`kubectl get secret ${secret} -o jsonpath={.data.${key}}`));
  const { bearerToken, tlsClientConfig } = JSON.parse(await field('-n argocd shop', 'config')) as {
    bearerToken: string;
    tlsClientConfig: { caData: string };
  };
  expect(JSON.parse(Buffer.from(bearerToken.split('.')[1]!, 'base64url').toString())).not.toHaveProperty(
    'exp',
  );
  const files = {
    flux: await field('-n flux-system shop-kubeconfig', 'value'),
    ca: atob(tlsClientConfig.caData),
  };
  // The test has no DNS record for the cluster's name.
  const { hostname, port } = new URL(await field('-n argocd shop', 'server'));
  const asArgo = `--kubeconfig /dev/null --server https://127.0.0.1:${port} --tls-server-name ${hostname} --certificate-authority ca --token ${bearerToken}`;
  for (const flags of ['--kubeconfig flux', asArgo]) {
    const who = `kubectl ${flags} auth whoami -o jsonpath={.status.userInfo.username}`;
    expect(await sh(`kubectl ${flags} auth can-i '*' '*' -q; ${who}`, files)).toBe(
      'system:serviceaccount:kube-system:gitops',
    );
  }
});

test('an export has owner-only files, warns of its tokens, and holds no key or token of the platform', async () => {
  expect(await sh('quorate cluster export shop --dir out 2>&1')).toMatch(/bootstrap token.*addresses/);
  const files = readdirSync(home('out'), { recursive: true, encoding: 'utf8' })
    .map((file) => home(`out/${file}`))
    .filter((file) => statSync(file).isFile());
  expect(new Set(files.map((file) => statSync(file).mode & 0o777))).toEqual(new Set([0o600]));
  const content = Buffer.concat(files.map((file) => readFileSync(file)));
  expect(content.includes('/registry/secrets/default/db')).toBe(true);
  expect(credentialsIn(content)).toEqual([]);
  expect(credentialsIn(Buffer.from(JSON.stringify(bundle)))).toHaveLength(7);
  // Any other key would show as PEM, and the audit token as a URL's password.
  expect(content.toString('latin1').match(/PRIVATE KEY|:\/\/cluster:/g)).toBeNull();
  expect(await sh('quorate template diff -f out/template/cluster.yaml 2>&1')).toContain('already matches');
});

test('the deleted cluster is exported from its last backup, with the same key and template', async () => {
  await sh('quorate cluster delete shop --confirm shop --wait --timeout 12m');
  expect(await sh('quorate cluster export shop --dir later 2>&1')).toContain('is deleted; using its backup');
  await sh('diff -r out/talos later/talos; diff -r out/template later/template');
});

test("on new machines, the instructions restore the Secret and the Deployment, and remove Quorate's traces", async () => {
  const binaries = readBinarySettings({ ...process.env, ...NO_DOWNLOADS });
  const cloud = await startDataCenter(join(installation.dir, 'elsewhere'), {
    etcd: 'real',
    kubernetes: 'auto',
    binaries,
  });
  elsewhere = cloud;
  const [plane, worker] = [await newMachine(cloud, 'plane'), await newMachine(cloud, 'worker')];
  const [, generate, restore = '', cleanUp = '', addWorker] = shellBlocks(read('out/README.md'));
  await sh(`cd out; NODE=${plane.talosEndpoint} DISK=/dev/vda ENDPOINT=https://${plane.kubernetesEndpoint}
    ${generate}${restore.replace(/^talosctl kubeconfig .*/m, '')}`);
  await sh('mv admin out/kubeconfig', { admin: await adminKubeconfig(plane) });

  const secrets = await until('the API server answers', READY_MS, () =>
    inNewCluster('kubectl get secrets -A -o json'),
  );
  expect(secrets).toContain(btoa(PASSWORD));
  expect(secrets).toContain(btoa(bundle.bootstrapToken.split('.')[1]!));
  const values = (JSON.parse(secrets) as { items: { data: Record<string, string> }[] }).items.flatMap(
    ({ data }) => Object.values(data),
  );
  expect(credentialsIn(Buffer.concat(values.map((value) => Buffer.from(value, 'base64'))))).toEqual([]);
  const trusted = 'kubectl -n kube-system get configmap extension-apiserver-authentication -o json';
  const oldCa = bundle.certs.k8s.crt.split('\n')[3]!;
  expect(await inNewCluster(trusted)).toContain(oldCa);

  const { bootstraptoken } = (parse(read('out/secrets.yaml')) as { secrets: { bootstraptoken: string } })
    .secrets;
  await inNewCluster(createBootstrapToken(bootstraptoken));
  await sh(`cd out; WORKER=${worker.talosEndpoint}\n${cleanUp}${addWorker}`);
  expect(await inNewCluster('kubectl -n kube-system get secrets -o name')).toBe(
    `secret/bootstrap-token-${bootstraptoken.slice(0, 6)}`,
  );
  expect(
    await inNewCluster(
      'kubectl get daemonsets,deployments,serviceaccounts,roles,rolebindings,clusterroles,clusterrolebindings,endpointslices -A -o name',
    ),
  ).not.toMatch(/quorate|konnectivity|coredns-local|kubernetes-ipv6/);
  expect(await inNewCluster('kubectl get endpoints -o jsonpath={..port}')).not.toContain('7446');
  expect(await inNewCluster('kubectl -n kube-system get service kube-dns -o jsonpath={.spec}')).not.toMatch(
    /PreferSameNode|"Local"/,
  );
  await eventually(async () => {
    expect(await inNewCluster(trusted)).not.toContain(oldCa);
    const [planeName, workerName] = ['plane', 'worker'].map((name) => cloud.find(name)?.hostname);
    const nodes = await inNewCluster("kubectl get nodes -o 'jsonpath={.items[*].metadata.name}'");
    expect(new Set(nodes.split(' '))).toEqual(new Set([planeName, workerName]));
    const pods =
      "kubectl get pods -l app=web -o 'jsonpath={.items[*].spec.nodeName} {.items[*].status.phase}'";
    expect(await inNewCluster(pods)).toBe(`${workerName} Running`);
  });
});
