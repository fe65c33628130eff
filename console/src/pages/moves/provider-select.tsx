import { NativeSelect, type NativeSelectProps } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { rowsOf } from '../../api/paging';
import { PLATFORM } from '../../api/platform';
import { providersQuery } from '../../api/tenant';

/** Chooses the provider of the platform that control planes go to. */
export function ProviderSelect(props: NativeSelectProps) {
  const providers = rowsOf(useInfiniteQuery(providersQuery(PLATFORM)).data).map(({ name }) => name);
  return <NativeSelect required label="To the provider" data={['', ...providers]} {...props} />;
}
