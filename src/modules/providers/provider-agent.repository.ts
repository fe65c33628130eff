import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface NewAgent {
  readonly providerId: string;
  readonly name: string;
  readonly softwareVersion: string;
}

export interface AgentAbilities {
  readonly supportsPower: boolean;
  readonly isolatesClusters: boolean;
}

export abstract class ProviderAgentRepository {
  /** Returns the new agent's ID. It replaces any agent of the same name, whose certificate stops working. */
  abstract register(tx: TenantTx, agent: NewAgent): Promise<string>;
  /** False for a revoked agent too. */
  abstract isRegistered(tx: TenantTx, providerId: string, name: string): Promise<boolean>;
  /** Returns the time of the provider's previous heartbeat. */
  abstract recordHeartbeat(
    tx: TenantTx,
    providerId: string,
    agentId: string,
    softwareVersion: string,
    abilities: AgentAbilities,
  ): Promise<Date | null>;
}
