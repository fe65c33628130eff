/** An authenticated agent, in the tenant that owns its provider. */
export interface ProviderAgent {
  readonly agentId: string;
  readonly agentName: string;
  readonly providerId: string;
  readonly tenantId: string;
  /** The provider belongs to the platform, so its patches are trusted further than those of tenants. */
  readonly ofPlatform: boolean;
}

/** An agent's call, as the audit log identifies it. */
export interface AgentCall {
  readonly agent: ProviderAgent;
  readonly callId: string;
  /** Declared with each call that depends on it, so a downgraded agent is recognized at once. */
  readonly supportsPower?: boolean | undefined;
}
