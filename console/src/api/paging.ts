import {
  infiniteQueryOptions,
  type InfiniteData,
  type QueryKey,
  keepPreviousData,
  type UseInfiniteQueryResult,
} from '@tanstack/react-query';
import { useEffect } from 'react';
import { unwrap } from './client';

interface Items<T> {
  readonly items: readonly T[];
}

/** The data of a list query, paged or not. */
export type ListData<T> = Items<T> | { readonly pages: readonly Items<T>[] };

export const rowsOf = <T>(data: ListData<T>): readonly T[] =>
  'pages' in data ? data.pages.flatMap(({ items }) => items) : data.items;

/** For choices and lookups. It is empty until the list has loaded, so no count or empty state may come from it. */
export function rowsSoFar<T>(data: ListData<T> | readonly T[] | undefined): readonly T[] {
  if (data === undefined) {
    return [];
  }
  return 'length' in data ? data : rowsOf(data);
}

const PAGE_SIZE = 100;

interface PagedOptions<P> {
  readonly refetchInterval?: number | ((query: { state: { data: InfiniteData<P> | undefined } }) => number);
  readonly staleTime?: number;
  /** Shows the rows of the previous filter until those of the new one have loaded. */
  readonly keepsRows?: boolean;
}

export const pagedQuery = <P extends { readonly nextPageToken: string }>(
  queryKey: QueryKey,
  read: (page: { pageToken: string; pageSize: number }, signal: AbortSignal) => Promise<{ data?: P }>,
  { keepsRows = false, ...options }: PagedOptions<P> = {},
) =>
  infiniteQueryOptions({
    queryKey,
    queryFn: ({ pageParam, signal }) => unwrap(read({ pageToken: pageParam, pageSize: PAGE_SIZE }, signal)),
    initialPageParam: '',
    getNextPageParam: ({ nextPageToken }) => nextPageToken || undefined,
    ...(keepsRows && { placeholderData: keepPreviousData }),
    ...options,
  });

/** Reads every page, for a list to choose from. */
export function useAllRows<T>(query: UseInfiniteQueryResult<ListData<T>>): readonly T[] {
  const { data, hasNextPage, isFetching, isError, fetchNextPage } = query;
  useEffect(() => {
    if (hasNextPage && !isFetching && !isError) {
      void fetchNextPage();
    }
  }, [data, hasNextPage, isFetching, isError, fetchNextPage]);
  return rowsSoFar(data);
}
