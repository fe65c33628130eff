import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface NewAgent {
  readonly providerId: string;
  readonly name: string;
  readonly softwareVersion: string;
}

/** The running agents of a provider, as they report themselves. */
export abstract class ProviderAgentRepository {
  /** Returns the new agent's ID. It replaces any agent of the same name, whose certificate stops working. */
  abstract register(tx: TenantTx, agent: NewAgent): Promise<string>;
  /** The provider's last heartbeat before this one. */
  abstract recordHeartbeat(
    tx: TenantTx,
    providerId: string,
    agentId: string,
    softwareVersion: string,
    supportsPower: boolean,
  ): Promise<Date | null>;
}
