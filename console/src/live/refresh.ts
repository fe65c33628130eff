/** Reads the open page's data again after a change that somebody else has made. */
import { useQueryClient, type Query, type QueryClient } from '@tanstack/react-query';
import { useEffect, useEffectEvent, useRef } from 'react';
import { isPolled, isReadOnce } from '../api/queries';
import type { Key } from './patch-caches';

/** Refetches the active queries under the key, and marks the others as stale. */
export async function refresh(
  queries: QueryClient,
  queryKey: Key,
  isWanted: (query: Query) => boolean = () => true,
): Promise<void> {
  const filter = { queryKey, predicate: (query: Query) => !isReadOnce(query) && isWanted(query) };
  // In-flight requests may predate the change, so refetch them when they finish.
  const early = queries.getQueryCache().findAll({ ...filter, fetchStatus: 'fetching' });
  await queries.invalidateQueries(filter, { cancelRefetch: false });
  if (early.length > 0) {
    await queries.invalidateQueries({ predicate: (query) => early.includes(query) });
  }
}

/**
 * For pages without a watch: when `sign`, a value from a poll, has changed, this refreshes the queries under the keys that
 * do not poll. It sends nothing while the value stays the same.
 */
export function useRefreshOn(sign: string | undefined, ...keys: readonly Key[]): void {
  const queries = useQueryClient();
  const known = useRef(sign);
  const refreshAll = useEffectEvent(() => {
    keys.forEach((key) => void refresh(queries, key, (query) => !isPolled(query)));
  });
  useEffect(() => {
    if (known.current !== undefined && known.current !== sign) {
      refreshAll();
    }
    known.current = sign;
  }, [sign]);
}
