/**
 * Answers the konnectivity server's TokenReviews on its own machine. An API server would pass them through the tenant's
 * admission webhooks, which it can reach only through an agent that has been admitted.
 */
import {
  AGENT,
  KONNECTIVITY_IMAGES as IMAGES,
  KONNECTIVITY_PORTS as PORTS,
  securityContext,
} from './konnectivity';
import { ISSUERS_VARIABLE, REVIEWER_NAME } from '../machine-config/render/reviewed-issuers';

const AGENT_USER = `system:serviceaccount:${AGENT.namespace}:${AGENT.name}`;
/** The lifetime of an agent's projected token. Nothing can revoke a token here, so a longer one is refused. */
const TOKEN_SECONDS = 3600;

const respond = (status: object): string =>
  `http-request return status 201 content-type application/json string '${JSON.stringify({ apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', status })}'`;

const claim = (path: string): string => `var(txn.token),jwt_payload_query('$.${path}')`;
const time = (path: string): string => `var(txn.token),jwt_payload_query('$.${path}','int')`;

const signatureCheck = (publicKeyFile: string): string =>
  `var(txn.token),jwt_verify(RS256,${publicKeyFile}) -m int 1`;

/** Anyone can send a token, so nothing of it is parsed until its signature holds. */
export function reviewerConfig(
  publicKeyFiles: readonly string[],
  port: number = PORTS.tokenReviewer,
): string {
  const isSigned = publicKeyFiles.map((file) => `{ ${signatureCheck(file)} }`).join(' || ');
  return configWith(
    port,
    `${respond({ authenticated: false })} unless ${isSigned}\n  ${READ_TIMES}`,
    CLAIM_CHECKS,
  );
}

/** For clusters whose platform config has not been rolled forward yet. It reads a claim of any token. */
export function earlierReviewerConfig(
  publicKeyFiles: readonly string[],
  port: number = PORTS.tokenReviewer,
): string {
  const acls = publicKeyFiles.map((file) => `acl signed ${signatureCheck(file)}`);
  return configWith(port, [READ_TIMES, ...acls].join('\n  '), `signed ${CLAIM_CHECKS}`);
}

const READ_TIMES = `http-request set-var(txn.now) date()
  http-request set-var(txn.issued) ${time('iat')}`;

/** The issuer counts, because a copy that an earlier release restored from this cluster's backup has the same signing key. */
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
  acl issuer ${claim('iss')} -m str "\${${ISSUERS_VARIABLE}[*]}"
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

export const REVIEWER_CONTAINER: object = {
  name: REVIEWER_NAME,
  image: IMAGES.haproxy,
  command: ['haproxy', '-db', '-f', '/credentials/reviewer.cfg'],
  resources: { requests: { cpu: '5m', memory: '16Mi' } },
  securityContext: securityContext(),
  volumeMounts: [{ name: 'credentials', mountPath: '/credentials', readOnly: true }],
};
