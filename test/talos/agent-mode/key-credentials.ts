/** What the holder of a cluster's signing key or aggregator CA can present, and how the servers answer it. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { SecretsBundle } from '../../../src/domain/machine-config/secrets/secrets-bundle';
import { DAY_MS } from '../../../src/domain/shared/units';
import { CertificateAuthority } from '../../../src/infrastructure/pki/certificate-authority';
import { toStandardLabel } from '../../../src/infrastructure/pki/pem-labels';
import { call, type Credential } from '../../e2e/support/saved-credentials';
import { SECRETS } from '../assertions';
import type { TestCluster } from '../test-cluster';
import { create, NODE_METRICS } from './add-ons';
import type { AgentRun } from './agent-run';
import { reachMachines } from './direct-access';
import { signAgain } from './tokens';

/** The token Secrets are in the namespace `default`. */
export const TOKEN_SECRET_PREFIX = 'token-';
const PODS = '/api/v1/namespaces/default/pods';
const TOKEN_REQUESTS = '/api/v1/namespaces/default/serviceaccounts/default/token';
const AS_ADMIN = { 'X-Remote-User': 'talos-test', 'X-Remote-Group': 'system:masters' };

export interface KeyCredentials {
  readonly tokenRequest: Credential;
  readonly tokenSecret: Credential;
  readonly selfSignedToken: Credential;
  readonly frontProxy: { readonly cert: string; readonly key: string; readonly headers: typeof AS_ADMIN };
}

/** The credentials of the cluster's present keys. All are valid for at least a day. */
export async function obtainCredentials(
  cluster: TestCluster,
  { certs }: SecretsBundle,
): Promise<KeyCredentials> {
  const spec = { expirationSeconds: DAY_MS / 1000 };
  const { status, body } = await cluster.kubernetes('POST', TOKEN_REQUESTS, { spec });
  assert.equal(status, 201, `POST ${TOKEN_REQUESTS} returned ${status}.`);
  const { token } = (body as { status: { token: string } }).status;
  const ca = await CertificateAuthority.load(certs.k8sAggregator);
  const leaf = await ca.issue({
    commonName: 'front-proxy-client',
    usage: 'client',
    now: new Date(),
    ttlMs: DAY_MS,
  });
  return {
    tokenRequest: { token },
    tokenSecret: { token: await createTokenSecret(cluster) },
    selfSignedToken: { token: signAgain(token, certs.k8sServiceAccountKey) },
    frontProxy: { cert: leaf.crt, key: toStandardLabel(leaf.key), headers: AS_ADMIN },
  };
}

async function createTokenSecret(cluster: TestCluster): Promise<string> {
  const name = `${TOKEN_SECRET_PREFIX}${randomUUID()}`;
  const metadata = { name, annotations: { 'kubernetes.io/service-account.name': 'default' } };
  await create(cluster, { path: SECRETS, body: { metadata, type: 'kubernetes.io/service-account-token' } });
  return cluster.eventually(`a token in the Secret ${name}`, async () => {
    const { body } = await cluster.kubernetes('GET', `${SECRETS}/${name}`);
    const token = (body as { data?: { token?: string } }).data?.token;
    assert.ok(token, 'It has none.');
    return atob(token);
  });
}

/** Waits until every API server answers each credential with this status, and metrics-server the certificate. */
export async function expectAnswers(
  run: AgentRun,
  credentials: KeyCredentials,
  status: 200 | 401,
): Promise<void> {
  const { cluster } = run;
  await cluster.eventually(`every API server to answer the credentials with HTTP ${status}`, async () => {
    for (const { ref, kubernetesEndpoint } of await reachMachines(cluster.installation, 'control-plane')) {
      for (const [name, credential] of Object.entries<Credential>({ ...credentials })) {
        const answer = await call(kubernetesEndpoint, { path: '/api' }, credential);
        assert.equal(answer.status, status, `${ref} answers ${name} with HTTP ${answer.status}.`);
      }
    }
  });
  await cluster.eventually(
    `metrics-server to answer the front-proxy certificate with HTTP ${status}`,
    async () => {
      const answer = await askMetricsServer(run, credentials);
      assert.equal(answer, String(status), `It answers: ${answer}`);
    },
  );
}

const ASK_SCRIPT = `printf %s "$IDENTITY" > /tmp/identity.pem
curl --silent --show-error --insecure --output /dev/null --write-out '%{http_code}' --max-time 10 --noproxy '*' \\
  --cert /tmp/identity.pem "$@"
`;

/** Only a pod can reach metrics-server without the API server in between. Returns the pod's log. */
async function askMetricsServer(
  { cluster, options }: AgentRun,
  { frontProxy }: KeyCredentials,
): Promise<string> {
  const name = `front-proxy-${randomUUID()}`;
  const headers = Object.entries(frontProxy.headers).flatMap((header) => ['--header', header.join(': ')]);
  const url = `https://quorate-metrics-server.kube-system.svc${NODE_METRICS}`;
  const container = {
    name: 'curl',
    image: options.writerImage,
    imagePullPolicy: 'IfNotPresent',
    command: ['/bin/sh', '-c', ASK_SCRIPT, 'ask', ...headers, url],
    env: [{ name: 'IDENTITY', value: `${frontProxy.cert}\n${frontProxy.key}` }],
  };
  const spec = { restartPolicy: 'Never', automountServiceAccountToken: false, containers: [container] };
  await create(cluster, { path: PODS, body: { metadata: { name }, spec } });
  await cluster.eventually(`the pod ${name} to end`, async () => {
    const { body } = await cluster.kubernetes('GET', `${PODS}/${name}`);
    assert.match((body as { status: { phase: string } }).status.phase, /Succeeded|Failed/);
  });
  const { body: log } = await cluster.kubernetes('GET', `${PODS}/${name}/log`);
  await cluster.kubernetes('DELETE', `${PODS}/${name}`);
  return String(log);
}
