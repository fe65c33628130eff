/**
 * CA rotation has three phases: trust the new CAs, issue from them, and drop the old ones. Each phase waits until
 * every machine has the previous one.
 */
import type { Authorities, SecretsBundle } from './secrets-bundle';

export const ROTATION_PHASES = 3;

/** Returns the cluster's secrets for the next phase of a CA rotation. Only the first phase uses the `fresh` CAs. */
export function rotateCas(bundle: SecretsBundle, fresh: Authorities): SecretsBundle {
  const { next, former, ...kept } = bundle;
  const rest = { ...kept, revision: (bundle.revision ?? 0) + 1 };
  if (former !== undefined) {
    return rest;
  }
  if (next === undefined) {
    return { ...rest, next: fresh };
  }
  const { os, k8s } = rest.certs;
  return { ...rest, certs: { ...rest.certs, ...next }, former: { os: os.crt, k8s: k8s.crt } };
}

/** The trusted CA certificates other than the issuing one, as PEM. */
export function alsoTrusted({ next, former }: SecretsBundle, of: keyof Authorities): readonly string[] {
  return [next?.[of].crt, former?.[of]].filter((crt) => crt !== undefined);
}

/** All trusted CA certificates as one PEM text, with the issuing CA first. */
export const trustedBundle = (bundle: SecretsBundle, of: keyof Authorities): string =>
  [bundle.certs[of].crt, ...alsoTrusted(bundle, of)].join('');
