/** The rules for offering a provider's machines to tenants as workers. */
import { DomainError } from '../shared/errors';
import type { ProviderUse } from './placement';

/** What the provider's active agents report about isolating clusters from each other. Unknown until one connects. */
export const ISOLATIONS = ['isolated', 'shared', 'unknown'] as const;
export type Isolation = (typeof ISOLATIONS)[number];

export interface OfferedProvider {
  readonly name: string;
  readonly isolation: Isolation;
}

/** Throws PROVIDER_HOSTS_CONTROL_PLANES or PROVIDER_NOT_ISOLATED. */
export function admitOffer(
  { name, isolation }: OfferedProvider,
  { aliases, controlPlanes }: Pick<ProviderUse, 'aliases' | 'controlPlanes'>,
  acceptsSharedNetwork: boolean,
): void {
  if (aliases.length + controlPlanes > 0) {
    const message = `provider ${name} hosts managed control planes, so it cannot run tenants' workers`;
    throw new DomainError('refused', 'PROVIDER_HOSTS_CONTROL_PLANES', message);
  }
  if (isolation !== 'isolated' && !acceptsSharedNetwork) {
    const message =
      isolation === 'unknown'
        ? `provider ${name} has no agent yet that could report whether it isolates clusters`
        : `provider ${name} does not isolate clusters from each other, so one tenant could take over another's new machine`;
    throw new DomainError('refused', 'PROVIDER_NOT_ISOLATED', message);
  }
}

/** A class stops growing if an agent that does not isolate clusters joins its provider. */
export const isOfferSafe = (offer: {
  readonly isolation: Isolation;
  readonly sharedNetwork: boolean;
}): boolean => offer.sharedNetwork || offer.isolation !== 'shared';
