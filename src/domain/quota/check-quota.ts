/** Tenant quotas. Managed control planes count by their size, and not as machines. */
import { counted } from '../shared/counted';
import { DomainError } from '../shared/errors';
import { OTHER_SIZES, type SizeLimits } from './size-quotas';

export const QUOTA_KINDS = ['clusters', 'machines', 'tokens', 'serviceAddresses'] as const;
export type QuotaKind = (typeof QUOTA_KINDS)[number];
export type Amounts = Readonly<Record<QuotaKind, number>>;

export const DEFAULT_QUOTA: Amounts = { clusters: 500, machines: 5000, tokens: 1000, serviceAddresses: 2 };

/** What the operator has set. The amounts are copied to each new tenant, and null leaves them at `DEFAULT_QUOTA`. */
export interface QuotaDefaults extends Readonly<Record<QuotaKind, number | null>> {
  readonly sizes: SizeLimits;
}

export const NO_QUOTA_DEFAULTS: QuotaDefaults = {
  clusters: null,
  machines: null,
  tokens: null,
  serviceAddresses: null,
  sizes: {},
};

/** A new installation with the production profile starts with these. A tenant's control planes then have at most 21 CPUs. */
export const FIRST_PRODUCTION_QUOTA: QuotaDefaults = {
  clusters: 10,
  machines: 50,
  tokens: 100,
  serviceAddresses: null,
  sizes: { xs: 3, s: 3, m: 2, [OTHER_SIZES]: 0 },
};

/** `used` includes the objects being created. Throws QUOTA_EXCEEDED. */
export function refuseBeyondQuota(kind: QuotaKind, used: number, limit: number): void {
  if (used > limit) {
    const quota =
      kind === 'serviceAddresses'
        ? counted(limit, 'service address', 'service addresses')
        : `${limit} ${kind}`;
    throw new DomainError('limited', 'QUOTA_EXCEEDED', `the quota is ${quota}; ${used} requested`);
  }
}
