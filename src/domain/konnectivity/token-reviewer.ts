/**
 * Answers the konnectivity server's TokenReviews on its own machine. An API server would pass them through the tenant's
 * admission webhooks, which it can reach only through an agent that has been admitted.
 */
import {
  isMap,
  isV1Alpha1,
  textOf,
  valueAt,
  type ConfigMap,
  type ConfigValue,
} from '../machine-config/config-document';
import {
  AGENT,
  KONNECTIVITY_IMAGES as IMAGES,
  KONNECTIVITY_PORTS as PORTS,
  securityContext,
} from './konnectivity';

const AGENT_USER = `system:serviceaccount:${AGENT.namespace}:${AGENT.name}`;
/** The lifetime of an agent's projected token. Nothing can revoke a token here, so a longer one is refused. */
const TOKEN_SECONDS = 3600;
const ISSUERS = 'ISSUERS';

const respond = (status: object): string =>
  `http-request return status 201 content-type application/json string '${JSON.stringify({ apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', status })}'`;

const claim = (path: string): string => `var(txn.token),jwt_payload_query('$.${path}')`;
const time = (path: string): string => `var(txn.token),jwt_payload_query('$.${path}','int')`;

const signatureCheck = (publicKeyFile: string): string =>
  `var(txn.token),jwt_verify(RS256,${publicKeyFile}) -m int 1`;

/** Anyone can send a token, so nothing of it is parsed until its signature holds. */
export const reviewerConfig = (publicKeyFile: string, port: number = PORTS.tokenReviewer): string =>
  configWith(
    port,
    `${respond({ authenticated: false })} unless { ${signatureCheck(publicKeyFile)} }
  ${READ_TIMES}`,
    CLAIM_CHECKS,
  );

/** For clusters whose platform config has not been rolled forward yet. It reads a claim of any token. */
export const earlierReviewerConfig = (publicKeyFile: string, port: number = PORTS.tokenReviewer): string =>
  configWith(port, `${READ_TIMES}\n  acl signed ${signatureCheck(publicKeyFile)}`, `signed ${CLAIM_CHECKS}`);

const READ_TIMES = `http-request set-var(txn.now) date()
  http-request set-var(txn.issued) ${time('iat')}`;

/** The issuer counts, because a cluster that was restored from this one's backup has the same signing key. */
const CLAIM_CHECKS = 'current short agent audience issuer';

const configWith = (port: number, firstRules: string, checks: string): string => `global
  maxconn 500
  nbthread 1
frontend reviews
  mode http
  timeout client 30s
  option http-buffer-request
  bind 127.0.0.1:${port}
  http-request set-var(txn.token) req.body,json_query('$.spec.token')
  ${firstRules}
  acl current ${time('exp')},sub(txn.now) -m int gt 0
  acl short ${time('exp')},sub(txn.issued) -m int le ${TOKEN_SECONDS}
  acl agent ${claim('sub')} -m str ${AGENT_USER}
  acl audience ${claim('aud[0]')} -m str ${AGENT.audience}
  acl issuer ${claim('iss')} -m str "\${${ISSUERS}[*]}"
  ${respond({ authenticated: true, user: { username: AGENT_USER } })} if ${checks}
  ${respond({ authenticated: false })}
`;

export const REVIEWER_KUBECONFIG: string = JSON.stringify({
  apiVersion: 'v1',
  kind: 'Config',
  clusters: [{ name: 'reviewer', cluster: { server: `http://127.0.0.1:${PORTS.tokenReviewer}` } }],
  contexts: [{ name: 'reviewer', context: { cluster: 'reviewer' } }],
  'current-context': 'reviewer',
});

const NAME = 'token-reviewer';

export const REVIEWER_CONTAINER: object = {
  name: NAME,
  image: IMAGES.haproxy,
  command: ['haproxy', '-db', '-f', '/credentials/reviewer.cfg'],
  resources: { requests: { cpu: '5m', memory: '16Mi' } },
  securityContext: securityContext(),
  volumeMounts: [{ name: 'credentials', mountPath: '/credentials', readOnly: true }],
};

/** Tells the reviewer the issuers that the API server accepts, which are known only after all patches. */
export function withReviewedIssuers(documents: ConfigMap[]): ConfigMap[] {
  return documents.map((document) => {
    const pods = isV1Alpha1(document) ? valueAt(document, 'machine.pods') : undefined;
    if (!Array.isArray(pods)) {
      return document;
    }
    const issuers =
      valueAt(document, 'cluster.apiServer.extraArgs.service-account-issuer') ??
      valueAt(document, 'cluster.controlPlane.endpoint');
    const env = [{ name: ISSUERS, value: [issuers ?? []].flat().map(textOf).join(' ') }];
    const machine = { ...(document['machine'] as ConfigMap), pods: pods.map((pod) => withEnv(pod, env)) };
    return { ...document, machine };
  });
}

function withEnv(pod: ConfigValue, env: ConfigValue): ConfigValue {
  const containers = isMap(pod) && valueAt(pod, 'spec.containers');
  if (!isMap(pod) || valueAt(pod, 'metadata.name') !== 'konnectivity-server' || !Array.isArray(containers)) {
    return pod;
  }
  const filled = containers.map((one) => (isMap(one) && one['name'] === NAME ? { ...one, env } : one));
  return { ...pod, spec: { ...(pod['spec'] as ConfigMap), containers: filled } };
}
