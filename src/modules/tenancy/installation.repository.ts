import type { AccessRole } from '../../domain/access/roles';
import type { InstallationProfile } from '../../domain/cluster/installation-profile';
import type { MachineShape } from '../../domain/tiers/size-tiers';

export interface TenantSeed {
  readonly name: string;
  readonly displayName: string;
  readonly kind: 'tenant' | 'platform';
  readonly profile?: InstallationProfile;
}

export interface TokenSeed {
  readonly name: string;
  readonly role: AccessRole;
  readonly hash: Uint8Array<ArrayBuffer>;
}

export interface ProviderSeed {
  readonly name: string;
  readonly alias: string | null;
  readonly hidden: boolean;
}

export interface ClassSeed {
  readonly name: string;
  readonly shape: MachineShape;
  readonly defaultQuota: number;
  readonly sharedNetwork: boolean;
}

/** Seeds the first rows of an installation, across tenants. */
export abstract class InstallationRepository {
  abstract ensureTenant(tenant: TenantSeed): Promise<string>;
  /** Creates a token unless it exists. Returns whether the stored token is active and has this secret. */
  abstract ensureToken(tenantId: string, token: TokenSeed): Promise<boolean>;
  abstract ensureProvider(tenantId: string, provider: ProviderSeed): Promise<string>;
  /** Creates the class only before the provider has a join token, so that a class that the operator deleted stays deleted. */
  abstract ensureOfferedClass(tenantId: string, providerId: string, offered: ClassSeed): Promise<void>;
  /** Revokes the provider's other seeded join tokens. Returns whether this one is active: a revoked one stays revoked. */
  abstract ensureJoinToken(
    tenantId: string,
    providerId: string,
    hash: Uint8Array<ArrayBuffer>,
  ): Promise<boolean>;
}
