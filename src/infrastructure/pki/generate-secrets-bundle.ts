import { createPublicKey, randomBytes, randomInt } from 'node:crypto';
import type {
  Authorities,
  FreshSecrets,
  SecretsBundle,
} from '../../domain/machine-config/secrets/secrets-bundle';
import { talosContract } from '../../domain/versions/talos-contract';
import { CertificateAuthority } from './certificate-authority';
import { talosHas } from '../../domain/versions/talos-capabilities';

const TOKEN_ALPHABET = '0123456789abcdefghijklmnopqrstuvwxyz';
const SECRET_BYTES = 32;

/** Generates a secrets bundle as `talosctl gen secrets` does. The service account key comes from a pool. */
export async function generateSecretsBundle(
  talosVersion: string,
  serviceAccountKeys: { take(): Promise<string> },
  now: Date,
): Promise<SecretsBundle> {
  const [{ os, k8s, k8sAggregator }, etcd, k8sServiceAccountKey] = await Promise.all([
    generateAuthorities(now),
    CertificateAuthority.create({ kind: 'p256', organization: 'etcd', now }),
    serviceAccountKeys.take(),
  ]);
  return {
    cluster: { id: clusterId(talosVersion), secret: secret() },
    bootstrapToken: token(),
    secretboxEncryptionSecret: secret(),
    trustdToken: token(),
    certs: { etcd, k8s, k8sAggregator, k8sServiceAccountKey, os },
  };
}

/**
 * Generates all that a rotation of this bundle may need. Every Talos version accepts either form of the cluster ID.
 * @param signingKey the new service-account signing key, if the rotation replaces it.
 */
export async function generateFreshSecrets(
  { certs }: SecretsBundle,
  now: Date,
  signingKey?: string,
): Promise<FreshSecrets> {
  const authorities = await generateAuthorities(now);
  const replaced = await CertificateAuthority.load(certs.k8s);
  return {
    authorities,
    ...(signingKey !== undefined && {
      signing: {
        key: signingKey,
        verifyingKeys: { old: publicHalf(certs.k8sServiceAccountKey), new: publicHalf(signingKey) },
      },
    }),
    crossCertificate: await replaced.crossSign(authorities.k8s.crt),
    bootstrapToken: token(),
    trustdToken: token(),
    cluster: { id: secret(), secret: secret() },
  };
}

const publicHalf = (key: string): string =>
  createPublicKey(key).export({ type: 'spki', format: 'pem' }).toString();

async function generateAuthorities(now: Date): Promise<Required<Authorities>> {
  const [os, k8s, k8sAggregator] = await Promise.all([
    CertificateAuthority.create({ kind: 'ed25519', organization: 'talos', now }),
    CertificateAuthority.create({ kind: 'p256', organization: 'kubernetes', now }),
    CertificateAuthority.create({ kind: 'p256', now }),
  ]);
  return { os, k8s, k8sAggregator };
}

const secret = (): string => randomBytes(SECRET_BYTES).toString('base64');

/** Generates the opaque cluster ID. Up to Talos 1.13 it is URL-safe base64 with padding. */
function clusterId(talosVersion: string): string {
  const id = secret();
  return talosHas('standardBase64ClusterId', talosContract(talosVersion))
    ? id
    : id.replaceAll('+', '-').replaceAll('/', '_');
}

/** Generates a uniformly random token in kubeadm's format. */
function token(): string {
  const characters = (count: number): string =>
    Array.from({ length: count }, () => TOKEN_ALPHABET.charAt(randomInt(TOKEN_ALPHABET.length))).join('');
  return `${characters(6)}.${characters(16)}`;
}
