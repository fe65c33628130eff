import type { InstallationProfile } from '../../domain/cluster/installation-profile';
import type { Page, PageRequest } from '../../platform/http/paging';
import type { Suspension } from '../../domain/access/principal';
import type { TenantTx } from './tenant-unit-of-work';

export interface TenantRow {
  readonly id: string;
  readonly name: string;
  readonly displayName: string;
  readonly kind: 'tenant' | 'platform';
  /** The installation's profile; only the platform tenant can have one. */
  readonly profile: InstallationProfile | null;
  readonly createdAt: Date;
  readonly suspension: Suspension | null;
  readonly deletedAt: Date | null;
}

/** Accesses all tenants, for platform operators and the access check. */
export abstract class TenantRepository {
  abstract find(name: string): Promise<TenantRow | undefined>;
  abstract list(page: PageRequest, deleted: boolean): Promise<Page<TenantRow>>;
  /** Throws TENANT_NAME_TAKEN. */
  abstract create(tenant: { readonly name: string; readonly displayName: string }): Promise<TenantRow>;
  /** Reads the transaction's own tenant. */
  abstract own(tx: TenantTx): Promise<TenantRow>;
  /** Like `own`, but it first waits for other changes of the tenant and for its quota checks, and blocks later ones. */
  abstract lock(tx: TenantTx): Promise<TenantRow>;
  abstract setSuspension(tx: TenantTx, suspension: Suspension | null): Promise<void>;
  /** Ends all access to the tenant, and removes its machines and classes. Its audit log and usage records stay. */
  abstract remove(tx: TenantTx, by: string, at: Date): Promise<void>;
}
