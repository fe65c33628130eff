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
  /** Checks that the quota has room for `more`, but reserves none. Throws QUOTA_EXCEEDED. */
  abstract check(tx: TenantTx, more: Partial<Amounts>): Promise<void>;
  /** Checks the quota with this transaction's rows. Other checks of the tenant wait until it ends, so call it late. */
  abstract admit(tx: TenantTx, ...kinds: readonly QuotaKind[]): Promise<void>;
}
