/** Rotations on real Kubernetes servers, while someone uses a removed worker's credentials and a pod keeps its old CA. */
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseConfigDocuments, valueAt } from '../../src/domain/machine-config/config-document';
import type { SecretsBundle } from '../../src/domain/machine-config/secrets/secrets-bundle';
import { TOKEN_RENEWAL_MS } from '../../src/domain/rotation/signing-key';
import { createCertificateRequest } from '../../src/agent/sdk/agent-identity';
import { GrpcDiscovery } from '../../src/infrastructure/discovery/grpc-discovery';
import { ClusterWorkerCertificates } from '../../src/infrastructure/pki/cluster-worker-certificates';
import { ClientIdentities } from '../../src/infrastructure/talos/connection/client-identities';
import type { ClusterSecrets } from '../../src/reconcile/ports/cluster-secrets';
import { issueServingCertificate } from '../../src/simulator/pki/kubernetes-certificates';
import { recipe } from '../support/leak-recipes';
import { talosAnswers } from '../support/talos-answers';
import { READY_MS, until, type Installation } from './support/installation';
import { readSecrets, shell, startRealInstallation, STEP_MS } from './support/real-installation';
import {
  asFrontProxy,
  call,
  fetchCertificate,
  isSignedBy,
  requestCertificate,
  signedAgain,
  type Credential,
  type NodeRequest,
} from './support/saved-credentials';
import { readTokenSecret, tokenSecret } from './support/token-secret';

const cluster = (name: string, source = ''): string => `kind: Cluster
name: ${name}
kubernetes: { version: v1.34.3 }
talos: { version: v1.14.7 }
features: { konnectivity: true, metricsServer: true }
---
kind: ControlPlane
managed: { enabled: true, size: xs }
${source}`;
const POOL = '---\nkind: Workers\nname: pool\nmachineClass: { name: small, size: 2 }';

jest.setTimeout(STEP_MS);

let installation: Installation;
let endpoint: string;
let before: SecretsBundle;
let backup: { id: string; clusterId: string };
/** The removed worker, and the one that stays. */
let removed: string;
let living: string;
let token: Credential;
let kubelet: Credential;
/** A certificate that the token got for the living worker's Node. */
let impostor: Credential;
/** Service-account tokens from before the rotations. */
let stored: Credential;
let requested: string;

const sh = (script: string, files?: Record<string, string>): Promise<string> =>
  shell(installation, script, files);
const secrets = (): Promise<SecretsBundle> => readSecrets(installation, 'shop');
const statusOf = async (credential: Credential, at = endpoint): Promise<number> =>
  (await call(at, { path: '/version' }, credential)).status;

/** What the only scheduler answers to a request for its metrics: 403 if it accepts a kubelet's certificate, else 401. */
async function schedulerStatus(credential: Credential): Promise<number> {
  const processes = (await sh('ps -ww -eo args')).split('\n');
  const scheduler = processes.find((one) => one.includes('scheduler.json') && one.includes(installation.dir));
  const port = /--secure-port=(\d+)/.exec(scheduler ?? '')?.[1] ?? '';
  return (await call(`127.0.0.1:${port}`, { path: '/metrics' }, credential)).status;
}

/** The scheduler watches its client CAs, and so learns of a change a moment later. */
const schedulerAnswers = (credential: Credential, status: number): Promise<unknown> =>
  until(`the scheduler answers ${status}`, READY_MS, async () =>
    (await schedulerStatus(credential)) === status ? true : undefined,
  );

async function endpointOf(name: string): Promise<string> {
  const machines = await installation.cloudMachines('platform');
  return machines.find(({ hostname }) => hostname.startsWith(name))?.kubernetesEndpoint ?? '';
}

async function obtain(
  credential: Credential,
  node: string,
  use?: 'server',
): Promise<{ cert: string; key: string }> {
  const request = await until('the request is accepted', READY_MS, () =>
    requestCertificate(endpoint, credential, node, use),
  );
  return until('the certificate is issued', READY_MS, () => fetchCertificate(endpoint, credential, request));
}

function readDisk(ref: string, file: string): string {
  const root = join(installation.dir, 'simulator');
  const [dir = ''] = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter((one) =>
    one.endsWith(ref),
  );
  return readFileSync(join(root, dir, file), 'utf8');
}

/** Repeats `attempt` until `work` has ended. An API server that restarts refuses connections, which is no finding. */
async function meanwhile<T>(work: Promise<T>, attempt: () => Promise<void>): Promise<T> {
  const state = { isOver: false };
  const ended = work.finally(() => (state.isOver = true));
  ended.catch(() => undefined);
  while (!state.isOver) {
    await attempt().catch((error: unknown) => {
      const { code = '' } = error as NodeJS.ErrnoException;
      if (!['ECONNREFUSED', 'ECONNRESET', 'EPIPE', 'ABORT_ERR'].includes(code)) {
        throw error;
      }
    });
    await sleep(700);
  }
  return ended;
}

