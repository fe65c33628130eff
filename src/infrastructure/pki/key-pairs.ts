import { createPrivateKey, KeyObject, type webcrypto } from 'node:crypto';
import { toStandardLabel, toTalosLabel } from './pem-labels';
import { subtle, type CryptoKey } from './webcrypto';

/** Talos's own CA is Ed25519, those of Kubernetes and etcd are ECDSA on P-256. */
export type KeyKind = 'ed25519' | 'p256';

export interface KeyPair {
  readonly kind: KeyKind;
  readonly publicKey: CryptoKey;
  readonly privateKey: CryptoKey;
}

const PARAMETERS = {
  ed25519: { name: 'Ed25519' },
  p256: { name: 'ECDSA', namedCurve: 'P-256' },
} as const;

export const signingAlgorithm = (kind: KeyKind): webcrypto.Algorithm =>
  kind === 'ed25519' ? { name: 'Ed25519' } : ({ name: 'ECDSA', hash: 'SHA-256' } as webcrypto.Algorithm);

export async function generateKeyPair(kind: KeyKind): Promise<KeyPair> {
  const pair = (await subtle.generateKey(PARAMETERS[kind], true, [
    'sign',
    'verify',
  ])) as webcrypto.CryptoKeyPair;
  return { kind, publicKey: pair.publicKey, privateKey: pair.privateKey };
}

/** Exports a key as Talos does: Ed25519 in PKCS#8 with Talos's label, P-256 in SEC1, with a final newline. */
export function exportKeyPem({ kind, privateKey }: KeyPair): string {
  const key = KeyObject.from(privateKey);
  return kind === 'ed25519'
    ? toTalosLabel(key.export({ type: 'pkcs8', format: 'pem' }).toString())
    : key.export({ type: 'sec1', format: 'pem' }).toString();
}

/** Imports a key from `exportKeyPem`, or plain PKCS#8. */
export async function importPrivateKey(pem: string): Promise<{ kind: KeyKind; privateKey: CryptoKey }> {
  const key = createPrivateKey(toStandardLabel(pem));
  const kind = kindOf(key.asymmetricKeyType);
  // OpenSSL 3 is slow to encode and decode DER, and a JWK needs neither.
  const jwk = key.export({ format: 'jwk' });
  return {
    kind,
    privateKey: await subtle.importKey('jwk', jwk, PARAMETERS[kind], true, ['sign']),
  };
}

function kindOf(type: string | undefined): KeyKind {
  switch (type) {
    case 'ed25519':
      return 'ed25519';
    case 'ec':
      return 'p256';
    default:
      throw new Error(`unsupported CA key type ${type ?? 'unknown'}`);
  }
}
