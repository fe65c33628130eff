/** Two pods on different workers that create a ConfigMap every second, and record each answer on their worker's disk. */

const NAMESPACE = 'talos-test';
const NAME = 'writer';
/** On the EPHEMERAL partition, which outlasts pods, reboots and Talos upgrades, and which no restore touches. */
const RECORDS_DIRECTORY = '/var/lib/talos-test';

export const WRITERS = 2;
export const RECORDS_FILE = `${RECORDS_DIRECTORY}/writes`;
export const TRAFFIC_FILE = `${RECORDS_DIRECTORY}/traffic`;
export const WRITTEN_OBJECTS = `/api/v1/namespaces/${NAMESPACE}/configmaps`;

/**
 * It needs only a POSIX shell, `date`, `sleep` and curl. Each attempt reads the token again, but like most clients it
 * reads the CA only once. The start time keeps the names unique when a container restarts.
 */
export const WRITER_SCRIPT = `trap 'exit 0' TERM
started=$(date +%s)
cat "$ACCOUNT/ca.crt" > "$READY.ca"
n=0
while :; do
  n=$((n + 1))
  name="$POD-$started-$n"
  read -r token < "$ACCOUNT/token"
  status=$(curl --silent --show-error --output /dev/null --write-out '%{http_code}' \\
    --connect-timeout 2 --max-time 3 --noproxy '*' --cacert "$READY.ca" \\
    --header "Authorization: Bearer $token" --header 'Content-Type: application/json' \\
    --data '{"metadata":{"name":"'"$name"'"}}' \\
    "https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT${WRITTEN_OBJECTS}")
  echo "$(date +%s.%N) $status $name" >> "$RECORDS"
  if [ "$status" = 201 ]; then : > "$READY"; fi
  sleep 1
done
`;

export interface Manifest {
  /** The collection to which it is posted. */
  readonly path: string;
  readonly body: object;
}

const labels = { app: NAME };
const READY_FILE = '/state/ready';
/** The host path has no type: the kubelet would create it in its own container, where Talos does not mount it. */
const RECORDS_VOLUME = { name: 'records', hostPath: { path: RECORDS_DIRECTORY } };
/** The container runtime creates the host path for root. */
const AS_ROOT = { runAsUser: 0, allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
const RBAC = 'rbac.authorization.k8s.io';

export function writerManifests(image: string): readonly Manifest[] {
  const inNamespace = (api: string, resource: string, fields: object): Manifest => ({
    path: `${api}/namespaces/${NAMESPACE}/${resource}`,
    body: { metadata: { name: NAME }, ...fields },
  });
  // Pod Security allows a host path only at this level.
  const namespace = { name: NAMESPACE, labels: { 'pod-security.kubernetes.io/enforce': 'privileged' } };
  return [
    { path: '/api/v1/namespaces', body: { metadata: namespace } },
    inNamespace('/api/v1', 'serviceaccounts', {}),
    inNamespace(`/apis/${RBAC}/v1`, 'roles', {
      rules: [{ apiGroups: [''], resources: ['configmaps'], verbs: ['create'] }],
    }),
    inNamespace(`/apis/${RBAC}/v1`, 'rolebindings', {
      roleRef: { apiGroup: RBAC, kind: 'Role', name: NAME },
      subjects: [{ kind: 'ServiceAccount', name: NAME, namespace: NAMESPACE }],
    }),
    // The second worker is drained only when the first one's pod writes again.
    inNamespace('/apis/policy/v1', 'poddisruptionbudgets', {
      spec: { minAvailable: 1, selector: { matchLabels: labels } },
    }),
    inNamespace('/apis/apps/v1', 'deployments', {
      spec: {
        replicas: WRITERS,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: podSpec(image) },
      },
    }),
  ];
}

/** Like a write, each request opens a new connection and leaves a record. */
export const TRAFFIC_SCRIPT = `trap 'exit 0' TERM
while :; do
  status=$(curl --silent --insecure --output /dev/null --write-out '%{http_code}' --max-time 2 --noproxy '*' "$PEER")
  echo "$(date +%s.%N) $status $PEER" >> "$RECORDS"
  sleep 1
done
`;

/** A pod on this Node that requests the URL every second. It needs the writers' namespace. */
export function trafficManifest(image: string, nodeName: string, url: string): Manifest {
  const container = {
    name: 'traffic',
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['/bin/sh', '-c', TRAFFIC_SCRIPT],
    env: [
      { name: 'PEER', value: url },
      { name: 'RECORDS', value: '/records/traffic' },
    ],
    securityContext: AS_ROOT,
    volumeMounts: [{ name: 'records', mountPath: '/records' }],
  };
  const spec = {
    nodeName,
    terminationGracePeriodSeconds: 5,
    containers: [container],
    volumes: [RECORDS_VOLUME],
  };
  return {
    path: `/api/v1/namespaces/${NAMESPACE}/pods`,
    body: { metadata: { name: `traffic-${nodeName}` }, spec },
  };
}

function podSpec(image: string): object {
  const env = {
    ACCOUNT: '/var/run/secrets/kubernetes.io/serviceaccount',
    RECORDS: '/records/writes',
    READY: READY_FILE,
  };
  const container = {
    name: NAME,
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['/bin/sh', '-c', WRITER_SCRIPT],
    env: [
      { name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      ...Object.entries(env).map(([name, value]) => ({ name, value })),
    ],
    // Unlike a readiness probe, it costs no CPU after the first write.
    startupProbe: {
      exec: { command: ['/bin/sh', '-c', `[ -f ${READY_FILE} ]`] },
      periodSeconds: 2,
      timeoutSeconds: 5,
      failureThreshold: 900,
    },
    resources: { requests: { cpu: '10m', memory: '16Mi' } },
    securityContext: AS_ROOT,
    volumeMounts: [
      { name: 'records', mountPath: '/records' },
      { name: 'state', mountPath: '/state' },
    ],
  };
  return {
    serviceAccountName: NAME,
    terminationGracePeriodSeconds: 5,
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { labelSelector: { matchLabels: labels }, topologyKey: 'kubernetes.io/hostname' },
        ],
      },
    },
    containers: [container],
    volumes: [RECORDS_VOLUME, { name: 'state', emptyDir: {} }],
  };
}
