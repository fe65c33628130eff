import { queryOptions } from '@tanstack/react-query';
import { unwrap, api, type Schemas } from './client';
import { pagedQuery, rowsSoFar } from './paging';

export type Webhook = Schemas['Webhook'];

export const WEBHOOKS = '/api/v1/tenants/{tenant}/webhooks';

export const webhooksQuery = (tenant: string) =>
  queryOptions({
    queryKey: [tenant, 'Webhook'],
    queryFn: ({ signal }) => unwrap(api.GET(WEBHOOKS, { params: { path: { tenant } }, signal })),
  });

/** Polls, because the watch does not report deliveries. */
export const deliveriesQuery = (tenant: string, webhook: string) =>
  pagedQuery(
    [tenant, 'Webhook', webhook, 'deliveries'],
    ({ pageToken }, signal) =>
      api.GET(`${WEBHOOKS}/{webhook}/deliveries`, {
        params: { path: { tenant, webhook }, query: { pageToken } },
        signal,
      }),
    {
      refetchInterval: ({ state }) =>
        rowsSoFar(state.data).some((delivery) => delivery.state === 'Pending') ? 2_000 : 15_000,
    },
  );
