import type { Hold } from '../../domain/shared/hold';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

/** The installation's change freeze. All tenants read it; only the platform writes it. */
export abstract class FreezeRepository {
  abstract current(): Promise<Hold | undefined>;
  /** Starts a freeze, replacing any existing one. */
  abstract set(tx: TenantTx, freeze: Hold): Promise<void>;
  /** Ends the freeze. Returns false if there was none. */
  abstract end(tx: TenantTx): Promise<boolean>;
}
