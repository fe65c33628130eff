import { countMachines } from '../../../domain/quota/offered-machines';
import type { TenantOffers } from './offered-class.repository';

export type VisibleOffer = TenantOffers['classes'][number] & { readonly used: number };

/** A tenant sees an offered class if it has quota for it, or still uses it. */
export const visibleOffers = ({ classes, holdings }: TenantOffers): VisibleOffer[] =>
  classes
    .filter(({ name, limit }) => limit > 0 || holdings.some(({ className }) => className === name))
    .map((offer) => ({ ...offer, used: countMachines(holdings, offer.name) }));
