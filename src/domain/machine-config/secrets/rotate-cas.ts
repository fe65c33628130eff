/**
 * CA rotation has three phases: trust the new CAs, issue from them, and drop the old ones. Each phase waits until
 * every machine has the previous one.
 */
import type {
  Authorities,
  CertificateAndKey,
  FreshSecrets,
  RetiringSecret,
  RotationScope,
  SecretsBundle,
} from './secrets-bundle';

export const ROTATION_PHASES = 3;

export const completedRotations = (secretsRevision: number): number =>
  Math.floor(secretsRevision / ROTATION_PHASES);

/**
 * Pods that have not restarted outlast this many rotations, of which the response to a leak takes two. By default, Java
 * builds no path through more intermediate certificates.
 */
export const CROSS_CERTIFICATES = 5;

/**
 * Returns the cluster's secrets for the next phase of a CA rotation. Only the first phase uses the `fresh` ones.
 * @param scope absent if a release before 0.6.0 began the rotation, which then replaces only the CAs.
 */
export function rotateCas(bundle: SecretsBundle, fresh: FreshSecrets, scope?: RotationScope): SecretsBundle {
  const { next, former, verifyingKeys, retiring: _retired, ...kept } = bundle;
  const rest = { ...kept, revision: (bundle.revision ?? 0) + 1 };
  if (former !== undefined) {
    return rest;
  }
  if (next === undefined) {
    return { ...rest, ...introduceKeys(fresh, scope), ...(scope && replaceTokens(bundle, fresh, scope)) };
  }
  const { os, k8s, k8sAggregator } = rest.certs;
  return {
    ...rest,
    certs: { ...rest.certs, ...next },
    former: { os: os.crt, k8s: k8s.crt, ...(next.k8sAggregator && { k8sAggregator: k8sAggregator.crt }) },
    ...(verifyingKeys && { verifyingKeys }),
  };
}

/** Whether the next phase is the one that brings in a new signing key. */
export const needsSigningKey = ({ next, former }: SecretsBundle, scope: RotationScope | undefined): boolean =>
  scope?.signingKey === true && next === undefined && former === undefined;

function introduceKeys(
  { authorities: { os, k8s, k8sAggregator }, signing }: FreshSecrets,
  scope: RotationScope | undefined,
): Pick<SecretsBundle, 'next' | 'verifyingKeys'> {
  const cas = { os, k8s, ...(scope?.aggregatorCa === true && { k8sAggregator }) };
  return signing === undefined
    ? { next: cas }
    : { next: { ...cas, k8sServiceAccountKey: signing.key }, verifyingKeys: signing.verifyingKeys };
}

function replaceTokens(
  { trustdToken, cluster, crossCertificates = [] }: SecretsBundle,
  fresh: FreshSecrets,
  scope: RotationScope,
): Partial<SecretsBundle> {
  return {
    bootstrapToken: fresh.bootstrapToken,
    crossCertificates: [fresh.crossCertificate, ...crossCertificates].slice(0, CROSS_CERTIFICATES),
    ...(scope.trustdToken && { trustdToken: fresh.trustdToken }),
    ...(scope.discoveryIdentity && { cluster: fresh.cluster }),
    retiring: { ...(scope.trustdToken && { trustdToken }), ...(scope.discoveryIdentity && { cluster }) },
  };
}

/** The secrets for the config of a machine that must keep some of the retiring ones. */
export function keepRetiring(bundle: SecretsBundle, kept: readonly RetiringSecret[] = []): SecretsBundle {
  const { trustdToken, cluster } = bundle.retiring ?? {};
  return {
    ...bundle,
    ...(trustdToken !== undefined && kept.includes('trustdToken') && { trustdToken }),
    ...(cluster !== undefined && kept.includes('cluster') && { cluster }),
  };
}

/** The discovery identities that the cluster's machines may have. */
export const discoveryIdentities = ({ cluster, retiring }: SecretsBundle): SecretsBundle['cluster'][] =>
  retiring?.cluster === undefined ? [cluster] : [cluster, retiring.cluster];

/** The Kubernetes CA that signs now, or that is about to. */
export const newestKubernetesCa = ({ next, certs }: SecretsBundle): CertificateAndKey => (next ?? certs).k8s;

/** The trusted CA certificates other than the issuing one, as PEM. */
export function alsoTrusted({ next, former }: SecretsBundle, of: keyof Authorities): readonly string[] {
  return [next?.[of]?.crt, former?.[of]].filter((crt) => crt !== undefined);
}

/** The public key that verifies service-account tokens beside the one that signs them. */
export const alsoVerifying = ({ next, verifyingKeys }: SecretsBundle): string | undefined =>
  next === undefined ? verifyingKeys?.old : verifyingKeys?.new;

/** All trusted CA certificates as one PEM text, with the issuing CA first. */
export const trustedBundle = (bundle: SecretsBundle, of: keyof Authorities): string =>
  [bundle.certs[of].crt, ...alsoTrusted(bundle, of)].join('');
