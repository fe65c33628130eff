/** Queries for platform operators. They poll, because there is no cross-tenant watch. */
import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';
import { unwrap, api } from './client';

/** The operators' tenant, and the prefix of these query keys. */
export const PLATFORM = 'platform';
const POLL_MS = 10_000;
const PAGE = 100;

const pages = {
  initialPageParam: '',
  getNextPageParam: ({ nextPageToken }: { nextPageToken: string }) => nextPageToken || undefined,
};
const pageOf = (pageToken: string) => ({ pageSize: PAGE, pageToken });

export const stuckQuery = infiniteQueryOptions({
  queryKey: [PLATFORM, 'Stuck'],
  queryFn: ({ pageParam, signal }) =>
    unwrap(api.GET('/api/v1/stuck', { params: { query: pageOf(pageParam) }, signal })),
  refetchInterval: POLL_MS,
  ...pages,
});

export const tenantsQuery = (deleted: boolean) =>
  infiniteQueryOptions({
    queryKey: [PLATFORM, 'Tenant', 'list', deleted],
    queryFn: ({ pageParam, signal }) =>
      unwrap(
        api.GET('/api/v1/tenants', {
          params: { query: { ...pageOf(pageParam), deleted: deleted ? 'true' : 'false' } },
          signal,
        }),
      ),
    ...pages,
  });

export const providersQuery = infiniteQueryOptions({
  queryKey: [PLATFORM, 'Provider'],
  queryFn: ({ pageParam, signal }) =>
    unwrap(
      api.GET('/api/v1/tenants/{tenant}/providers', {
        params: { path: { tenant: PLATFORM }, query: pageOf(pageParam) },
        signal,
      }),
    ),
  refetchInterval: POLL_MS,
  ...pages,
});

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

export const quotaQuery = (tenant: string) =>
  queryOptions({
    queryKey: [tenant, 'Quota'],
    queryFn: ({ signal }) =>
      unwrap(api.GET('/api/v1/tenants/{tenant}/quota', { params: { path: { tenant } }, signal })),
  });

export const joinTokensQuery = (name: string) =>
  infiniteQueryOptions({
    queryKey: [PLATFORM, 'JoinToken', name],
    queryFn: ({ pageParam, signal }) =>
      unwrap(
        api.GET('/api/v1/tenants/{tenant}/providers/{name}/join-tokens', {
          params: { path: { tenant: PLATFORM, name }, query: pageOf(pageParam) },
          signal,
        }),
      ),
    refetchInterval: POLL_MS,
    ...pages,
  });

export const offeredClassesQuery = queryOptions({
  queryKey: [PLATFORM, 'OfferedClass'],
  queryFn: ({ signal }) => unwrap(api.GET('/api/v1/offered-classes', { signal })),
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
