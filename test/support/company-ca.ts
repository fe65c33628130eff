import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';

/** A new private CA, and a server certificate from it. */
export async function issueFromCompanyCa(dnsNames: string[], ipAddresses: string[] = []) {
  const now = new Date();
  const root = await CertificateAuthority.create({ kind: 'p256', organization: 'Company', now });
  const authority = await CertificateAuthority.load(root);
  const request = { commonName: 'server', dnsNames, ipAddresses, now, ttlMs: 86_400_000 };
  const { crt: cert, key } = await authority.issue({ ...request, usage: 'server' });
  return { ca: root.crt, cert, key };
}
