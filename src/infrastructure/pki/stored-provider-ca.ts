import { DomainError } from '../../domain/shared/errors';
import {
  agentUri,
  ProviderCa,
  type AgentCertificate,
  type CertificateWithKey,
} from '../../modules/providers/agents/provider-ca';
import type { SecretRepository } from '../../reconcile/ports/secret.repository';
import { StoredCa } from './stored-ca';

const AGENT_TTL_MS = 24 * 3_600_000;

export const providerAuthority = (store: SecretRepository, now: () => Date): StoredCa =>
  new StoredCa({ store, now, secret: 'provider-ca', name: 'quorate providers' });

export class StoredProviderCa extends ProviderCa {
  private readonly ca: StoredCa;

  constructor(
    store: SecretRepository,
    private readonly now: () => Date,
  ) {
    super();
    this.ca = providerAuthority(store, now);
  }

  caPem(): Promise<string> {
    return this.ca.pem();
  }

  issueServerCertificate(names: readonly string[]): Promise<CertificateWithKey> {
    return this.ca.issueServerCertificate(names);
  }

  async signAgentCertificate(
    certificateRequestPem: string,
    providerId: string,
    agentId: string,
  ): Promise<AgentCertificate> {
    const authority = await this.ca.authority();
    const now = this.now();
    const names = { commonName: `agent ${agentId}`, uris: [agentUri(providerId, agentId)] };
    const certificatePem = await authority
      .signCsr(certificateRequestPem, { ...names, usage: 'client', now, ttlMs: AGENT_TTL_MS })
      .catch((cause: unknown) => {
        throw new DomainError(
          'invalid',
          'CERTIFICATE_REQUEST_INVALID',
          'certificate_request_pem is not a PKCS#10 request signed by its own key',
          { cause },
        );
      });
    return { certificatePem, expiresAt: new Date(now.getTime() + AGENT_TTL_MS) };
  }
}
