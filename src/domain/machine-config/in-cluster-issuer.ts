/**
 * The issuer of a new cluster's service-account tokens: the name of a Service that is an alias of `kubernetes`. Pods can
 * follow it to the signing key without any outside DNS. It has the cluster's ID, because a copy that an earlier release
 * restored has its source's signing key, and only the issuer tells their tokens apart.
 */
import type { ManifestSpec } from '../manifest/manifest-spec';

export const ISSUER_MANIFEST = 'quorate:issuer';
/** Without this, the discovery document names a control-plane machine's own address, which pods may not reach. */
export const IN_CLUSTER_KEYS_URL = 'https://kubernetes.default.svc/openid/v1/jwks';

export const ISSUER_SERVICE = { namespace: 'kube-system', prefix: 'quorate-issuer-' } as const;
const IN_CLUSTER = /^https:\/\/(quorate-issuer-[\w-]+)\.kube-system\.svc$/;

export const inClusterIssuer = (clusterId: string): string =>
  `https://${ISSUER_SERVICE.prefix}${clusterId}.${ISSUER_SERVICE.namespace}.svc`;

/** Clusters of releases up to 0.6.0 have their first endpoint as their issuer. */
export const isInClusterIssuer = (issuer: string): boolean => IN_CLUSTER.test(issuer);

export function issuerManifest(issuer: string, dnsDomain: string): ManifestSpec {
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: IN_CLUSTER.exec(issuer)?.[1], namespace: ISSUER_SERVICE.namespace },
    spec: { type: 'ExternalName', externalName: `kubernetes.default.svc.${dnsDomain}` },
  };
  return { name: ISSUER_MANIFEST, mode: 'full', content: JSON.stringify(service) };
}
