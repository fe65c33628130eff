import { NativeSelect, type NativeSelectProps } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useAllRows } from '../../api/paging';
import { PLATFORM } from '../../api/platform';
import { providersQuery } from '../../api/tenant';
import { Notice } from '../../ui/notice';

/** Chooses among the providers that can take control planes now, other than the one that they come from. */
export function ProviderSelect({ source, ...select }: NativeSelectProps & { source: string | undefined }) {
  const providers = useInfiniteQuery({ ...providersQuery(PLATFORM), staleTime: 0 });
  const targets = useAllRows(providers)
    .filter(({ name, takesControlPlanes }) => takesControlPlanes && name !== source)
    .map(({ name }) => name);
  return providers.isSuccess && !providers.hasNextPage && targets[0] === undefined ? (
    <Notice tone="warn">
      No other provider can take control planes now. One needs an agent that answers, and must not offer
      workers, be drained or be lost.
    </Notice>
  ) : (
    <NativeSelect required label="To the provider" data={['', ...targets]} {...select} />
  );
}
