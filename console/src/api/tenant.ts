import { queryOptions } from '@tanstack/react-query';
import type { paths } from '../generated/api';
import { unwrap, api } from './client';
import { pagedQuery } from './paging';

const PATH = '/api/v1/tenants/{tenant}';

/** Polled, because guests and operators have no watch. */
export const tenantQuery = (tenant: string) =>
  queryOptions({
    queryKey: [tenant, 'Tenant', 'one'],
    queryFn: ({ signal }) => unwrap(api.GET(PATH, { params: { path: { tenant } }, signal })),
    refetchInterval: 30_000,
  });

export const stuckQuery = (tenant: string) =>
  queryOptions({
    queryKey: [tenant, 'ClusterSummary', 'stuck'],
    queryFn: ({ signal }) => unwrap(api.GET(`${PATH}/stuck`, { params: { path: { tenant } }, signal })),
  });

export const eventsQuery = (tenant: string) =>
  queryOptions({
    queryKey: [tenant, 'Event'],
    queryFn: ({ signal }) =>
      unwrap(api.GET(`${PATH}/events`, { params: { path: { tenant }, query: { pageSize: 30 } }, signal })),
  });

export const issuersQuery = queryOptions({
  queryKey: ['issuers'],
  queryFn: () => unwrap(api.GET('/api/v1/auth/issuers')),
});

export const supportSessionsQuery = (tenant: string) =>
  queryOptions({
    queryKey: [tenant, 'SupportSession'],
    queryFn: ({ signal }) =>
      unwrap(
        api.GET(`${PATH}/support-sessions`, {
          params: { path: { tenant }, query: { pageSize: 100 } },
          signal,
        }),
      ),
  });

export const consentQuery = (tenant: string) =>
  queryOptions({
    queryKey: [tenant, 'SupportConsent'],
    queryFn: ({ signal }) =>
      unwrap(api.GET(`${PATH}/support-consent`, { params: { path: { tenant } }, signal })),
  });

type MachineQuery = NonNullable<paths['/api/v1/tenants/{tenant}/machines']['get']['parameters']['query']>;
export type MachineListParams = Omit<MachineQuery, 'pageSize' | 'pageToken'>;

/** Polled, because the watch omits discovered machines and last-seen times. */
export const ownMachinesQuery = (tenant: string, request: MachineListParams = {}) =>
  pagedQuery(
    [tenant, 'Machine', request],
    (page, signal) =>
      api.GET(`${PATH}/machines`, { params: { path: { tenant }, query: { ...request, ...page } }, signal }),
    { refetchInterval: 10_000 },
  );

type AuditQuery = NonNullable<paths['/api/v1/tenants/{tenant}/audit']['get']['parameters']['query']>;
export type AuditListParams = Omit<AuditQuery, 'pageSize' | 'pageToken'>;

/** Always refetched: the watch omits denials and reads. */
export const auditQuery = (tenant: string, request: AuditListParams) =>
  pagedQuery(
    [tenant, 'Audit', request],
    (page, signal) =>
      api.GET(`${PATH}/audit`, { params: { path: { tenant }, query: { ...request, ...page } }, signal }),
    { staleTime: 0 },
  );

/** Keyed under `ClusterSummary`, because the usage changes with the clusters. */
export const quotaQuery = (tenant: string) =>
  queryOptions({
    queryKey: [tenant, 'ClusterSummary', 'quota'],
    queryFn: ({ signal }) => unwrap(api.GET(`${PATH}/quota`, { params: { path: { tenant } }, signal })),
  });

export const providersQuery = (tenant: string) =>
  pagedQuery([tenant, 'Provider'], (query, signal) =>
    api.GET(`${PATH}/providers`, { params: { path: { tenant }, query }, signal }),
  );
