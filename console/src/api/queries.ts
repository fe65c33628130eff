import { QueryCache, QueryClient, type Query } from '@tanstack/react-query';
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

export const isPolled = ({ observers }: Pick<Query, 'observers'>): boolean =>
  observers.some(({ options }) => Boolean(options.refetchInterval));

/** A dry run or an audited log is read once, on request. It is not kept, and stays as the user has seen it. */
export const isReadOnce = ({ gcTime }: Pick<Query, 'gcTime'>): boolean => gcTime === 0;

export const queries = new QueryClient({
  queryCache: new QueryCache({ onSuccess: retryFailedQueries }),
  defaultOptions: {
    // By default, a browser that is offline would load for ever, and send a write whenever it is online again.
    mutations: { networkMode: 'always' },
    queries: {
      networkMode: 'always',
      refetchOnReconnect: true,
      staleTime: 60_000,
      // A hidden tab polls nothing, so a poll must not wait for its next turn when the user returns.
      refetchOnWindowFocus: (query) => (isPolled(query) ? 'always' : !isReadOnce(query)),
      retry: (failures, error) => failures < 2 && isTransient(error),
    },
  },
});
