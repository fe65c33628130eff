import type { X509Certificate } from 'node:crypto';
import type { KubeconfigGrant } from '../../domain/access/kubeconfig-grant';
import type { CertificateAndKey } from '../../domain/machine-config/secrets/secrets-bundle';
import type { CertificateWithKey } from '../../modules/providers/agents/provider-ca';

/** What a kubeconfig's certificate carries for the gateway, encrypted. */
export interface SealedAccess {
  readonly grant: KubeconfigGrant;
  /** In milliseconds since the epoch. */
  readonly issuedAt: number;
  /** The certificate of the cluster's own CA, with the user's name and groups. */
  readonly upstream: CertificateAndKey;
}

/** The CA of kubeconfigs and of the gateway. No cluster trusts it. Once it is loaded, it needs no database. */
export abstract class AccessCa {
  abstract caPem(): Promise<string>;
  abstract issueServerCertificate(name: string): Promise<CertificateWithKey>;
  /** Undefined unless this CA issued the certificate for a kubeconfig. Its validity period is not checked. */
  abstract open(certificate: X509Certificate): Promise<SealedAccess | undefined>;
}
