import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';
import { unwrap, api, type Schemas } from './client';

export type Webhook = Schemas['Webhook'];

export const WEBHOOKS = '/api/v1/tenants/{tenant}/webhooks';

export const webhooksQuery = (tenant: string) =>
  queryOptions({
    queryKey: [tenant, 'Webhook'],
    queryFn: ({ signal }) => unwrap(api.GET(WEBHOOKS, { params: { path: { tenant } }, signal })),
  });

/** Polls, because the watch does not report deliveries. */
export const deliveriesQuery = (tenant: string, webhook: string) =>
  infiniteQueryOptions({
    queryKey: [tenant, 'Webhook', webhook, 'deliveries'],
    queryFn: ({ pageParam: pageToken, signal }) =>
      unwrap(
        api.GET(`${WEBHOOKS}/{webhook}/deliveries`, {
          params: { path: { tenant, webhook }, query: { pageToken } },
          signal,
        }),
      ),
    initialPageParam: '',
    getNextPageParam: ({ nextPageToken }) => nextPageToken || undefined,
    refetchInterval: ({ state }) =>
      state.data?.pages[0]?.items.some((delivery) => delivery.state === 'Pending') === true ? 2_000 : 15_000,
  });
