import type { Amounts, QuotaKind } from '../../domain/quota/check-quota';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export type QuotaLimits = Readonly<Partial<Record<QuotaKind, number | undefined>>>;

export abstract class QuotaRepository {
  abstract limits(tx: TenantTx): Promise<Amounts>;
  abstract used(tx: TenantTx): Promise<Amounts>;
  /** What is left out goes back to its default. */
  abstract write(tx: TenantTx, limits: QuotaLimits): Promise<void>;
  /**
   * Counts the rows of this transaction too, and `more` that are not written yet. Others of this tenant wait until it ends.
   * Throws QUOTA_EXCEEDED.
   */
  abstract admit(tx: TenantTx, kind: QuotaKind, more?: number): Promise<void>;
}
