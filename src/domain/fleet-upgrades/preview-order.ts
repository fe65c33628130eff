/** How the tenants' upgrade orders arrange the clusters of a rollout that has not started. */
import { longestWaitDays, rankOf, type UpgradeOrder } from '../clusters/upgrade-order';
import type { Consequence } from '../shared/consequence';
import { tenantOf } from './fleet-member';
import { groupBy, listClusterNames, withoutSkipped, type ChosenCluster } from './skipped-members';

export interface OrderedCluster extends ChosenCluster {
  readonly upgradeOrder: UpgradeOrder;
  readonly hasLifetime: boolean;
}

export interface Arranged {
  /** One of the clusters that it waits for. */
  readonly waitsFor?: string;
}

/** A tenant's clusters swap places only with each other, or move to the end, so that no other tenant's turn comes later. */
export function arrangeInOrder<T extends OrderedCluster>(clusters: readonly T[]): (T & Arranged)[] {
  const queues = new Map(groupBy(clusters, tenantOf).map(([tenant, own]) => [tenant, arrangeTenant(own)]));
  const arranged = clusters.flatMap((one) => queues.get(tenantOf(one))?.shift() ?? []);
  return [
    ...arranged.filter(({ upgradeOrder }) => upgradeOrder !== 'late'),
    ...arranged.filter(({ upgradeOrder }) => upgradeOrder === 'late'),
  ];
}

function arrangeTenant<T extends OrderedCluster>(clusters: readonly T[]): (T & Arranged)[] {
  const sorted = [...clusters].sort((a, b) => rankOf(a.upgradeOrder) - rankOf(b.upgradeOrder));
  const holders = withoutSkipped(sorted).filter(({ hasLifetime }) => !hasLifetime);
  const [early, normal] = ['early', 'normal'].map((order) =>
    holders.find(({ upgradeOrder }) => upgradeOrder === order),
  );
  const awaited = { early: undefined, normal: early, late: normal ?? early };
  return sorted.map((one) => {
    const earlier = one.skip === undefined ? awaited[one.upgradeOrder] : undefined;
    return { ...one, ...(earlier && { waitsFor: earlier.name }) };
  });
}

export const describeOrderWaits = (clusters: readonly (OrderedCluster & Arranged)[]): Consequence[] =>
  (['normal', 'late'] as const).flatMap((order) => {
    const held = clusters.filter(({ upgradeOrder, waitsFor }) => upgradeOrder === order && waitsFor);
    const what = `the upgrade order ${order} makes ${listClusterNames(held)} wait for earlier clusters of the same tenant, for at most ${longestWaitDays(order)} days unless one fails`;
    return held.length === 0 ? [] : [{ what, destructive: false }];
  });
