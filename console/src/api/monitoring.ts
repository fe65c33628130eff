/** Polled queries for metrics, logs and usage. The watch does not cover them. */
import type { operations } from '../generated/api';
import { keepPreviousData, queryOptions } from '@tanstack/react-query';
import { api, type Schemas, unwrap } from './client';
import type { ClusterRef } from './cluster';
import { PLATFORM } from './platform';

export type ClusterMetrics = Schemas['ClusterMetrics'];
export type MetricsRange = NonNullable<
  NonNullable<operations['getClusterMetrics']['parameters']['query']>['range']
>;
type LogParams = NonNullable<operations['readClusterLogs']['parameters']['query']>;

const PATH = '/api/v1/tenants/{tenant}/clusters/{cluster}';
const POLL_MS = 30_000;
const KEPT_LOG_LINES = 2000;

export const metricsQuery = ({ tenant, cluster }: ClusterRef, range: MetricsRange) =>
  queryOptions({
    queryKey: [tenant, 'Metrics', cluster, range],
    queryFn: ({ signal }) =>
      unwrap(api.GET(`${PATH}/metrics`, { params: { path: { tenant, cluster }, query: { range } }, signal })),
    placeholderData: keepPreviousData,
    refetchInterval: POLL_MS,
  });

export const fleetMetricsQuery = queryOptions({
  queryKey: [PLATFORM, 'FleetMetrics'],
  queryFn: ({ signal }) => unwrap(api.GET('/api/v1/fleet/metrics', { signal })),
  refetchInterval: POLL_MS,
});

/** Each refetch appends the new lines. `dropped` counts those that no longer fit. */
export const logsQuery = ({ tenant, cluster }: ClusterRef, params: LogParams) =>
  queryOptions({
    queryKey: [tenant, 'Logs', cluster, params],
    queryFn: async ({ signal, client, queryKey }) => {
      const before = client.getQueryData<Schemas['ClusterLogs'] & { dropped: number }>(queryKey);
      const query = { ...params, cursor: before?.cursor ?? '' };
      const page = await unwrap(
        api.GET(`${PATH}/logs`, { params: { path: { tenant, cluster }, query }, signal }),
      );
      const all = [...(before?.lines ?? []), ...page.lines];
      const lines = all.slice(-KEPT_LOG_LINES);
      return { ...page, lines, dropped: (before?.dropped ?? 0) + all.length - lines.length };
    },
    gcTime: 0,
  });

/** For the platform account, usage covers all tenants. */
export const usageQuery = (tenant: string, query: { from: string; to: string; clusterLabels?: string }) =>
  queryOptions({
    queryKey: [tenant, 'Usage', query],
    queryFn: ({ signal }) =>
      tenant === PLATFORM
        ? unwrap(api.GET('/api/v1/fleet/usage', { params: { query }, signal }))
        : unwrap(api.GET('/api/v1/tenants/{tenant}/usage', { params: { path: { tenant }, query }, signal })),
  });
