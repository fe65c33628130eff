/** Constants shared by the konnectivity server, its agents and the gateways. See ADR 31. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import type { ManifestSpec } from '../manifest/manifest-spec';

export type KonnectivityImages = Readonly<Record<'server' | 'agent' | 'haproxy', string>>;

const imagesOf = (konnectivity: string, haproxy: string): KonnectivityImages => ({
  server: `registry.k8s.io/kas-network-proxy/proxy-server:${konnectivity}`,
  agent: `registry.k8s.io/kas-network-proxy/proxy-agent:${konnectivity}`,
  haproxy: `docker.io/library/haproxy:${haproxy}`,
});

/** A changed image needs a fix in `platform-config.ts`, or it would reach all clusters at once. */
export const KONNECTIVITY_IMAGES: KonnectivityImages = {
  server: 'registry.k8s.io/kas-network-proxy/proxy-server:v0.37.3',
  agent: 'registry.k8s.io/kas-network-proxy/proxy-agent:v0.37.3',
  /** This image also provides the shell that the konnectivity images lack. */
  haproxy: 'docker.io/library/haproxy:3.2.31-alpine',
};

/** A mirror's image has this tag too. */
export const FIRST_HAPROXY_TAG = '3.2.4-alpine';

/** What a cluster runs until its platform config has been rolled forward. */
export const EARLIER_IMAGES = {
  upToRevision3: imagesOf('v0.36.0', FIRST_HAPROXY_TAG),
  revision4: imagesOf('v0.36.0', '3.2.22-alpine'),
  revision5: imagesOf('v0.37.2', '3.2.27-alpine'),
} as const;

export const withImages = <T extends { readonly content: string }>(
  owned: T,
  images: KonnectivityImages,
): T => ({
  ...owned,
  content: owned.content
    .replaceAll(KONNECTIVITY_IMAGES.server, images.server)
    .replaceAll(KONNECTIVITY_IMAGES.agent, images.agent)
    .replaceAll(KONNECTIVITY_IMAGES.haproxy, images.haproxy),
});

/** The ALPN protocol that routes agents from the cluster's API endpoint to the konnectivity server. */
export const KONNECTIVITY_ALPN = 'konnectivity';

/** Host-network ports; a registered control-plane node uses all of them. Only `server` accepts remote connections. */
export const KONNECTIVITY_PORTS = {
  server: 8132,
  serverHealth: 8133,
  serverAdmin: 8134,
  agentProxy: 8135,
  agentHealth: 8136,
  agentAdmin: 8137,
  tokenReviewer: 8139,
  apiProxy: 7446,
} as const;

export const SERVER_POD = { name: 'konnectivity-server', namespace: 'kube-system' } as const;

export const AGENT = {
  namespace: 'kube-system',
  name: 'konnectivity-agent',
  audience: 'system:konnectivity-server',
} as const;

/** Marks a workload that a CA rotation must not restart. */
export const RELOADS_CA = 'quorate/reloads-ca';

/** Marks a DaemonSet whose agents have direct routes to the members. */
export const DIALS_MEMBERS = 'quorate/dials-members';

/** The user ID that Talos runs the API server as. */
export const NOBODY = 65_534;

export function usesKonnectivity(cluster: {
  readonly spec: ClusterSpec;
  readonly konnectivityDefault: boolean;
  /** Only the reconciler sets it. For all else, the template's setting holds until the conversion has ended. */
  readonly isConverting?: boolean | undefined;
}): boolean {
  const { spec, konnectivityDefault, isConverting = false } = cluster;
  return isConverting || (spec.features.konnectivity ?? konnectivityDefault);
}

/** A container that needs capabilities runs as root. */
export const securityContext = (...capabilities: readonly string[]): object => ({
  runAsUser: capabilities.length === 0 ? NOBODY : 0,
  runAsGroup: NOBODY,
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  seccompProfile: { type: 'RuntimeDefault' },
  capabilities: { drop: ['ALL'], ...(capabilities.length > 0 && { add: capabilities }) },
});

export const toFlags = (flags: Readonly<Record<string, string | number | boolean>>): string[] =>
  Object.entries(flags).map(([name, value]) => `--${name}=${String(value)}`);

export const manifestOf = (name: string, objects: readonly object[]): ManifestSpec => ({
  name,
  mode: 'full',
  content: objects.map((object) => JSON.stringify(object)).join('\n---\n'),
});