async function messagesOf(reason: string): Promise<string[]> {
  const query = 'SELECT message FROM events WHERE reason = $1 ORDER BY id';
  return (await installation.sql<{ message: string }>(query, [reason])).map(({ message }) => message);
}

async function createTokenSecret(name: string): Promise<Credential> {
  return {
    token: await sh(`kubectl apply -f secret >&2\n${readTokenSecret(name)}`, {
      secret: tokenSecret(name, 'default'),
    }),
  };
}

/** For a token in a Secret, a requested one, and one that the first signing key signs now. */
const oldTokenStatuses = (): Promise<number[]> =>
  Promise.all([stored, { token: requested }, signedAgain(requested, before)].map((one) => statusOf(one)));

/** What the holder of these secrets can do with certificates that it signs now, and with the trustd token. */
async function accessWith(
  held: SecretsBundle,
): Promise<{ kubernetes: number; frontProxy: number; talos: boolean[]; trustd: string }> {
  const now = await secrets();
  const identities = new ClientIdentities(() => new Date());
  const admin = await identities.kubernetesAdmin(held);
  const talos = { ...(await identities.talosAdmin(held)), ca: now.certs.os.crt };
  const machines = [
    ...(await installation.cloudMachines('platform')),
    ...(await installation.cloudMachines('workers')),
  ];
  // The simulator has no trustd. The link service takes its place for linked workers.
  const trustd = new ClusterWorkerCertificates({ load: secrets } as unknown as ClusterSecrets);
  const { certificateRequestPem } = await createCertificateRequest(living);
  return {
    kubernetes: await statusOf({ cert: admin.crt, key: admin.key }),
    frontProxy: await statusOf(await asFrontProxy(held)),
    talos: await Promise.all(machines.map(({ talosEndpoint }) => talosAnswers(talosEndpoint, talos))),
    trustd: await trustd
      .sign(
        { clusterId: backup.clusterId, address: '192.0.2.1', token: held.trustdToken },
        certificateRequestPem,
      )
      .then(() => 'signs', String),
  };
}
const FULL_ACCESS = { kubernetes: 200, frontProxy: 200, talos: [true, true], trustd: 'signs' };

beforeAll(async () => {
  installation = await startRealInstallation();
  await sh(
    `quorate template sync -f template --wait --timeout 12m
    quorate cluster kubeconfig shop > kubeconfig
    cp kubeconfig departed
    quorate cluster kubeconfig shop --break-glass > break-glass`,
    { template: cluster('shop') + POOL },
  );
  [removed = '', living = ''] = (await sh('kubectl get nodes -o name')).match(/shop-pool-\w+/g) ?? [];
  const [config = {}] = parseConfigDocuments(readDisk(removed, 'config.yaml'));
  token = { token: valueAt(config, 'cluster.token') as string };
  const saved = JSON.parse(readDisk(removed, 'kubernetes/kubelet-client.json')) as Record<
    'certPem' | 'keyPem',
    string
  >;
  kubelet = { cert: saved.certPem, key: saved.keyPem };
  before = await secrets();
  stored = await createTokenSecret('kept');
  await createTokenSecret('renewed');
  requested = await sh('kubectl create token default --duration 24h');
  endpoint = await endpointOf('shop');
  await sh(`quorate cluster pool scale shop pool 1 --remove ${removed} --yes --wait
    quorate backup create shop --wait`);
  [backup] = (await installation.sql<typeof backup>(
    'SELECT id, cluster_id AS "clusterId" FROM etcd_backups ORDER BY taken_at DESC',
  )) as [typeof backup];
});
afterAll(() => installation.remove());

test("before a rotation, a removed worker renews its certificate and gets another Node's", async () => {
  impostor = await obtain(token, living);
  const renewed = await obtain(kubelet, removed);
  expect([await statusOf(impostor), await statusOf(renewed)]).toEqual([200, 200]);
  await schedulerAnswers(kubelet, 403);
});

test("before a rotation, the CAs' keys, the trustd token and both kubeconfigs work", async () => {
  expect(await accessWith(before)).toEqual(FULL_ACCESS);
  for (const file of ['departed', 'break-glass']) {
    expect(await sh(`kubectl --kubeconfig ${file} get nodes`)).toContain(living);
  }
});

