/** A cluster's place among its tenant's clusters in the platform's rollouts. */
import type { Consequence } from '../shared/consequence';

/** Earliest first. */
export const UPGRADE_ORDERS = ['early', 'normal', 'late'] as const;
export type UpgradeOrder = (typeof UPGRADE_ORDERS)[number];

interface HasOrder {
  /** A spec leaves out `normal`. */
  readonly upgradeOrder?: UpgradeOrder | null;
}

export const orderOf = (spec: HasOrder): UpgradeOrder => spec.upgradeOrder ?? 'normal';

export const rankOf = (order: UpgradeOrder): number => UPGRADE_ORDERS.indexOf(order);

/** Each earlier order has time for a weekly maintenance window, the upgrade and its soak. */
const DAYS_FOR_EACH_ORDER = 10;

/** How long a cluster waits for earlier clusters that have not failed. */
export const longestWaitDays = (order: UpgradeOrder): number => rankOf(order) * DAYS_FOR_EACH_ORDER;

const PLACES: Readonly<Record<UpgradeOrder, string>> = {
  early: "before the tenant's other clusters",
  normal: "after the tenant's early clusters",
  late: "after the tenant's early and normal clusters",
};

export function describeOrderChange(before: HasOrder | undefined, after: HasOrder): Consequence[] {
  const order = orderOf(after);
  const limit =
    order === 'early' ? '' : `, for which it waits at most ${longestWaitDays(order)} days unless one fails`;
  const what = `The platform's upgrades reach this cluster ${PLACES[order]}${limit}`;
  return order === orderOf(before ?? {}) ? [] : [{ what, destructive: false }];
}
