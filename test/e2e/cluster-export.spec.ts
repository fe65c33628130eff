/**
 * A tenant connects a GitOps tool, exports its cluster and follows the export's instructions with real talosctl and kubectl.
 * The new machines are simulated, outside the installation, and run real etcd and Kubernetes servers.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { readBinarySettings } from '../../src/simulator/binaries/binary-settings';
import { checkConfig } from '../../src/simulator/config/validate-config';
import type { MachineView } from '../../src/simulator/control-api/control-api-types';
import { keyPairOf } from '../../src/simulator/control-plane/render-component';
import { issueClientCertificate } from '../../src/simulator/pki/kubernetes-certificates';
import type { SimulatedDataCenter } from '../../src/simulator/simulated-data-center';
import { NO_DOWNLOADS } from '../support/real-kubernetes';
import { shellBlocks } from '../support/shell-blocks';
import { startDataCenter } from '../support/simulated-cloud';
import {
  bundle,
  credentialsIn,
  eventually,
  home,
  installation,
  PASSWORD,
  sh,
  startShop,
} from './support/export-fixture';
import { READY_MS, until } from './support/installation';

let elsewhere: SimulatedDataCenter | undefined;
// Before the installation is removed, because its directory has these machines' files.
afterAll(() => elsewhere?.stop());
startShop();

const read = (file: string): string => readFileSync(home(file), 'utf8');
const inNewCluster = (script: string): Promise<string> =>
  sh(`cd out; export KUBECONFIG="$PWD/kubeconfig"\n${script}`);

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
    tlsClientConfig: { serverName: string; caData: string };
  };
  expect(JSON.parse(Buffer.from(bearerToken.split('.')[1]!, 'base64url').toString())).not.toHaveProperty(
    'exp',
  );
  const files = {
    flux: await field('-n flux-system shop-kubeconfig', 'value'),
    ca: atob(tlsClientConfig.caData),
  };
  const server = await field('-n argocd shop', 'server');
  const asArgo = `--kubeconfig /dev/null --server '${server}' --tls-server-name ${tlsClientConfig.serverName} --certificate-authority ca --token ${bearerToken}`;
  for (const flags of ['--kubeconfig flux', asArgo]) {
    const who = `kubectl ${flags} auth whoami -o jsonpath={.status.userInfo.username}`;
    expect(await sh(`kubectl ${flags} auth can-i '*' '*' -q; ${who}`, files)).toBe(
      'system:serviceaccount:kube-system:gitops',
    );
  }
});

describe('after an export', () => {
  beforeAll(() => sh('quorate cluster export shop --dir out'));

  test('the deleted cluster is exported from its last backup, with the same key and template', async () => {
    await sh('quorate cluster delete shop --confirm shop --wait --timeout 12m');
    expect(await sh('quorate cluster export shop --dir later 2>&1')).toContain(
      'is deleted; using its backup',
    );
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
    const plane = await newMachine(cloud, 'plane');
    const worker = await newMachine(cloud, 'worker');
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
    await sh(`cd out; WORKER=${worker.talosEndpoint}\n${cleanUp}${addWorker}`);
    expect(await inNewCluster('kubectl -n kube-system get secrets -o name')).toBe(
      `secret/bootstrap-token-${bootstraptoken.slice(0, 6)}`,
    );
    expect(
      await inNewCluster(
        'kubectl get daemonsets,deployments,services,serviceaccounts,roles,rolebindings,clusterroles,clusterrolebindings,endpointslices -A -o name',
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
});