test('during a rotation its credentials get no certificate of the new CA, and clients of either CA connect', async () => {
  const requests: NodeRequest[] = [];
  const phases = new Map<number, Set<string>>();
  const attempt = async (): Promise<void> => {
    const now = await secrets();
    const seen = phases.get(now.revision ?? 0) ?? new Set();
    phases.set(now.revision ?? 0, seen);
    // These calls fail the test if the server's certificate is refused.
    await call(endpoint, { path: '/version', ca: before.certs.k8s.crt });
    if (now.former !== undefined) {
      await call(endpoint, { path: '/version', ca: now.certs.k8s.crt });
    }
    const tries = {
      token: () => requestCertificate(endpoint, token, living),
      renewal: () => requestCertificate(endpoint, kubelet, removed),
      serving: () => requestCertificate(endpoint, impostor, living, 'server'),
    };
    for (const [name, ask] of Object.entries(tries)) {
      const request = await ask();
      seen.add(`${name} ${request ? 'accepted' : 'refused'}`);
      requests.push(...(request ? [request] : []));
    }
  };
  const command = recipe(
    [
      'Break-glass kubeconfig',
      'Bootstrap token',
      'Kubelet certificate',
      'Talos API certificate',
      'trustd token',
      'Keys of the Kubernetes and Talos CAs',
      'Aggregator CA',
    ],
    { CLUSTER: 'shop' },
  );
  const output = await meanwhile(sh(`${command} --yes --wait --timeout 12m 2>&1`), attempt);

  expect(output).toMatch(
    /Ended all earlier .* bootstrap tokens; the trustd token; the aggregator CA\. Kept /,
  );
  expect(output).not.toContain('Rotate again');
  expect([...(phases.get(1) ?? [])]).toEqual(expect.arrayContaining(['token accepted', 'token refused']));
  expect([...(phases.get(2) ?? [])].sort()).toEqual([
    'renewal accepted',
    'serving accepted',
    'token refused',
  ]);
  expect(phases.get(3)).toContain('renewal refused');

  // Kubernetes has had the time to sign an open request once it has signed later ones of both kinds.
  const after = await secrets();
  const joined = await obtain({ token: after.bootstrapToken }, living);
  expect(isSignedBy((await obtain(joined, living, 'server')).cert, after.certs.k8s.crt)).toBe(true);
  expect(await statusOf(await obtain(joined, living))).toBe(200);
  const list = await sh('quorate cluster kubeconfig shop > kubeconfig; kubectl get csr -o json');
  const { items } = JSON.parse(list) as {
    items: { metadata: { name: string }; status: { certificate?: string } }[];
  };
  const left = items.filter(({ metadata }) => requests.some(({ name }) => name === metadata.name));
  const issuers = left.map(
    ({ status: { certificate } }) => certificate && isSignedBy(atob(certificate), before.certs.k8s.crt),
  );
  expect(new Set(issuers)).toEqual(new Set([true]));
});

async function expectAllRefused(): Promise<void> {
  expect(await Promise.all([token, kubelet, impostor].map((one) => statusOf(one)))).toEqual([401, 401, 401]);
  // The break-glass kubeconfig has only the old CA, and accepts the server.
  for (const file of ['departed', 'break-glass']) {
    await expect(sh(`kubectl --kubeconfig ${file} get nodes`)).rejects.toThrow(/must be logged in/);
  }
  await schedulerAnswers(kubelet, 401);
  expect(await accessWith(await secrets())).toEqual(FULL_ACCESS);
  expect(await accessWith(before)).toEqual({
    kubernetes: 401,
    frontProxy: 401,
    talos: [false, false],
    trustd: expect.stringContaining('the machine token does not belong'),
  });
}

test(
  "afterwards the worker's credentials, the admin's kubeconfigs and the CAs' keys are refused, also by the scheduler",
  expectAllRefused,
);

test('a cluster that an earlier release rotated loses the old CA without another rotation', async () => {
  const clientCas = `${(await secrets()).certs.k8s.crt}${before.certs.k8s.crt}`;
  await sh('kubectl -n kube-system patch configmap extension-apiserver-authentication --patch-file patch', {
    patch: JSON.stringify({ data: { 'client-ca-file': clientCas } }),
  });
  await schedulerAnswers(kubelet, 403);
  await installation.sql(`UPDATE clusters SET credentials = credentials - 'extensionCas'`);
  await sh('quorate cluster pause shop --reason test; quorate cluster resume shop');
  await schedulerAnswers(kubelet, 401);
});

test('a client with the new CA refuses a server certificate from the old key, whatever follows it', async () => {
  const after = await secrets();
  const { crt: certPem, key: keyPem } = before.certs.k8s;
  const forged = await issueServingCertificate({ certPem, keyPem }, []);
  const cert = [`${forged.certPem}\n`, ...(after.crossCertificates ?? []), certPem].join('');
  const server = createServer({ cert, key: forged.keyPem }, (_, response) => response.end());
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  const at = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  try {
    await expect(call(at, { path: '/', ca: certPem })).resolves.toMatchObject({ status: 200 });
    await expect(call(at, { path: '/', ca: after.certs.k8s.crt })).rejects.toThrow(/certificate/);
  } finally {
    server.close();
  }
});

