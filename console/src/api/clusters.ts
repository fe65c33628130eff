import { queryOptions } from '@tanstack/react-query';
import type { paths } from '../generated/api';
import { unwrap, api, type Schemas } from './client';
import { pagedQuery } from './paging';

export type Cluster = Schemas['Cluster'];

const PATH = '/api/v1/tenants/{tenant}/clusters';
type Query = NonNullable<paths[typeof PATH]['get']['parameters']['query']>;
export type ClusterListParams = Omit<Query, 'pageSize' | 'pageToken'>;

const PAGE = 50;

const MUTABLE_FILTERS = [
  'labelSelector',
  'state',
  'verdict',
  'talosVersion',
  'kubernetesVersion',
  'runningTalosVersion',
  'runningKubernetesVersion',
] as const;
export const CLUSTER_FILTERS = ['search', ...MUTABLE_FILTERS] as const;
export const clusterListParams = (
  url: Readonly<Partial<Record<keyof ClusterListParams, string>>>,
): ClusterListParams => ({ order: 'name', ...url }) as ClusterListParams;

/** With these filters, an update can move a cluster into or out of the list. */
const hasMutableFilter = (request: ClusterListParams): boolean =>
  MUTABLE_FILTERS.some((name) => request[name] !== undefined);

export const clustersQuery = (tenant: string, request: ClusterListParams) =>
  pagedQuery(
    [tenant, 'Cluster', hasMutableFilter(request) ? 'some' : 'list', request],
    (page, signal) =>
      api.GET(PATH, { params: { path: { tenant }, query: { ...request, ...page, pageSize: PAGE } }, signal }),
    { keepsRows: true },
  );

export const clusterSummaryQuery = (tenant: string) =>
  queryOptions({
    queryKey: [tenant, 'ClusterSummary'],
    queryFn: ({ signal }) => unwrap(api.GET(`${PATH}:summary`, { params: { path: { tenant } }, signal })),
  });

export const findClusters = (tenant: string, search: string) =>
  queryOptions({
    queryKey: [tenant, 'Cluster', 'found', search],
    queryFn: ({ signal }) =>
      unwrap(api.GET(PATH, { params: { path: { tenant }, query: { search, pageSize: 8 } }, signal })),
  });
