import type { Hold } from '../../domain/shared/hold';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

/** Whether staff have frozen the installation. Read across tenants, since it holds for all; written as the platform. */
export abstract class FreezeRepository {
  abstract current(): Promise<Hold | undefined>;
  /** In place of an earlier one. */
  abstract set(tx: TenantTx, freeze: Hold): Promise<void>;
  /** @returns false when nothing was frozen. */
  abstract end(tx: TenantTx): Promise<boolean>;
}
