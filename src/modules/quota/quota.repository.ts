import type { Amounts, QuotaKind } from '../../domain/quota/check-quota';
import type { TenantTx } from '../tenancy/tenant-unit-of-work';

export type QuotaLimits = Readonly<Partial<Record<QuotaKind, number | undefined>>> & {
  /** Replaces the limits for offered classes; absent keeps them. */
  readonly classes?: Readonly<Record<string, number>> | undefined;
};

export abstract class QuotaRepository {
  abstract limits(tx: TenantTx): Promise<Amounts>;
  abstract used(tx: TenantTx): Promise<Amounts>;
  /** Omitted limits are reset to their defaults. */
  abstract write(tx: TenantTx, limits: QuotaLimits): Promise<void>;
  /** Checks the quota, counting this transaction's rows plus `more`. Serializes the tenant's checks. Throws QUOTA_EXCEEDED. */
  abstract admit(tx: TenantTx, kind: QuotaKind, more?: number): Promise<void>;
}
