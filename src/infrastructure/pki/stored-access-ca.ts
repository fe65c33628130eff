/**
 * A kubeconfig's certificate carries its grant and the cluster's own certificate in an encrypted extension. The gateway
 * therefore signs nothing with a cluster's key, and needs no database to pass a connection on.
 */
import { KeyObject, X509Certificate } from 'node:crypto';
import type { CertificateAndKey } from '../../domain/machine-config/secrets/secrets-bundle';
import { AccessCa, type SealedAccess } from '../../gateways/kube/access-ca';
import type { CertificateWithKey } from '../../modules/providers/agents/provider-ca';
import { openBox, sealBox } from '../../platform/sealed-box';
import type { SecretRepository } from '../../reconcile/ports/secret.repository';
import type { LeafRequest } from './certificate-authority';
import { StoredCa } from './stored-ca';
import { x509 } from './webcrypto';

/** Under the arc of a random GUID, which needs no registration. Go accepts no component above 31 bits. */
const SEALED_ACCESS = '1.2.840.113556.1.8000.2554.29417.51766.40213.19054.44871.9130562.6047739.1';
const PURPOSE = 'kubeconfig access';

export const accessAuthority = (store: SecretRepository, now: () => Date): StoredCa =>
  new StoredCa({ store, now, secret: 'kube-access-ca', name: 'quorate-kubernetes-access' });

/** The box opens only in a certificate for this key. */
const contextOf = (publicKey: KeyObject): Buffer => publicKey.export({ type: 'spki', format: 'der' });

export class StoredAccessCa extends AccessCa {
  private readonly ca: StoredCa;

  constructor(store: SecretRepository, now: () => Date) {
    super();
    this.ca = accessAuthority(store, now);
  }

  caPem(): Promise<string> {
    return this.ca.pem();
  }

  issueServerCertificate(name: string): Promise<CertificateWithKey> {
    return this.ca.issueServerCertificate([name]);
  }

  async issueClientCertificate(request: LeafRequest, access: SealedAccess): Promise<CertificateAndKey> {
    const key = await this.ca.derivedKey(PURPOSE);
    const plain = Buffer.from(JSON.stringify(access));
    return (await this.ca.authority()).issue({
      ...request,
      extensionFor: (publicKey) => {
        const box = sealBox(key, plain, contextOf(KeyObject.from(publicKey)));
        return new x509.Extension(SEALED_ACCESS, false, new Uint8Array(box));
      },
    });
  }

  async open(certificate: X509Certificate): Promise<SealedAccess | undefined> {
    if (!certificate.verify(new X509Certificate(await this.ca.pem()).publicKey)) {
      return undefined;
    }
    const extension = new x509.X509Certificate(new Uint8Array(certificate.raw)).getExtension(SEALED_ACCESS);
    if (extension === null) {
      return undefined;
    }
    const key = await this.ca.derivedKey(PURPOSE);
    try {
      const plain = openBox(key, new Uint8Array(extension.value), contextOf(certificate.publicKey));
      return JSON.parse(plain.toString('utf8')) as SealedAccess;
    } catch {
      return undefined;
    }
  }
}
