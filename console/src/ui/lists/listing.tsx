import type { ReactNode } from 'react';
import { Button } from '@mantine/core';
import { type ListData, rowsOf } from '../../api/paging';
import { derived, Known, type Read } from '../known';
import { type PlainTableProps, PlainTable } from './plain-table';

/** The common result type of `useQuery` and `useInfiniteQuery`. */
export interface ListQuery<T> extends Read<ListData<T>> {
  readonly hasNextPage?: boolean;
  readonly isFetching?: boolean;
  readonly isFetchingNextPage?: boolean;
  readonly fetchNextPage?: () => unknown;
}

interface ListingProps<T> {
  readonly query: ListQuery<T>;
  readonly empty: ReactNode;
  /** The label of the button for the next page. It is null if the rows load it while they scroll. */
  readonly more?: string | null;
  readonly children: (rows: readonly T[]) => ReactNode;
}

/** Renders a list's loading, error, empty and paginated states. */
export function Listing<T>({ query, empty, more = 'Load more', children }: ListingProps<T>) {
  const { hasNextPage, isFetchingNextPage = false, fetchNextPage } = query;
  return (
    <>
      <Known of={derived(query, rowsOf)}>{(rows) => (rows.length === 0 ? empty : children(rows))}</Known>
      {hasNextPage === true && more !== null && (
        <Button
          variant="subtle"
          fullWidth
          loading={isFetchingNextPage}
          onClick={() => void fetchNextPage?.()}
        >
          {more}
        </Button>
      )}
    </>
  );
}

export function ListTable<T>({
  query,
  empty,
  ...table
}: Pick<ListingProps<T>, 'query' | 'empty'> & Omit<PlainTableProps<T>, 'rows'>) {
  return (
    <Listing query={query} empty={empty}>
      {(rows) => <PlainTable rows={rows} {...table} />}
    </Listing>
  );
}
