import { useDebouncedValue } from '@mantine/hooks';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { rowsSoFar } from '../api/paging';
import { loadChunk } from '../ui/load-chunk';
import type { Reader } from './contents';
import type { Match } from './search-index';

interface ManualSearch {
  readonly matches: readonly Match[];
  readonly isPending: boolean;
  readonly isFailed: boolean;
}

const SHORTEST_QUERY = 2;

export function useManualSearch(text: string, reader: Reader | undefined): ManualSearch {
  const wanted = text.trim();
  const [query] = useDebouncedValue(wanted, 150);
  const { data, isFetching, isError } = useQuery({
    queryKey: ['manual-search', query, reader],
    queryFn: async () => (await loadChunk(import('./search').then((m) => m.searchManual)))(query, reader),
    enabled: query.length >= SHORTEST_QUERY,
    placeholderData: keepPreviousData,
  });
  return wanted.length < SHORTEST_QUERY
    ? { matches: [], isPending: false, isFailed: false }
    : { matches: rowsSoFar(data), isPending: isFetching || query !== wanted, isFailed: isError };
}
