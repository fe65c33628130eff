import { api } from './client';
import { pagedQuery } from './paging';

/** Polled, because an expiry has no watch event, and operators have no watch. */
export const invitationsQuery = (tenant: string) =>
  pagedQuery(
    [tenant, 'Invitation'],
    (page, signal) =>
      api.GET('/api/v1/tenants/{tenant}/invitations', {
        params: { path: { tenant }, query: { ...page, pageSize: 20 } },
        signal,
      }),
    { refetchInterval: 30_000 },
  );
