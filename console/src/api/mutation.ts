import {
  useMutation,
  useQueryClient,
  type UseMutationOptions,
  type UseMutationResult,
} from '@tanstack/react-query';
import { useState } from 'react';
import { useParams } from 'react-router';
import { PLATFORM } from './platform';
import { asProblem } from './problem';
import { Attempts } from './write-attempts';

/** These statuses mean that a concurrent change made the cached data stale. */
const CONFLICT_STATUSES = [409, 412];

/** Marks a mutation whose caller shows its error. The shell shows the errors of all others. */
export const SHOWS_ERROR = { showsError: true };

/** A mutation that a second click does not send again, and that is safe to retry. */
export function useWrite<V = void, T = unknown>({
  mutationFn,
  ...options
}: Omit<UseMutationOptions<T, Error, V>, 'mutationFn'> & {
  readonly mutationFn: (input: V) => Promise<T>;
}): UseMutationResult<T, Error, V> {
  const [attempts] = useState(() => new Attempts());
  return useMutation({ ...options, mutationFn: (input) => attempts.run(mutationFn, input) });
}

/** A write that refetches the page's queries, so it also works without live updates. */
export function useAction<V = void, T = unknown>(
  act: (input: V) => Promise<T>,
  meta?: typeof SHOWS_ERROR,
): UseMutationResult<T, Error, V> {
  const queries = useQueryClient();
  // An operator's page can be about one tenant, which the route calls the account.
  const { tenant = PLATFORM, account = tenant } = useParams();
  const refetch = (): void =>
    void queries.invalidateQueries({
      predicate: ({ queryKey: [owner] }) => owner === tenant || owner === account,
    });
  return useWrite({
    mutationFn: act,
    meta,
    onSuccess: refetch,
    onError: (error) => {
      const { status, doubt } = asProblem(error);
      if (CONFLICT_STATUSES.includes(status) || doubt !== undefined) {
        refetch();
      }
    },
  });
}
