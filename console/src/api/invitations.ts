import { infiniteQueryOptions } from '@tanstack/react-query';
import { api, unwrap } from './client';

export const invitationsQuery = (tenant: string) =>
  infiniteQueryOptions({
    queryKey: [tenant, 'Invitation'],
    queryFn: ({ pageParam: pageToken, signal }) =>
      unwrap(
        api.GET('/api/v1/tenants/{tenant}/invitations', {
          params: { path: { tenant }, query: { pageToken, pageSize: 20 } },
          signal,
        }),
      ),
    initialPageParam: '',
    getNextPageParam: ({ nextPageToken }) => nextPageToken || undefined,
    // The watch omits invitations.
    refetchInterval: 30_000,
  });
