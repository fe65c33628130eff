/** Konnectivity on the control plane: the server as a static pod, and the API server's egress through it. */
import { type WeightedPatch, MANAGED_PATCH_WEIGHT } from '../machine-config/machine-config-input';
import {
  AGENT,
  KONNECTIVITY_IMAGES as IMAGES,
  KONNECTIVITY_PORTS as PORTS,
  NOBODY,
  securityContext,
  toFlags,
  SERVER_POD,
  EARLIER_IMAGES,
  withImages,
} from './konnectivity';
import { CHAIN_DIRECTORY, CHAIN_FILE, INPUTS_DIRECTORY, PUBLISH_CHAIN } from './serving-chain';
import {
  earlierReviewerConfig,
  REVIEWER_CONTAINER,
  REVIEWER_KUBECONFIG,
  reviewerConfig,
} from './token-reviewer';
import type { VerifyingKeys } from '../machine-config/secrets/secrets-bundle';
import { softLimitMib, serverLimitMib } from './server-memory';

const DIRECTORY = '/var/lib/konnectivity';
const EGRESS_FILE = `${DIRECTORY}/egress.json`;
const SOCKET_DIRECTORY = `${DIRECTORY}/run`;
const SOCKET = `${SOCKET_DIRECTORY}/server.socket`;

const EGRESS = {
  apiVersion: 'apiserver.k8s.io/v1beta1',
  kind: 'EgressSelectorConfiguration',
  egressSelections: [
    { name: 'cluster', connection: { proxyProtocol: 'GRPC', transport: { uds: { udsName: SOCKET } } } },
  ],
};

/** Who checks the agents' tokens, and what the pod needs for that. */
interface Review {
  /** The directories below Talos's Kubernetes secrets, without the prefix `kube-`. */
  readonly secrets: readonly string[];
  /** The files that are copied beside the API server's certificate and key. */
  readonly copied: readonly string[];
  /** The files that are written once, by name. */
  readonly written: Readonly<Record<string, string>>;
  readonly flags: Readonly<Record<string, string>>;
  readonly containers: readonly object[];
}

/** Where the local reviewer gets the public keys of service-account tokens. */
type KeySource = Pick<Review, 'copied' | 'written'>;

const TALOS_KEY: KeySource = { copied: ['/apiserver/service-account.pub'], written: {} };

/** Patches are hashed without secrets, so these are filled in when the config is sent. */
const KEY_PLACEHOLDERS: VerifyingKeys = { old: '<oldPublicKey>', new: '<newPublicKey>' };

/** HAProxy reads only a file's first key, and only at its start, so it cannot follow Talos's file through a rotation. */
const BOTH_KEYS: KeySource = {
  copied: [],
  written: { 'old.pub': KEY_PLACEHOLDERS.old, 'new.pub': KEY_PLACEHOLDERS.new },
};

const copyOf = (path: string): string => `/credentials/${path.slice(path.lastIndexOf('/') + 1)}`;

const localReview = (configOf: (publicKeyFiles: readonly string[]) => string, keys: KeySource): Review => ({
  secrets: ['apiserver'],
  copied: keys.copied,
  written: {
    ...keys.written,
    kubeconfig: REVIEWER_KUBECONFIG,
    'reviewer.cfg': configOf([...keys.copied, ...Object.keys(keys.written)].map(copyOf)),
  },
  flags: { 'kube-api-content-type': 'application/json' },
  containers: [REVIEWER_CONTAINER],
});

/** The scheduler is the least privileged Talos identity that may review tokens. */
const API_REVIEW: Review = {
  secrets: ['apiserver', 'scheduler'],
  copied: ['/scheduler/kubeconfig'],
  written: {},
  flags: {},
  containers: [],
};

/** Which certificate the server presents, and what the pod needs for that. */
interface Identity {
  /** The paths of the certificate and of its key. */
  readonly cert: string;
  readonly key: string;
  /** Shell functions, and the one of them that writes the file. Both are empty if Talos writes it. */
  readonly functions: string;
  readonly publish: string;
  readonly hostPaths: readonly { readonly name: string; readonly path: string; readonly readOnly: boolean }[];
}

const OWN_CERTIFICATE: Identity = {
  cert: '/apiserver/apiserver.crt',
  key: '/apiserver/apiserver.key',
  functions: '',
  publish: '',
  hostPaths: [],
};

const CHAIN: Identity = {
  cert: `/chain/${CHAIN_FILE}`,
  key: `/chain/${CHAIN_FILE}`,
  functions: PUBLISH_CHAIN,
  publish: 'publish',
  hostPaths: [
    { name: 'chain', path: CHAIN_DIRECTORY, readOnly: false },
    { name: 'inputs', path: INPUTS_DIRECTORY, readOnly: true },
  ],
};

