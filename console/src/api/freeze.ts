import { queryOptions } from '@tanstack/react-query';
import { unwrap, api } from './client';
import { PLATFORM } from './platform';

/** The platform-wide change freeze. Every role can read it. */
export const freezeQuery = queryOptions({
  queryKey: [PLATFORM, 'Freeze'],
  queryFn: ({ signal }) => unwrap(api.GET('/api/v1/freeze', { signal })),
  refetchInterval: 30_000,
});
