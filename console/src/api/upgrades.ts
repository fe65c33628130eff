import { queryOptions } from '@tanstack/react-query';
import { unwrap, api, type Schemas } from './client';
import type { ClusterRef } from './cluster';

const PATH = '/api/v1/tenants/{tenant}/clusters/{cluster}';

export const upgradesQuery = ({ tenant, cluster }: ClusterRef) =>
  queryOptions({
    queryKey: [tenant, 'OfCluster', cluster, 'upgrades'],
    queryFn: ({ signal }) =>
      unwrap(api.GET(`${PATH}/upgrades`, { params: { path: { tenant, cluster } }, signal })),
  });

export const upgradeRunQuery = ({ tenant, cluster }: ClusterRef) =>
  queryOptions({
    queryKey: [tenant, 'OfCluster', cluster, 'run'],
    queryFn: ({ signal }) =>
      unwrap(api.GET(`${PATH}/upgrade`, { params: { path: { tenant, cluster } }, signal })),
  });

export interface UpgradeTarget {
  readonly talosVersion?: string;
  readonly kubernetesVersion?: string;
}

/** The upgrade plan for these versions. Refetched whenever the cluster changes. */
export const upgradePlanQuery = ({ tenant, cluster }: ClusterRef, request: UpgradeTarget) =>
  queryOptions({
    queryKey: [tenant, 'OfCluster', cluster, 'plan', request],
    queryFn: ({ signal }): Promise<Schemas['UpgradePlan']> =>
      unwrap(
        api.POST(`${PATH}/upgrade:plan`, { params: { path: { tenant, cluster } }, body: request, signal }),
      ),
  });

export const maintenanceQuery = ({ tenant, cluster }: ClusterRef) =>
  queryOptions({
    queryKey: [tenant, 'OfCluster', cluster, 'maintenance'],
    queryFn: ({ signal }) =>
      unwrap(api.GET(`${PATH}/maintenance`, { params: { path: { tenant, cluster } }, signal })),
    // Neither the opening of the window nor a new plan changes the cluster.
    refetchInterval: 30_000,
  });
