import { QueryClient, QueryObserver } from '@tanstack/react-query';
import { isPolled } from '../api/queries';
import { refresh } from './refresh';

test('a change that a poll has found refetches only what neither polls nor is read once', async () => {
  const queries = new QueryClient();
  const read: string[] = [];
  const reads = { plain: {}, polled: { refetchInterval: 3_600_000 }, 'dry run': { gcTime: 0 } };
  const stops = Object.entries(reads).map(([name, options]) =>
    new QueryObserver(queries, {
      queryKey: ['t', name],
      queryFn: () => read.push(name),
      initialData: 0,
      staleTime: Infinity,
      ...options,
    }).subscribe(() => undefined),
  );
  await refresh(queries, ['t'], (query) => !isPolled(query));
  stops.forEach((stop) => stop());
  queries.clear();
  expect(read).toEqual(['plain']);
});
