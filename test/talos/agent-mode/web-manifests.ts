/** Two web servers on different workers behind a Service, with a budget that keeps one of them up. */
import { DEFAULT_CHECK_IMAGE } from '../../../src/domain/checks/check-job';
import type { Manifest } from './writer-manifests';

const NAME = 'web';
const NAMESPACE = '/namespaces/default';
const PORT = 8080;
const labels = { app: NAME };
const metadata = { name: NAME };

/** The API server passes a request for this path to a ready pod of the Service. */
export const WEB_PATH = `/api/v1${NAMESPACE}/services/${NAME}/proxy/`;

const pod = {
  terminationGracePeriodSeconds: 3,
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: 'kubernetes.io/hostname',
      whenUnsatisfiable: 'ScheduleAnyway',
      labelSelector: { matchLabels: labels },
    },
  ],
  containers: [
    {
      name: NAME,
      image: DEFAULT_CHECK_IMAGE,
      command: ['sh', '-c', `mkdir /www && echo {} > /www/index.html && exec httpd -f -p ${PORT} -h /www`],
      readinessProbe: { httpGet: { port: PORT }, periodSeconds: 1 },
    },
  ],
};

export const WEB_MANIFESTS: readonly Manifest[] = [
  {
    path: `/apis/apps/v1${NAMESPACE}/deployments`,
    body: {
      metadata,
      spec: { replicas: 2, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } },
    },
  },
  {
    path: `/api/v1${NAMESPACE}/services`,
    body: { metadata, spec: { selector: labels, ports: [{ port: PORT }] } },
  },
  {
    path: `/apis/policy/v1${NAMESPACE}/poddisruptionbudgets`,
    body: { metadata, spec: { minAvailable: 1, selector: { matchLabels: labels } } },
  },
];
