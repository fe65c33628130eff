import { useQuery } from '@tanstack/react-query';
import { useId } from 'react';
import type { Schemas } from '../../api/client';
import { Consequences } from './consequences';
import { Loading } from '../page';
import { ProblemNotice } from '../problem-notice';
import { useBlocking } from './use-blocking';

/** The API requires a reason, even for a dry run. */
export const DRY_RUN = { query: { dryRun: 'true' }, body: { reason: 'dry run' } } as const;

/** Runs a dry run once, and lists its consequences. If it is required, its dialog waits for it to succeed. */
export function DryRun({ run, isRequired = false }: { run: () => Promise<object>; isRequired?: boolean }) {
  const { data, error, isPending } = useQuery({
    queryKey: ['DryRun', useId()],
    queryFn: run,
    gcTime: 0,
    retry: false,
  });
  useBlocking(isRequired && data === undefined);
  return (
    <>
      {isPending && <Loading rows={2} />}
      {error !== null && <ProblemNotice error={error} />}
      {data !== undefined && <Consequences consequences={(data as Schemas['Foreseen']).consequences} />}
    </>
  );
}
