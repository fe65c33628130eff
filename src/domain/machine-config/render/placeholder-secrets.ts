/** Well-formed dummy secrets for configs that are validated or previewed, but never sent. */
import type { CertificateAndKey, SecretsBundle } from '../secrets/secrets-bundle';

const WORD = 'placeholder';
const pem = (label: string): string => `-----BEGIN ${label}-----\n${WORD}\n-----END ${label}-----\n`;
const pair: CertificateAndKey = { crt: pem('CERTIFICATE'), key: pem('EC PRIVATE KEY') };

export const PLACEHOLDER_SECRETS: SecretsBundle = {
  cluster: { id: WORD, secret: WORD },
  bootstrapToken: WORD,
  secretboxEncryptionSecret: WORD,
  trustdToken: WORD,
  certs: {
    etcd: pair,
    k8s: pair,
    k8sAggregator: pair,
    k8sServiceAccountKey: pem('RSA PRIVATE KEY'),
    os: pair,
  },
};