describe('a second rotation, of the signing key and the discovery identity', () => {
  const command = recipe(['Service-account signing key', 'Discovery identity'], { CLUSTER: 'shop' });
  const peersOf = ({ cluster: { id, secret } }: SecretsBundle): Promise<readonly unknown[]> =>
    new GrpcDiscovery({ url: `http://127.0.0.1:${installation.port + 4}/` }).list(id, secret);
  let renewed: Credential;

  test('is needed, because the first has kept both, and its preview lists the token Secrets', async () => {
    expect(await oldTokenStatuses()).toEqual([200, 200, 200]);
    expect(await peersOf(before)).not.toHaveLength(0);
    const preview = await sh(`${command} --dry-run 2>&1`);
    expect(preview.replace(/\s+/g, ' ')).toContain('These Secrets stop working: default/kept');
    expect(preview).toContain('default/renewed');
  });

  test('accepts the old tokens after the switch, beside that of a Secret that is created again', async () => {
    await sh(`${command} --yes`);
    await until(
      'the signing key is switched',
      STEP_MS,
      async () => (await messagesOf('SigningKeySwitched'))[0],
    );
    await sh('quorate cluster kubeconfig shop > kubeconfig; kubectl delete secret renewed');
    renewed = await createTokenSecret('renewed');
    expect([await statusOf(renewed), ...(await oldTokenStatuses())]).toEqual([200, 200, 200, 200]);
  });

  test('an hour later ends the old tokens, the old key and the old identity, and keeps the new token', async () => {
    await installation.sql(
      `UPDATE clusters SET ca_rotation = ca_rotation || jsonb_build_object('switchedAt', $1::text)`,
      [new Date(Date.now() - TOKEN_RENEWAL_MS).toISOString()],
    );
    const result = await until(
      'the rotation ends',
      STEP_MS,
      async () => (await messagesOf('AuthoritiesReplaced'))[1],
    );
    expect(result).toMatch(/^Ended .*; the discovery identity; .*the signing key .*\. Kept /);
    expect([await statusOf(renewed), ...(await oldTokenStatuses())]).toEqual([200, 401, 401, 401]);
    expect(await peersOf(await secrets())).toHaveLength(2);
    await until('the old identity is refused', READY_MS, () =>
      peersOf(before).then(
        () => false,
        (error: unknown) => String(error).includes('discovery'),
      ),
    );
  });
});

test('the restore of an earlier backup never accepts an old token or key, and the wiped machine serves the chain again', async () => {
  const answers = new Set<number>();
  const restore = sh(
    `quorate backup restore shop ${backup.id} --reason test --confirm shop --wait --timeout 12m`,
  );
  await meanwhile(restore, async () => {
    const others = [await statusOf(token), await statusOf(await asFrontProxy(before))];
    [...others, ...(await oldTokenStatuses())].forEach((status) => answers.add(status));
  });
  expect([...answers]).toEqual([401]);
  expect(await oldTokenStatuses()).toEqual([401, 401, 401]);
  await sh('quorate cluster kubeconfig shop > kubeconfig; kubectl delete secret renewed');
  expect(await statusOf(await createTokenSecret('renewed'))).toBe(200);
  await expectAllRefused();
  const { bootstrapToken } = await secrets();
  const joined = await obtain({ token: bootstrapToken }, living);
  expect(await statusOf(await obtain(joined, living))).toBe(200);
});

test("a new cluster from that backup has only its own token and CA, and refuses the original's service-account token", async () => {
  const ofOriginal = { token: await sh('kubectl -n kube-system create token default') };
  expect(await statusOf(ofOriginal)).toBe(200);
  const source = `bootstrapSpec: { clusterUUID: ${backup.clusterId}, snapshot: ${backup.id} }`;
  const tokens = await sh(
    `quorate cluster delete shop --confirm shop
    quorate template sync -f template --wait --timeout 12m > /dev/null
    quorate cluster kubeconfig copy > kubeconfig
    kubectl -n kube-system get secrets --field-selector type=bootstrap.kubernetes.io/token -o name`,
    { template: cluster('copy', source) },
  );
  const { bootstrapToken } = await readSecrets(installation, 'copy');
  expect(tokens.match(/bootstrap-token-\w+/g)).toEqual([`bootstrap-token-${bootstrapToken.slice(0, 6)}`]);
  const copy = await endpointOf('copy');
  const own = { token: await sh('kubectl -n kube-system create token default') };
  expect(await Promise.all([token, ofOriginal, own].map((one) => statusOf(one, copy)))).toEqual([
    401, 401, 200,
  ]);
  await schedulerAnswers(kubelet, 401);
});
