/** Queries for one cluster. `OfCluster` keys are refetched whenever the cluster changes. */
import { queryOptions } from '@tanstack/react-query';
import { unwrap, api, type Schemas } from './client';
import { pagedQuery } from './paging';

export type Operation = Schemas['Operation'];
export type ClusterMachine = Schemas['ClusterMachine'];

const PATH = '/api/v1/tenants/{tenant}/clusters/{cluster}';

export interface ClusterRef {
  readonly tenant: string;
  readonly cluster: string;
}

export const clusterQuery = ({ tenant, cluster }: ClusterRef) =>
  queryOptions({
    queryKey: [tenant, 'Cluster', 'one', cluster],
    queryFn: ({ signal }) => unwrap(api.GET(PATH, { params: { path: { tenant, cluster } }, signal })),
  });

export const explainQuery = ({ tenant, cluster }: ClusterRef) =>
  queryOptions({
    queryKey: [tenant, 'OfCluster', cluster, 'explain'],
    queryFn: ({ signal }) =>
      unwrap(api.GET(`${PATH}/explain`, { params: { path: { tenant, cluster } }, signal })),
  });

export const settingsQuery = ({ tenant, cluster }: ClusterRef) =>
  queryOptions({
    queryKey: [tenant, 'OfCluster', cluster, 'settings'],
    queryFn: ({ signal }) =>
      unwrap(api.GET(`${PATH}/settings`, { params: { path: { tenant, cluster } }, signal })),
  });

/** No watch event says that an address has become active, so it polls until then. */
export const serviceAddressesQuery = ({ tenant, cluster }: ClusterRef) =>
  queryOptions({
    queryKey: [tenant, 'OfCluster', cluster, 'service-addresses'],
    queryFn: ({ signal }) =>
      unwrap(api.GET(`${PATH}/service-addresses`, { params: { path: { tenant, cluster } }, signal })),
    refetchInterval: ({ state: { data } }) =>
      data?.items.some(({ state }) => state === 'Pending') ? 3_000 : false,
  });

/** Returns the first 500 machines. */
export const machinesQuery = ({ tenant, cluster }: ClusterRef) =>
  queryOptions({
    queryKey: [tenant, 'ClusterMachine', cluster],
    queryFn: ({ signal }) =>
      unwrap(
        api.GET(`${PATH}/machines`, {
          params: { path: { tenant, cluster }, query: { pageSize: 500 } },
          signal,
        }),
      ),
  });

/** No watch event says that one machine has its config, so it polls while any lacks it. */
export const machineConfigsQuery = ({ tenant, cluster }: ClusterRef) =>
  queryOptions({
    queryKey: [tenant, 'OfCluster', cluster, 'machine-configs'],
    queryFn: ({ signal }) =>
      unwrap(api.GET(`${PATH}/machine-configs`, { params: { path: { tenant, cluster } }, signal })),
    refetchInterval: ({ state: { data } }) =>
      data?.machines.some(({ config }) => config !== 'Current') ? 10_000 : false,
  });

/** Lists operations, newest first. */
export const operationsQuery = (tenant: string, query: { cluster?: string; state?: Operation['state'] }) =>
  queryOptions({
    queryKey: [tenant, 'Operation', query.state === undefined ? 'list' : 'some', query],
    queryFn: ({ signal }) =>
      unwrap(
        api.GET('/api/v1/tenants/{tenant}/operations', {
          params: { path: { tenant }, query: { ...query, pageSize: 20 } },
          signal,
        }),
      ),
  });

export const timelineQuery = ({ tenant, cluster }: ClusterRef) =>
  pagedQuery([tenant, 'Timeline', cluster], (query, signal) =>
    api.GET(`${PATH}/timeline`, { params: { path: { tenant, cluster }, query }, signal }),
  );
