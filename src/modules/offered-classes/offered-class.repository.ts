import type { OfferedProvider, Isolation } from '../../domain/provider/check-offer';
import type { ClassHolding } from '../../domain/quota/offered-machines';
import type { MachineShape } from '../../domain/tiers/size-tiers';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export interface NewOfferedClass {
  readonly name: string;
  readonly provider: string;
  readonly shape: MachineShape;
  readonly defaultQuota: number;
  /** The operator accepts that the provider does not isolate clusters from each other. */
  readonly sharedNetwork: boolean;
}

export interface OfferedClassRow extends NewOfferedClass {
  readonly id: string;
  readonly isolation: Isolation;
  /** The machines of all tenants. */
  readonly machines: number;
  readonly createdAt: Date;
}

/** The offered classes as they apply to one tenant. */
export interface TenantOffers {
  /** By name, with the tenant's quota. Classes that the tenant's own hide are left out. */
  readonly classes: readonly (OfferedClassRow & { readonly limit: number; readonly isDefault: boolean })[];
  readonly holdings: readonly ClassHolding[];
}

/** The platform's machine classes. Reads cross tenants, because the classes and their machines belong to the platform. */
export abstract class OfferedClassRepository {
  /** Sorted by name and not paginated: an installation has few. */
  abstract list(): Promise<readonly OfferedClassRow[]>;
  abstract offeredTo(tenantId: string): Promise<TenantOffers>;
  /** Until the transaction ends, no offered class is deleted and the tenant's other quota checks wait. */
  abstract hold(tx: TenantTx): Promise<void>;
  /** The methods below take a transaction of the platform tenant. This one throws PROVIDER_NOT_FOUND. */
  abstract provider(tx: TenantTx, name: string): Promise<OfferedProvider>;
  /** Throws MACHINE_CLASS_NAME_TAKEN. */
  abstract create(tx: TenantTx, offered: NewOfferedClass): Promise<void>;
  /** Throws MACHINE_CLASS_NOT_FOUND. */
  abstract setDefaultQuota(tx: TenantTx, name: string, defaultQuota: number): Promise<void>;
  /** Throws MACHINE_CLASS_NOT_FOUND or MACHINE_CLASS_IN_USE. */
  abstract remove(tx: TenantTx, name: string): Promise<void>;
}
