/** Reads the certificates that clients present for an access name. */
import type { X509Certificate } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import type { CertificateAndKey } from '../../domain/machine-config/secrets/secrets-bundle';
import type { AccessCa } from './access-ca';
import type { Claim } from './known-standings';

const CERTIFICATES = 10_000;

export interface Presented extends Claim {
  readonly upstream: CertificateAndKey;
}

export class ClientCertificates {
  private readonly opened = new LRUCache<string, Presented>({ max: CERTIFICATES });

  constructor(private readonly ca: AccessCa) {}

  /** Undefined for a certificate that has expired, or that is not a kubeconfig's. */
  async read(certificate: X509Certificate): Promise<Presented | undefined> {
    if (Date.now() > Date.parse(certificate.validTo)) {
      return undefined;
    }
    return this.opened.get(certificate.fingerprint256) ?? this.open(certificate);
  }

  private async open(certificate: X509Certificate): Promise<Presented | undefined> {
    const sealed = await this.ca.open(certificate);
    if (sealed === undefined) {
      return undefined;
    }
    // The API's clock may be ahead, but no certificate is newer than its first use.
    const presented = { ...sealed, issuedAt: performance.now() - Math.max(0, Date.now() - sealed.issuedAt) };
    this.opened.set(certificate.fingerprint256, presented);
    return presented;
  }
}