interface Variant extends Review, Identity {
  /** Absent up to revision 4. */
  readonly limitMib?: number | undefined;
}

/** Talos renews these files. The server faces the internet, so it gets copies and does not see the keys next to them. */
const prelude = ({
  cert,
  key,
  copied,
  functions,
}: Variant): string => `files="${[...new Set([cert, key, ...copied])].join(' ')}"
copy() { cp $files /credentials && chmod 440 /credentials/*; }
current() { for file in $files; do cmp -s $file /credentials/\${file##*/} || return 1; done; }
${functions}`;

const writeFiles = ({ written }: Review): string =>
  Object.entries(written)
    .map(([name, text]) => `cat > /credentials/${name} <<'END'\n${text}\nEND\n`)
    .join('');

const prepare = ({ publish }: Identity): string => `chown ${NOBODY} ${SOCKET_DIRECTORY}
until ${publish && `${publish} && `}copy; do sleep 1; done
`;
/** Restarts the server to reload credentials. Kills it, because a graceful stop waits for every open stream. */
const reload = ({ publish }: Identity): string => `while sleep 5; do
  ${publish && `${publish} || true; `}current || { copy && kill -KILL $(pidof proxy-server); } || true
done
`;

const SHARED_MOUNTS = [
  { name: 'credentials', mountPath: '/credentials' },
  { name: 'socket', mountPath: SOCKET_DIRECTORY },
];

const helper = (variant: Variant, name: string, script: string, capability: string): object => ({
  name,
  image: IMAGES.haproxy,
  command: ['sh', '-ec', prelude(variant) + script],
  securityContext: securityContext('DAC_OVERRIDE', capability),
  volumeMounts: [
    ...SHARED_MOUNTS,
    ...variant.secrets.map((secret) => ({ name: secret, mountPath: `/${secret}`, readOnly: true })),
    ...variant.hostPaths.map((one) => ({
      name: one.name,
      mountPath: `/${one.name}`,
      readOnly: one.readOnly,
    })),
  ],
});

/** No readiness probe: it would need an agent, and Talos counts static pods toward the machine's readiness. */
const server = ({ flags, cert, key, limitMib }: Variant): object => ({
  name: 'server',
  image: IMAGES.server,
  command: ['/proxy-server'],
  args: toFlags({
    mode: 'grpc',
    'uds-name': SOCKET,
    'server-port': 0,
    'agent-port': PORTS.server,
    'health-bind-address': '127.0.0.1',
    'health-port': PORTS.serverHealth,
    'admin-bind-address': '127.0.0.1',
    'admin-port': PORTS.serverAdmin,
    'cluster-cert': copyOf(cert),
    'cluster-key': copyOf(key),
    kubeconfig: '/credentials/kubeconfig',
    'kubeconfig-qps': 100,
    'kubeconfig-burst': 200,
    'agent-namespace': AGENT.namespace,
    'agent-service-account': AGENT.name,
    'authentication-audience': AGENT.audience,
    // A kubelet is reached through the agent on its own node, and anything else through any worker.
    'proxy-strategies': 'destHost,defaultRoute',
    // The default verbosity logs every redial.
    v: 0,
    'keepalive-time': '15s',
    ...flags,
  }),
  ...(limitMib !== undefined && { env: [{ name: 'GOMEMLIMIT', value: `${softLimitMib(limitMib)}MiB` }] }),
  resources: {
    requests: { cpu: '10m', memory: '32Mi' },
    ...(limitMib !== undefined && { limits: { memory: `${limitMib}Mi` } }),
  },
  securityContext: securityContext(),
  // Credentials are mounted read-only, because a more privileged container writes them.
  volumeMounts: SHARED_MOUNTS.map((mount) => ({ ...mount, readOnly: mount.name === 'credentials' })),
});

const pod = (variant: Variant): object => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: SERVER_POD,
  spec: {
    hostNetwork: true,
    shareProcessNamespace: true,
    priority: 2_000_000_000,
    priorityClassName: 'system-cluster-critical',
    terminationGracePeriodSeconds: 5,
    initContainers: [helper(variant, 'prepare', writeFiles(variant) + prepare(variant), 'CHOWN')],
    containers: [server(variant), helper(variant, 'reload', reload(variant), 'KILL'), ...variant.containers],
    // Host paths have no type: the kubelet would check it in its own container, where Talos does not mount them.
    volumes: [
      { name: 'credentials', emptyDir: { medium: 'Memory' } },
      { name: 'socket', hostPath: { path: SOCKET_DIRECTORY } },
      ...variant.secrets.map((name) => ({
        name,
        hostPath: { path: `/system/secrets/kubernetes/kube-${name}` },
      })),
      ...variant.hostPaths.map(({ name, path }) => ({ name, hostPath: { path } })),
    ],
  },
});

