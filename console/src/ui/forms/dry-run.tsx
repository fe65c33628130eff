import { useQuery } from '@tanstack/react-query';
import { useId } from 'react';
import { Known } from '../known';
import type { Schemas } from '../../api/client';
import { Consequences } from './consequences';
import { useBlocking } from './use-blocking';

/** The API requires a reason, even for a dry run. */
export const DRY_RUN = { query: { dryRun: 'true' }, body: { reason: 'dry run' } } as const;

/** Runs a dry run once, and lists its consequences. If it is required, its dialog waits for it to succeed. */
export function DryRun({ run, isRequired = false }: { run: () => Promise<object>; isRequired?: boolean }) {
  const query = useQuery({
    queryKey: ['DryRun', useId()],
    queryFn: run,
    gcTime: 0,
    retry: false,
  });
  useBlocking(isRequired && query.data === undefined);
  return (
    <Known of={query} rows={2}>
      {(data) => <Consequences consequences={(data as Schemas['Foreseen']).consequences} />}
    </Known>
  );
}
