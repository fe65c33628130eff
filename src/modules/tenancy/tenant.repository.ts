import type { InstallationProfile } from '../../domain/cluster/installation-profile';
import type { Page, PageRequest } from '../../platform/http/paging';

export interface TenantRow {
  readonly id: string;
  readonly name: string;
  readonly displayName: string;
  readonly kind: 'tenant' | 'platform';
  /** The installation's profile; only the platform tenant can have one. */
  readonly profile: InstallationProfile | null;
  readonly createdAt: Date;
}

/** Accesses all tenants, for platform operators and the access check. */
export abstract class TenantRepository {
  abstract find(name: string): Promise<TenantRow | undefined>;
  abstract list(page: PageRequest): Promise<Page<TenantRow>>;
  /** Throws TENANT_NAME_TAKEN. */
  abstract create(tenant: { readonly name: string; readonly displayName: string }): Promise<TenantRow>;
}
