import type { Page, PageRequest } from '../../platform/http/paging';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface ProviderRow {
  readonly id: string;
  readonly name: string;
  readonly alias: string | null;
  readonly hidden: boolean;
  readonly createdAt: Date;
  readonly lastHeartbeatAt: Date | null;
}

export interface AgentRow {
  readonly id: string;
  readonly name: string;
  readonly softwareVersion: string;
  readonly registeredAt: Date;
  readonly lastHeartbeatAt: Date | null;
  readonly revokedAt: Date | null;
}

export interface JoinTokenRow {
  readonly id: string;
  readonly createdAt: Date;
  /** The expiry is null only for join tokens from the installation's settings. */
  readonly expiresAt: Date | null;
  readonly revokedAt: Date | null;
}

export interface NewProvider {
  readonly name: string;
  readonly alias: string | null;
  readonly hidden: boolean;
}

export abstract class TenantProviderRepository {
  abstract list(tx: TenantTx, page: PageRequest): Promise<Page<ProviderRow>>;
  abstract find(tx: TenantTx, name: string): Promise<ProviderRow | undefined>;
  abstract findById(tx: TenantTx, id: string): Promise<ProviderRow | undefined>;
  /** Throws PROVIDER_NAME_TAKEN or PROVIDER_ALIAS_TAKEN. */
  abstract create(tx: TenantTx, provider: NewProvider): Promise<ProviderRow>;
  /** Sorted by name and not paginated: a provider has few agents. */
  abstract listAgents(tx: TenantTx, providerId: string): Promise<readonly AgentRow[]>;
  /** Returns false if no active agent has that name. */
  abstract revokeAgent(tx: TenantTx, providerId: string, name: string, at: Date): Promise<boolean>;
  abstract addJoinToken(
    tx: TenantTx,
    providerId: string,
    hash: Uint8Array<ArrayBuffer>,
    expiresAt: Date,
  ): Promise<JoinTokenRow>;
  /** Lists join tokens, newest first. */
  abstract listJoinTokens(tx: TenantTx, providerId: string, page: PageRequest): Promise<Page<JoinTokenRow>>;
  /** Returns undefined if the provider has no such join token. */
  abstract revokeJoinToken(
    tx: TenantTx,
    providerId: string,
    id: string,
    at: Date,
  ): Promise<{ changed: boolean } | undefined>;
}
