/** Tenant quotas. Machines of managed control planes never count. */
import { DomainError } from '../shared/errors';

export const QUOTA_KINDS = ['clusters', 'machines', 'tokens'] as const;
export type QuotaKind = (typeof QUOTA_KINDS)[number];
export type Amounts = Readonly<Record<QuotaKind, number>>;

export const DEFAULT_QUOTA: Amounts = { clusters: 500, machines: 5000, tokens: 1000 };

/** `used` includes the objects being created. Throws QUOTA_EXCEEDED. */
export function refuseBeyondQuota(kind: QuotaKind, used: number, limit: number): void {
  if (used > limit) {
    throw new DomainError('limited', 'QUOTA_EXCEEDED', `the quota is ${limit} ${kind}; ${used} requested`);
  }
}
