export interface CertificateWithKey {
  readonly certificatePem: string;
  readonly keyPem: string;
}

export interface AgentCertificate {
  readonly certificatePem: string;
  readonly expiresAt: Date;
}

/** The provider gateway's CA: created on first use and shared by all replicas. Its key never leaves the server. */
export abstract class ProviderCa {
  /** The public root certificate of the server and the agents, in PEM. */
  abstract caPem(): Promise<string>;
  /** Issues a server certificate for these DNS names and IP addresses. */
  abstract issueServerCertificate(names: readonly string[]): Promise<CertificateWithKey>;
  /**
   * The URI SAN identifies the agent. Only the request's key is used.
   * @throws DomainError `invalid` if the request is malformed or not signed by its own key.
   */
  abstract signAgentCertificate(
    certificateRequestPem: string,
    providerId: string,
    agentId: string,
  ): Promise<AgentCertificate>;
}

export function agentUri(providerId: string, agentId: string): string {
  return `spiffe://quorate/provider/${providerId}/agent/${agentId}`;
}

const UUID = '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}';
const AGENT_URI = new RegExp(`^spiffe://quorate/provider/(${UUID})/agent/(${UUID})$`);

export function readAgentUri(
  uri: string,
): { readonly providerId: string; readonly agentId: string } | undefined {
  const [, providerId, agentId] = AGENT_URI.exec(uri) ?? [];
  return providerId === undefined || agentId === undefined ? undefined : { providerId, agentId };
}
