/** Machine configs store certificates and keys as base64 of the whole PEM text. */
import type { ConfigMap } from '../config-document';
import { alsoTrusted } from '../secrets/rotate-cas';
import type { Authorities, CertificateAndKey, SecretsBundle } from '../secrets/secrets-bundle';

/** Encodes PEM text as padded base64. PEM is ASCII, so each character is one byte. */
export const base64Pem = (pem: string): string => btoa(pem);

export const keyPair = ({ crt, key }: CertificateAndKey): { crt: string; key: string } => ({
  crt: base64Pem(crt),
  key: base64Pem(key),
});

/** Builds a config's `acceptedCAs` field, which is set only during a CA rotation. */
export function acceptedCas(secrets: SecretsBundle, of: keyof Authorities): ConfigMap {
  const accepted = alsoTrusted(secrets, of).map((crt) => ({ crt: base64Pem(crt) }));
  return accepted.length === 0 ? {} : { acceptedCAs: accepted };
}
