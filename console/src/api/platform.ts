/** Queries for platform operators. They poll, because there is no cross-tenant watch. */
import { queryOptions } from '@tanstack/react-query';
import { unwrap, api } from './client';
import { pagedQuery } from './paging';

/** The operators' tenant, and the prefix of these query keys. */
export const PLATFORM = 'platform';
const POLL_MS = 10_000;

export const stuckQuery = pagedQuery(
  [PLATFORM, 'Stuck'],
  (query, signal) => api.GET('/api/v1/stuck', { params: { query }, signal }),
  { refetchInterval: POLL_MS },
);

export const tenantsQuery = (deleted: boolean, labelSelector?: string) =>
  pagedQuery([PLATFORM, 'Tenant', 'list', deleted, labelSelector], (page, signal) =>
    api.GET('/api/v1/tenants', {
      params: {
        query: {
          ...page,
          deleted: deleted ? 'true' : 'false',
          ...(labelSelector !== undefined && { labelSelector }),
        },
      },
      signal,
    }),
  );

export const installationQuery = queryOptions({
  queryKey: [PLATFORM, 'Installation'],
  queryFn: ({ signal }) => unwrap(api.GET('/api/v1/installation', { signal })),
  refetchInterval: 60_000,
});

export const releasesQuery = queryOptions({
  queryKey: [PLATFORM, 'Release'],
  queryFn: ({ signal }) => unwrap(api.GET('/api/v1/releases', { signal })),
});

export const policyQuery = queryOptions({
  queryKey: [PLATFORM, 'VersionPolicy'],
  queryFn: ({ signal }) => unwrap(api.GET('/api/v1/version-policies/installation', { signal })),
});

export const joinTokensQuery = (name: string) =>
  pagedQuery(
    [PLATFORM, 'JoinToken', name],
    (query, signal) =>
      api.GET('/api/v1/tenants/{tenant}/providers/{name}/join-tokens', {
        params: { path: { tenant: PLATFORM, name }, query },
        signal,
      }),
    { refetchInterval: POLL_MS },
  );

export const offeredClassesQuery = queryOptions({
  queryKey: [PLATFORM, 'OfferedClass'],
  queryFn: ({ signal }) => unwrap(api.GET('/api/v1/offered-classes', { signal })),
  refetchInterval: POLL_MS,
});

export const providerQuery = (name: string) =>
  queryOptions({
    queryKey: [PLATFORM, 'Provider', 'details', name],
    queryFn: ({ signal }) =>
      unwrap(
        api.GET('/api/v1/tenants/{tenant}/providers/{name}', {
          params: { path: { tenant: PLATFORM, name } },
          signal,
        }),
      ),
    refetchInterval: POLL_MS,
  });

export const providerAgentsQuery = (name: string) =>
  queryOptions({
    queryKey: [PLATFORM, 'ProviderAgent', name],
    queryFn: ({ signal }) =>
      unwrap(
        api.GET('/api/v1/tenants/{tenant}/providers/{name}/agents', {
          params: { path: { tenant: PLATFORM, name } },
          signal,
        }),
      ),
    refetchInterval: POLL_MS,
  });

export const kubernetesReleasesQuery = queryOptions({
  queryKey: [PLATFORM, 'Release', 'kubernetes'],
  queryFn: ({ signal }) => unwrap(api.GET('/api/v1/kubernetes-releases', { signal })),
});
