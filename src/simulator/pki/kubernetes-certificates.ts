/** Serving and client certificates of the Kubernetes components, issued at each start as Talos does. */
import 'reflect-metadata'; // must be imported before @peculiar/x509
import { createPrivateKey, randomBytes, webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import * as x509 from '@peculiar/x509';
import { YEAR_MS } from '../units';
import { authorityKeyId, type KeyPairPem } from './certificates';

const ECDSA = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

export const CLUSTER_SANS: readonly string[] = [
  'kubernetes',
  'kubernetes.default',
  'kubernetes.default.svc',
  'kubernetes.default.svc.cluster.local',
  'localhost',
  '127.0.0.1',
  '10.96.0.1',
];

/** Reads PKCS#8 and the SEC1 form that Talos writes. */
function importEcKey(pem: string): Promise<webcrypto.CryptoKey> {
  const der = createPrivateKey(pem).export({ format: 'der', type: 'pkcs8' });
  return webcrypto.subtle.importKey('pkcs8', der, ECDSA, false, ['sign']);
}

function altNames(names: readonly string[]): x509.SubjectAlternativeNameExtension {
  const unique = [...new Set([...CLUSTER_SANS, ...names])];
  return new x509.SubjectAlternativeNameExtension(
    unique.map((value) => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value })),
  );
}

export function issueServingCertificate(ca: KeyPairPem, names: readonly string[]): Promise<KeyPairPem> {
  const usage = new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]);
  return issue(ca, [{ O: ['kube-master'] }, { CN: ['kube-apiserver'] }], [usage, altNames(names)]);
}

export function issueClientCertificate(ca: KeyPairPem, user: string, group?: string): Promise<KeyPairPem> {
  const usage = new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.clientAuth]);
  return issue(ca, [...(group === undefined ? [] : [{ O: [group] }]), { CN: [user] }], [usage]);
}

async function issue(
  ca: KeyPairPem,
  subject: x509.JsonName,
  extensions: readonly x509.Extension[],
): Promise<KeyPairPem> {
  const issuer = new x509.X509Certificate(ca.certPem);
  const keys = await webcrypto.subtle.generateKey(ECDSA, true, ['sign', 'verify']);
  const now = Date.now();
  const certificate = await x509.X509CertificateGenerator.create({
    // Go rejects negative and zero-padded serial numbers.
    serialNumber: `01${randomBytes(15).toString('hex')}`,
    issuer: issuer.subjectName,
    subject: new x509.Name(subject),
    notBefore: new Date(now - 10_000),
    notAfter: new Date(now + YEAR_MS),
    signingKey: await importEcKey(ca.keyPem),
    publicKey: keys.publicKey,
    signingAlgorithm: ECDSA,
    extensions: [
      new x509.KeyUsagesExtension(
        x509.KeyUsageFlags.digitalSignature | x509.KeyUsageFlags.keyEncipherment,
        true,
      ),
      ...extensions,
      ...authorityKeyId(issuer),
    ],
  });
  const key = await webcrypto.subtle.exportKey('pkcs8', keys.privateKey);
  return { certPem: certificate.toString('pem'), keyPem: x509.PemConverter.encode(key, 'PRIVATE KEY') };
}
