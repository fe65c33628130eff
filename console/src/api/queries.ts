import { QueryCache, QueryClient } from '@tanstack/react-query';
import { ApiProblem } from './problem';

const isTransient = (error: unknown): boolean =>
  error instanceof ApiProblem && (error.problem.retryable ?? false);

const RETRY_DELAY_MS = 5000;

/** After any successful request, retries queries that failed with a transient error. */
function retryFailedQueries(): void {
  void queries.refetchQueries({
    type: 'active',
    predicate: ({ state: { error, errorUpdatedAt, fetchStatus } }) =>
      isTransient(error) && fetchStatus === 'idle' && Date.now() - errorUpdatedAt > RETRY_DELAY_MS,
  });
}

export const queries = new QueryClient({
  queryCache: new QueryCache({ onSuccess: retryFailedQueries }),
  defaultOptions: {
    // By default, a browser that is offline would load for ever, and send a write whenever it is online again.
    mutations: { networkMode: 'always' },
    queries: {
      networkMode: 'always',
      refetchOnReconnect: true,
      // No refetch on focus: the watch invalidates stale queries.
      staleTime: 60_000,
      refetchOnWindowFocus: false,
      retry: (failures, error) => failures < 2 && isTransient(error),
    },
  },
});
