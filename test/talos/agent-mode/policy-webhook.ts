/** A fail-closed webhook for all resources outside kube-system and its own namespace, as a policy engine installs it. */
import { KONNECTIVITY_IMAGES } from '../../../src/domain/konnectivity/konnectivity';
import { maintenanceCertificate } from '../../../src/simulator/pki/certificates';
import type { Manifest } from './writer-manifests';

const NAME = 'policy';
export const POLICY_PORT = 8443;
const labels = { app: NAME };
const metadata = { name: NAME };

export const POLICY_PODS = `/api/v1/namespaces/${NAME}/pods`;
/** The webhook admits every object, except those of this name. */
export const FORBIDDEN_NAME = 'forbidden-by-policy';
export const POLICY_LOG_LINE = 'the policy webhook is starting';

const review = (response: string): string =>
  `http-request return content-type application/json lf-string '{"apiVersion":"admission.k8s.io/v1",` +
  `"kind":"AdmissionReview","response":{"uid":"%[req.body,json_query($.request.uid)]",${response}}}'`;

const HAPROXY_CONFIG = `global
  maxconn 100
  tune.bufsize 262144
frontend policy
  mode http
  timeout client 1m
  option http-buffer-request
  bind :${POLICY_PORT} ssl crt /policy/server.pem
  ${review('"allowed":false,"status":{"code":422}')} if { req.body,json_query($.request.name) -m str ${FORBIDDEN_NAME} }
  ${review('"allowed":true')}
`;

const pod = {
  terminationGracePeriodSeconds: 10,
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: labels } },
      ],
    },
  },
  containers: [
    {
      name: NAME,
      image: KONNECTIVITY_IMAGES.haproxy,
      command: ['sh', '-c', `echo ${POLICY_LOG_LINE}; exec haproxy -db -f /policy/haproxy.cfg`],
      readinessProbe: { tcpSocket: { port: POLICY_PORT }, periodSeconds: 2 },
      // It keeps serving until it has left the Service.
      lifecycle: { preStop: { exec: { command: ['sleep', '5'] } } },
      volumeMounts: [{ name: NAME, mountPath: '/policy' }],
    },
  ],
  volumes: [{ name: NAME, secret: { secretName: NAME } }],
};

export interface PolicyWebhook {
  /** Two pods on different workers, their Service, and a budget that keeps one of them up. */
  readonly server: readonly Manifest[];
  readonly configuration: Manifest;
}

export async function policyWebhook(): Promise<PolicyWebhook> {
  const { certPem, keyPem } = await maintenanceCertificate([`${NAME}.${NAME}.svc`]);
  const stringData = { 'haproxy.cfg': HAPROXY_CONFIG, 'server.pem': `${certPem}\n${keyPem}\n` };
  const selector = { matchLabels: labels };
  const within = (api: string, resource: string, fields: object): Manifest => ({
    path: `${api}/namespaces/${NAME}/${resource}`,
    body: { metadata, ...fields },
  });
  const webhook = {
    name: 'policy.talos-test.example',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    failurePolicy: 'Fail',
    timeoutSeconds: 3,
    rules: [{ operations: ['CREATE', 'UPDATE'], apiGroups: ['*'], apiVersions: ['*'], resources: ['*'] }],
    namespaceSelector: {
      matchExpressions: [
        { key: 'kubernetes.io/metadata.name', operator: 'NotIn', values: ['kube-system', NAME] },
      ],
    },
    clientConfig: { service: { namespace: NAME, name: NAME }, caBundle: btoa(certPem) },
  };
  return {
    server: [
      { path: '/api/v1/namespaces', body: { metadata } },
      within('/api/v1', 'secrets', { stringData }),
      within('/apis/apps/v1', 'deployments', {
        spec: { replicas: 2, selector, template: { metadata: { labels }, spec: pod } },
      }),
      within('/api/v1', 'services', {
        spec: { selector: labels, ports: [{ port: 443, targetPort: POLICY_PORT }] },
      }),
      within('/apis/policy/v1', 'poddisruptionbudgets', { spec: { minAvailable: 1, selector } }),
    ],
    configuration: {
      path: '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations',
      body: { metadata, webhooks: [webhook] },
    },
  };
}
