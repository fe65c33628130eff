import type { TenantRef } from '../../domain/access/principal';
import type { ProviderAgent } from './provider-agent';

export interface ProviderOwner {
  readonly providerId: string;
  readonly tenant: TenantRef;
}

/** Resolves an agent's credential to its tenant. This is the gateway's only cross-tenant lookup. */
export abstract class ProviderRepository {
  /** Returns undefined if the token is unknown, expired or revoked. */
  abstract findByJoinToken(hash: Uint8Array<ArrayBuffer>, now: Date): Promise<ProviderOwner | undefined>;
  /** Returns undefined if the agent is unknown, revoked or replaced. */
  abstract findAgent(providerId: string, agentId: string): Promise<ProviderAgent | undefined>;
}
