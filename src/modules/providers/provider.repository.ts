import type { ProviderAgent } from './provider-agent';

export interface ProviderOwner {
  readonly providerId: string;
  readonly tenantId: string;
}

/** Resolves an agent's credential to its tenant. This is the gateway's only cross-tenant lookup. */
export abstract class ProviderRepository {
  /** Undefined: no such token, or it is expired or revoked. */
  abstract findByJoinToken(hash: Uint8Array<ArrayBuffer>, now: Date): Promise<ProviderOwner | undefined>;
  /** Undefined: no such agent of that provider, or it is revoked, or another agent took its place. */
  abstract findAgent(providerId: string, agentId: string): Promise<ProviderAgent | undefined>;
}
