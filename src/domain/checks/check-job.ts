/** The Jobs of a check, one on each worker. The first holds the check's settings, so the server stores nothing. */
import { z } from 'zod';
import { securityContext } from '../konnectivity/konnectivity';
import { PROBE_SCRIPT } from './probe-script';

export const CHECK_NAMESPACE = 'default';
export const CHECK_LABEL = 'quorate.dev/check';
export const SETTINGS_ANNOTATION = 'quorate.dev/check-settings';
export const DEFAULT_CHECK_IMAGE = 'registry.k8s.io/e2e-test-images/busybox:1.36.1-1';
/** The server container runs until the pod is deleted. The probe container exits with its results. */
export const CONTAINERS = { server: 'server', probe: 'probe' } as const;
/** The text that the server container logs, and that the exec prints. */
export const MARKER = 'quorate-check';

const PORT = 8080;
const RESULTS = '/dev/termination-log';
/** Pods outlive the time limit by this much, so that the last poll can still see why they are late. */
const GRACE_SECONDS = 60;

export const NodeName = z.string().regex(/^[a-z\d][a-z\d.-]{0,252}$/);
export const CheckImage = z
  .string()
  .regex(
    /^[\w\x5b][\w.:/@\x5b\x5d-]{0,511}$/,
    'must be an image reference, such as registry.example.com/busybox:1.36',
  );
export const CheckTimeout = z.int().min(30).max(1800);

export const CheckSettings = z.object({
  image: CheckImage,
  timeoutSeconds: CheckTimeout,
  /** Milliseconds since the epoch, by the server's clock. */
  deadline: z.number(),
  workers: z.array(NodeName).min(1).max(2),
  /** The first endpoint of the kubernetes Service. */
  endpoint: z.object({ host: z.union([z.ipv4(), z.ipv6()]), port: z.int() }).optional(),
});
export type CheckSettings = z.output<typeof CheckSettings>;

export const jobName = (id: string, index: number): string => `quorate-check-${id}-${index}`;

/** The time limit of one network attempt. It grows with the check's limit, for slow machines. */
export const attemptSeconds = ({ timeoutSeconds }: CheckSettings): number =>
  Math.min(15, Math.max(3, Math.round(timeoutSeconds / 60)));

export interface CheckJob {
  readonly name: string;
  readonly body: object;
}

/** @param peerIp the address of the first pod. With it, the Job is the second worker's. */
export function checkJob(id: string, settings: CheckSettings, now: number, peerIp?: string): CheckJob {
  const { image, workers, endpoint, deadline } = settings;
  const index = peerIp === undefined ? 0 : 1;
  const name = jobName(id, index);
  const labels = { [CHECK_LABEL]: id };
  const env = {
    RESULTS,
    WAIT: String(attemptSeconds(settings)),
    API_HOST: endpoint?.host ?? '',
    API_PORT: String(endpoint?.port ?? ''),
    PEER_URL: peerIp === undefined ? '' : `http://${peerIp.includes(':') ? `[${peerIp}]` : peerIp}:${PORT}`,
  };
  const container = (containerName: string, script: string): object => ({
    name: containerName,
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['/bin/sh', '-c', script],
    resources: { requests: { cpu: '1m', memory: '8Mi' } },
    securityContext: { ...securityContext(), runAsNonRoot: true },
    terminationMessagePath: RESULTS,
    terminationMessagePolicy: 'FallbackToLogsOnError',
  });
  const pod = {
    nodeName: workers[index],
    restartPolicy: 'Never',
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: 0,
    containers: [
      container(CONTAINERS.server, `echo ${MARKER}; exec httpd -f -p ${PORT} -h /bin`),
      {
        ...container(CONTAINERS.probe, PROBE_SCRIPT),
        env: Object.entries(env).map(([key, value]) => ({ name: key, value })),
      },
    ],
  };
  const body = {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name, labels, annotations: { [SETTINGS_ANNOTATION]: JSON.stringify(settings) } },
    spec: {
      backoffLimit: 0,
      activeDeadlineSeconds: Math.max(0, Math.ceil((deadline - now) / 1000)) + GRACE_SECONDS,
      ttlSecondsAfterFinished: GRACE_SECONDS,
      template: { metadata: { labels }, spec: pod },
    },
  };
  return { name, body };
}
