/** A Talos node's certificates: self-signed in maintenance mode, and later from the cluster's CA. */
import 'reflect-metadata'; // must be imported before @peculiar/x509
import { createPrivateKey, KeyObject, randomBytes, webcrypto, X509Certificate } from 'node:crypto';
import * as x509 from '@peculiar/x509';
import { DAY_MS } from '../units';

x509.cryptoProvider.set(webcrypto as never);

const ED25519 = { name: 'Ed25519' };
const SELF_SIGNED_MS = 365 * DAY_MS;

export interface KeyPairPem {
  readonly certPem: string;
  readonly keyPem: string;
}

/** OpenSSL does not know Talos's PEM label; the content is ordinary PKCS#8. */
export function relabel(pem: string): string {
  return pem.replaceAll('ED25519 PRIVATE KEY', 'PRIVATE KEY');
}

/** Creates the self-signed certificate that Talos generates at each boot into maintenance mode. */
export const maintenanceCertificate = (names: readonly string[]): Promise<KeyPairPem> =>
  selfSigned('O=simulated talos maintenance', names, new Date(Date.now() - 60_000));

/** Creates the serving certificate that a kubelet signs for itself. */
export const kubeletCertificate = (hostname: string, leftMs: number): Promise<KeyPairPem> =>
  selfSigned(`CN=${hostname}`, [hostname], new Date(Date.now() + leftMs - SELF_SIGNED_MS));

async function selfSigned(subject: string, names: readonly string[], notBefore: Date): Promise<KeyPairPem> {
  const keys = await newKeys();
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: randomBytes(15).toString('hex'),
    subject,
    issuer: subject,
    notBefore,
    notAfter: new Date(notBefore.getTime() + SELF_SIGNED_MS),
    publicKey: keys.publicKey as never,
    signingKey: keys.privateKey as never,
    signingAlgorithm: ED25519,
    extensions: serverExtensions(names),
  });
  return { certPem: certificate.toString('pem'), keyPem: exportKey(keys.privateKey) };
}

export interface Issuer {
  readonly crt: string;
  readonly key: string;
}

/** The certificate of apid: 24 hours, server use only, as Talos issues it. */
export async function apidCertificate(
  ca: Issuer,
  commonName: string,
  names: readonly string[],
): Promise<KeyPairPem> {
  const keys = await newKeys();
  const { key, algorithm } = await importKey(ca.key);
  const issuer = new x509.X509Certificate(ca.crt);
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: randomBytes(15).toString('hex'),
    subject: [{ CN: [commonName] }],
    issuer: issuer.subjectName,
    notBefore: new Date(Date.now() - 60_000),
    notAfter: new Date(Date.now() + DAY_MS),
    publicKey: keys.publicKey as never,
    signingKey: key as never,
    signingAlgorithm: algorithm,
    // The key identifier distinguishes two CAs with the same name during a rotation.
    extensions: [...serverExtensions(names), ...authorityKeyId(issuer)],
  });
  return { certPem: certificate.toString('pem'), keyPem: exportKey(keys.privateKey) };
}

/** Creates the CSR that a worker sends to trustd. */
export async function apidCertificateRequest(
  commonName: string,
  names: readonly string[],
): Promise<{ csrPem: string; keyPem: string }> {
  const keys = await newKeys();
  const request = await x509.Pkcs10CertificateRequestGenerator.create({
    name: [{ CN: [commonName] }],
    keys: keys as never,
    signingAlgorithm: ED25519,
    extensions: serverExtensions(names),
  });
  return { csrPem: request.toString('pem'), keyPem: exportKey(keys.privateKey) };
}

function serverExtensions(names: readonly string[]): x509.Extension[] {
  const isAddress = (name: string): boolean => /^[\d.]+$|:/.test(name);
  const unique = [...new Set(names)];
  return [
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
    new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
    new x509.SubjectAlternativeNameExtension(
      unique.map((value) => ({ type: isAddress(value) ? ('ip' as const) : ('dns' as const), value })),
    ),
  ];
}

const newKeys = async (): Promise<webcrypto.CryptoKeyPair> =>
  (await webcrypto.subtle.generateKey(ED25519, true, ['sign', 'verify'])) as webcrypto.CryptoKeyPair;

const exportKey = (key: webcrypto.CryptoKey): string =>
  KeyObject.from(key).export({ format: 'pem', type: 'pkcs8' }).toString();

type Algorithm = { name: string; hash?: string; namedCurve?: string };

/** Talos generates Ed25519 CAs, and accepts other key types since 1.10.3. */
async function importKey(pem: string): Promise<{ key: webcrypto.CryptoKey; algorithm: Algorithm }> {
  const parsed = createPrivateKey(relabel(pem));
  const der = parsed.export({ format: 'der', type: 'pkcs8' });
  const details = parsed.asymmetricKeyDetails;
  const algorithms: Record<string, Algorithm> = {
    ed25519: ED25519,
    ec: {
      name: 'ECDSA',
      namedCurve: details?.namedCurve === 'secp384r1' ? 'P-384' : 'P-256',
      hash: 'SHA-256',
    },
    rsa: { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' },
  };
  const algorithm = algorithms[parsed.asymmetricKeyType ?? ''];
  if (algorithm === undefined) {
    throw new Error(`a CA key of type ${parsed.asymmetricKeyType} cannot sign`);
  }
  return { key: await webcrypto.subtle.importKey('pkcs8', der, algorithm, false, ['sign']), algorithm };
}

/** Why the pair is not a usable CA, or undefined. Talos's bundle has CAs only. */
export function caProblem(crtPem: string, keyPem: string | undefined): string | undefined {
  let certificate: X509Certificate;
  try {
    certificate = new X509Certificate(crtPem);
  } catch {
    return 'failed to parse PEM block';
  }
  if (!certificate.ca) {
    return 'certificate is not a CA';
  }
  if (keyPem === undefined || keyPem === '') {
    return undefined;
  }
  try {
    return certificate.checkPrivateKey(createPrivateKey(relabel(keyPem)))
      ? undefined
      : 'key does not match certificate';
  } catch {
    return 'failed to parse private key';
  }
}

export function keyParses(pem: string): boolean {
  try {
    createPrivateKey(relabel(pem));
    return true;
  } catch {
    return false;
  }
}

/** Copies the CA's key ID. It cannot be computed, because talosctl derives it with another hash. */
export function authorityKeyId(issuer: x509.X509Certificate): x509.Extension[] {
  const own = issuer.getExtension(x509.SubjectKeyIdentifierExtension);
  return own === null ? [] : [new x509.AuthorityKeyIdentifierExtension(own.keyId)];
}
