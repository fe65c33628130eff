/** Polled cross-tenant queries, for platform operators. */
import { infiniteQueryOptions, keepPreviousData, queryOptions } from '@tanstack/react-query';
import type { paths } from '../generated/api';
import { unwrap, api, type Schemas } from './client';
import { PLATFORM } from './platform';

export type FleetCluster = Schemas['FleetCluster'];
export type FleetOperation = Schemas['FleetOperation'];

const CLUSTERS = '/api/v1/fleet/clusters';
export type FleetListParams = Omit<
  NonNullable<paths[typeof CLUSTERS]['get']['parameters']['query']>,
  'pageSize' | 'pageToken'
>;

const POLL_MS = 10_000;
const PAGE = 100;
export const pages = {
  initialPageParam: '',
  getNextPageParam: ({ nextPageToken }: { nextPageToken: string }) => nextPageToken || undefined,
  placeholderData: keepPreviousData,
  refetchInterval: POLL_MS,
};

export const fleetQuery = queryOptions({
  queryKey: [PLATFORM, 'Fleet'],
  queryFn: ({ signal }) => unwrap(api.GET('/api/v1/fleet', { signal })),
  refetchInterval: POLL_MS,
});

export const fleetClustersQuery = (request: FleetListParams) =>
  infiniteQueryOptions({
    queryKey: [PLATFORM, 'FleetCluster', request],
    queryFn: ({ pageParam: pageToken, signal }) =>
      unwrap(api.GET(CLUSTERS, { params: { query: { ...request, pageSize: PAGE, pageToken } }, signal })),
    ...pages,
  });

export const fleetOperationsQuery = (kind: string | undefined) =>
  infiniteQueryOptions({
    queryKey: [PLATFORM, 'FleetOperation', kind],
    queryFn: ({ pageParam: pageToken, signal }) =>
      unwrap(
        api.GET('/api/v1/fleet/operations', {
          params: { query: { ...(kind !== undefined && { kind }), pageSize: PAGE, pageToken } },
          signal,
        }),
      ),
    ...pages,
  });

export const fleetAgentsQuery = infiniteQueryOptions({
  queryKey: [PLATFORM, 'FleetAgent'],
  queryFn: ({ pageParam: pageToken, signal }) =>
    unwrap(api.GET('/api/v1/fleet/agents', { params: { query: { pageSize: PAGE, pageToken } }, signal })),
  ...pages,
});
