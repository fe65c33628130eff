/** Polled cross-tenant queries, for platform operators. */
import { queryOptions } from '@tanstack/react-query';
import type { paths } from '../generated/api';
import { unwrap, api, type Schemas } from './client';
import { pagedQuery } from './paging';
import { PLATFORM } from './platform';

export type FleetCluster = Schemas['FleetCluster'];
export type FleetOperation = Schemas['FleetOperation'];

const CLUSTERS = '/api/v1/fleet/clusters';
export type FleetListParams = Omit<
  NonNullable<paths[typeof CLUSTERS]['get']['parameters']['query']>,
  'pageSize' | 'pageToken'
>;

const POLL_MS = 10_000;
export const POLLED = { keepsRows: true, refetchInterval: POLL_MS };

export const fleetQuery = queryOptions({
  queryKey: [PLATFORM, 'Fleet'],
  queryFn: ({ signal }) => unwrap(api.GET('/api/v1/fleet', { signal })),
  refetchInterval: POLL_MS,
});

export const fleetClustersQuery = (request: FleetListParams) =>
  pagedQuery(
    [PLATFORM, 'FleetCluster', request],
    (page, signal) => api.GET(CLUSTERS, { params: { query: { ...request, ...page } }, signal }),
    POLLED,
  );

export type OperationKind = NonNullable<
  paths['/api/v1/fleet/operations']['get']['parameters']['query']
>['kind'];

export const fleetOperationsQuery = (kind: OperationKind) =>
  pagedQuery(
    [PLATFORM, 'FleetOperation', kind],
    (page, signal) => api.GET('/api/v1/fleet/operations', { params: { query: { ...page, kind } }, signal }),
    POLLED,
  );

export const fleetAgentsQuery = pagedQuery(
  [PLATFORM, 'FleetAgent'],
  (query, signal) => api.GET('/api/v1/fleet/agents', { params: { query }, signal }),
  POLLED,
);

export type LoggedMachine = Schemas['LoggedMachine'];

export const kernelLogsQuery = (filter: { tenant: string | undefined; cluster: string | undefined }) =>
  pagedQuery(
    [PLATFORM, 'LoggedMachine', filter],
    (page, signal) =>
      api.GET('/api/v1/fleet/kernel-logs', { params: { query: { ...filter, ...page } }, signal }),
    POLLED,
  );

/** Read only on request, because each read is audited. */
export const kernelLogQuery = (machine: string) =>
  queryOptions({
    queryKey: [PLATFORM, 'FleetKernelLog', machine],
    queryFn: ({ signal }) =>
      unwrap(api.GET('/api/v1/fleet/kernel-logs/{machine}', { params: { path: { machine } }, signal })),
    refetchOnReconnect: false,
    gcTime: 0,
  });

export const capacityQuery = queryOptions({
  queryKey: [PLATFORM, 'Capacity'],
  queryFn: ({ signal }) => unwrap(api.GET('/api/v1/fleet/capacity', { signal })),
  refetchInterval: POLL_MS,
});

export const quotaDefaultsQuery = queryOptions({
  queryKey: [PLATFORM, 'QuotaDefaults'],
  queryFn: ({ signal }) => unwrap(api.GET('/api/v1/fleet/quota-defaults', { signal })),
});

const PREVIEW = '/api/v1/fleet/providers/{name}/preview';
export type ProviderAction = paths[typeof PREVIEW]['get']['parameters']['query'];

export const providerPreviewQuery = (name: string, query: ProviderAction) =>
  queryOptions({
    // Not under PLATFORM: the action refetches those queries, and may have deleted the provider.
    queryKey: ['DryRun', 'Provider', name, query],
    queryFn: ({ signal }) => unwrap(api.GET(PREVIEW, { params: { path: { name }, query }, signal })),
    gcTime: 0,
    retry: false,
  });

export type RequestSet = Schemas['MachineRequestSet'];
export type RequestSetFilter = Readonly<Partial<Record<'tenant' | 'cluster' | 'provider', string>>>;

export const requestSetsQuery = (filter: RequestSetFilter) =>
  pagedQuery(
    [PLATFORM, 'MachineRequestSet', filter],
    (page, signal) =>
      api.GET('/api/v1/fleet/request-sets', { params: { query: { ...filter, ...page } }, signal }),
    POLLED,
  );

export const jobsQuery = queryOptions({
  queryKey: [PLATFORM, 'Jobs'],
  queryFn: ({ signal }) => unwrap(api.GET('/api/v1/installation/jobs', { signal })),
  refetchInterval: POLL_MS,
});
