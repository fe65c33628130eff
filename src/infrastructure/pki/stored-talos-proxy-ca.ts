import type { CertificateWithKey } from '../../modules/providers/agents/provider-ca';
import {
  callerName,
  callerUri,
  TalosProxyCa,
  type TalosCallerId,
} from '../../modules/talos-access/talos-proxy-ca';
import type { SecretRepository } from '../../reconcile/ports/secret.repository';
import { StoredCa } from './stored-ca';

export const talosProxyAuthority = (store: SecretRepository, now: () => Date): StoredCa =>
  new StoredCa({ store, now, secret: 'talos-door-ca', name: 'quorate talos door' });

export class StoredTalosProxyCa extends TalosProxyCa {
  private readonly ca: StoredCa;

  constructor(
    store: SecretRepository,
    private readonly now: () => Date,
  ) {
    super();
    this.ca = talosProxyAuthority(store, now);
  }

  caPem(): Promise<string> {
    return this.ca.pem();
  }

  issueServerCertificate(names: readonly string[]): Promise<CertificateWithKey> {
    return this.ca.issueServerCertificate(names);
  }

  async issueCallerCertificate(caller: TalosCallerId, ttlSeconds: number): Promise<CertificateWithKey> {
    const authority = await this.ca.authority();
    const { crt, key } = await authority.issue({
      commonName: callerName(caller),
      uris: [callerUri(caller)],
      usage: 'client',
      now: this.now(),
      ttlMs: ttlSeconds * 1000,
    });
    return { certificatePem: crt, keyPem: key };
  }
}
