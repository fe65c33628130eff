import { useMutation, useQueryClient, type UseMutationResult } from '@tanstack/react-query';
import { asProblem } from './problem';

/** These statuses mean that a concurrent change made the cached data stale. */
const CONFLICT_STATUSES = [409, 412];

/** A mutation that refetches the tenant's queries, so it also works without live updates. */
export function useTenantMutation<V = void, T = unknown>(
  tenant: string,
  act: (input: V) => Promise<T>,
): UseMutationResult<T, Error, V> {
  const queries = useQueryClient();
  const refetch = (): void => void queries.invalidateQueries({ queryKey: [tenant] });
  return useMutation({
    mutationFn: act,
    onSuccess: refetch,
    onError: (error) => (CONFLICT_STATUSES.includes(asProblem(error).status) ? refetch() : undefined),
  });
}
