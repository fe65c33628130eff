import type { Breaker } from '../../domain/fleet/remediation-breaker';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

/** The circuit breakers of remediation. They span tenants, and only the platform's operators see them. */
export abstract class BreakerRepository {
  /** Counts the failing machines and opens or closes breakers. Safe to call from several workers at once. */
  abstract refresh(now: Date): Promise<void>;
  /** Lists the breakers that currently pause remediation, oldest first. */
  abstract listOpen(): Promise<readonly Breaker[]>;
  /** Releases one open breaker, or all of them. @returns those that were released. */
  abstract release(tx: TenantTx, id: string | undefined, at: Date): Promise<readonly Breaker[]>;
}
