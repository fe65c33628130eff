/** The pod of the upstream cluster-autoscaler. It runs on a control-plane machine, and reads its credentials from there. */
import { securityContext, toFlags } from '../konnectivity/konnectivity';
import { compareVersions, minorOf, readVersion } from '../versions/parse-version';

export const AUTOSCALER = {
  namespace: 'kube-system',
  name: 'quorate-autoscaler',
  container: 'cluster-autoscaler',
  /** The Kubernetes user in its client certificate. */
  user: 'quorate:cluster-autoscaler',
  /** The lease and the status ConfigMap have their upstream names. */
  lease: 'cluster-autoscaler',
  status: 'cluster-autoscaler-status',
  /** Where its container finds the files of `autoscalerPatch`. */
  directory: '/etc/autoscaler',
} as const;

const HEALTH_PORT = 8138;
export const AUTOSCALER_REPOSITORY = 'registry.k8s.io/autoscaling/cluster-autoscaler';
export const OLDEST_MINOR = '1.30';

const UP_TO_1_33 = ['1.30.7', '1.31.5', '1.32.7', '1.33.6'] as const;

/** What static pods run until their cluster's platform config has been rolled forward. */
export const EARLIER_RELEASES = {
  upToRevision2: [...UP_TO_1_33, '1.34.3', '1.35.2', '1.36.1'],
  upToRevision5: [...UP_TO_1_33, '1.34.3', '1.35.2', '1.36.1', '1.37.0'],
} as const;
/** One release for each Kubernetes minor version, oldest first. A change needs a staged fix, because it changes configs. */
const RELEASES: readonly string[] = [...UP_TO_1_33, '1.34.6', '1.35.3', '1.36.2', '1.37.0'];

const imageOf = (release: string | undefined): string => `${AUTOSCALER_REPOSITORY}:v${release}`;
/** @public tools/list-images.mjs prints them. */
export const AUTOSCALER_IMAGES = RELEASES.map(imageOf);

export const isTooOldForAutoscaler = (kubernetesVersion: string): boolean =>
  readVersion(kubernetesVersion) !== undefined &&
  compareVersions(`${minorOf(kubernetesVersion)}.0`, `${OLDEST_MINOR}.0`) < 0;

/** A minor version without a release of its own gets the nearest one. */
function imageFor(kubernetesVersion: string, releases: readonly string[]): string {
  const minor = `${minorOf(kubernetesVersion)}.0`;
  const release = releases.find((one) => compareVersions(one, minor) >= 0) ?? releases.at(-1);
  return imageOf(release);
}

const FLAGS = toFlags({
  'cloud-provider': 'externalgrpc',
  'cloud-config': `${AUTOSCALER.directory}/cloud-config`,
  kubeconfig: `${AUTOSCALER.directory}/kubeconfig`,
  address: `127.0.0.1:${HEALTH_PORT}`,
  expander: 'least-waste',
  // Unhealthy machines are left to Quorate's repair.
  'scale-down-unready-enabled': false,
  // Otherwise any pod in kube-system without a PodDisruptionBudget, such as CoreDNS, would keep its machine.
  'skip-nodes-with-system-pods': false,
  // Otherwise a pool at zero would keep the labels and taints of its last Node for years.
  'node-info-cache-expire-time': '10m',
  // It reads its files only at start, so the liveness probe restarts it when they no longer work.
  'max-failing-time': '5m',
});

export const autoscalerPodSpec = (
  kubernetesVersion: string,
  releases: readonly string[] = RELEASES,
): object => ({
  hostNetwork: true,
  dnsPolicy: 'Default',
  automountServiceAccountToken: false,
  terminationGracePeriodSeconds: 5,
  containers: [
    {
      name: AUTOSCALER.container,
      image: imageFor(kubernetesVersion, releases),
      command: ['/cluster-autoscaler'],
      args: FLAGS,
      env: [{ name: 'GOMEMLIMIT', value: '400MiB' }],
      resources: { requests: { cpu: '10m', memory: '64Mi' }, limits: { memory: '512Mi' } },
      livenessProbe: {
        httpGet: { host: '127.0.0.1', port: HEALTH_PORT, path: '/health-check' },
        periodSeconds: 30,
        timeoutSeconds: 10,
      },
      securityContext: securityContext(),
      volumeMounts: [{ name: 'files', mountPath: AUTOSCALER.directory, readOnly: true }],
    },
  ],
  // The host path has no type: the kubelet would check it in its own container, where Talos does not mount it.
  volumes: [{ name: 'files', hostPath: { path: `/system/overlays/extensions/${AUTOSCALER.name}` } }],
});