const config = (variant: Variant): object => ({
  machine: {
    files: [{ path: EGRESS_FILE, op: 'create', permissions: 0o644, content: JSON.stringify(EGRESS) }],
    pods: [pod(variant)],
  },
  cluster: {
    apiServer: {
      // The `kubernetes` Service's endpoints come from a manifest, not from the API server.
      extraArgs: { 'egress-selector-config-file': EGRESS_FILE, 'endpoint-reconciler-type': 'none' },
      extraVolumes: [{ hostPath: DIRECTORY, mountPath: DIRECTORY, readonly: true }],
    },
  },
});

const PATCH = 'managed-konnectivity';

/** Written as JSON: the text is part of the config hash, and must not depend on YAML formatting. */
const patchWith = (review: Review, identity: Identity, limitMib?: number): WeightedPatch => ({
  name: PATCH,
  weight: MANAGED_PATCH_WEIGHT,
  origin: 'managed',
  content: JSON.stringify(config({ ...review, ...identity, limitMib })),
});

/** The servers of earlier platform configs: up to revision 1, up to revision 3, and of revisions 4 and 5. */
export type EarlierServer = 'apiServerReview' | 'earlierLocalReview' | 'unlimited' | 'firstLimited';

interface Patches extends Readonly<Record<Exclude<EarlierServer, 'firstLimited'>, WeightedPatch>> {
  readonly newest: (limitMib: number) => WeightedPatch;
}

function patchesWith(identity: Identity, keys: KeySource): Patches {
  const { upToRevision3, revision4 } = EARLIER_IMAGES;
  const review = localReview(reviewerConfig, keys);
  // Every reconcile asks for the patch, and there are only a few sizes.
  const byLimit = new Map<number, WeightedPatch>();
  return {
    apiServerReview: withImages(patchWith(API_REVIEW, identity), upToRevision3),
    earlierLocalReview: withImages(
      patchWith(localReview(earlierReviewerConfig, keys), identity),
      upToRevision3,
    ),
    unlimited: withImages(patchWith(review, identity), revision4),
    newest: (limitMib) => {
      const patch = byLimit.get(limitMib) ?? patchWith(review, identity, limitMib);
      byLimit.set(limitMib, patch);
      return patch;
    },
  };
}

const patchesByKeys = (identity: Identity): Readonly<Record<'one' | 'both', Patches>> => ({
  one: patchesWith(identity, TALOS_KEY),
  both: patchesWith(identity, BOTH_KEYS),
});
const OWN_CERTIFICATE_PATCHES = patchesByKeys(OWN_CERTIFICATE);
const CHAIN_PATCHES = patchesByKeys(CHAIN);

export interface ServerCredentials {
  /** True for a cluster whose CAs have been rotated. */
  readonly servesChain?: boolean | undefined;
  /** True while a rotation replaces the signing key, so that agents have tokens of either. */
  readonly reviewsBothKeys?: boolean | undefined;
}

export function konnectivityPatch(
  { servesChain = false, reviewsBothKeys = false }: ServerCredentials,
  earlier?: EarlierServer,
  machineBytes?: number,
): WeightedPatch {
  const patches = (servesChain ? CHAIN_PATCHES : OWN_CERTIFICATE_PATCHES)[reviewsBothKeys ? 'both' : 'one'];
  if (earlier === 'firstLimited') {
    return withImages(patches.newest(serverLimitMib(machineBytes)), EARLIER_IMAGES.revision5);
  }
  return earlier === undefined ? patches.newest(serverLimitMib(machineBytes)) : patches[earlier];
}

export function withVerifyingKeys(
  patches: readonly WeightedPatch[],
  keys: VerifyingKeys | undefined,
): readonly WeightedPatch[] {
  if (keys === undefined) {
    return patches;
  }
  const inJson = (pem: string): string => JSON.stringify(pem.trim()).slice(1, -1);
  const fill = (content: string): string =>
    content.replace(KEY_PLACEHOLDERS.old, inJson(keys.old)).replace(KEY_PLACEHOLDERS.new, inJson(keys.new));
  return patches.map((patch) =>
    patch.origin === 'managed' && patch.name === PATCH ? { ...patch, content: fill(patch.content) } : patch,
  );
}
