/** An authenticated agent, in the tenant that owns its provider. */
export interface ProviderAgent {
  readonly agentId: string;
  readonly agentName: string;
  readonly providerId: string;
  readonly tenantId: string;
  /** The provider belongs to the platform, so its patches may change more than a tenant provider's. */
  readonly ofPlatform: boolean;
}

export interface AuthenticatedAgent extends ProviderAgent {
  /** At its lookup, the database was unchecked or had lost changes. */
  readonly isDatabaseInDoubt: boolean;
}

/** An agent's call, as the audit log identifies it. */
export interface AgentCall {
  readonly agent: ProviderAgent;
  readonly callId: string;
  /** The agent declares power support on each call that needs it, so that a downgrade is recognized at once. */
  readonly supportsPower?: boolean | undefined;
  readonly supportsRejoin?: boolean | undefined;
  readonly supportsDataDisks?: boolean | undefined;
}
