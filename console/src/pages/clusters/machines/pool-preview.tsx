import { useIsMutating, useQuery } from '@tanstack/react-query';
import { useId, useLayoutEffect } from 'react';
import { unwrap } from '../../../api/client';
import type { Preview } from '../../../api/templates';
import { ReadState } from '../../../ui/known';
import { Consequences } from '../../../ui/forms/consequences';
import { useBlocking } from '../../../ui/forms/use-blocking';
import { useCluster } from '../cluster-context';

export interface ChangeQuery {
  readonly dryRun?: 'true';
  readonly accept?: string;
  readonly previewToken?: string;
}

interface PoolPreviewProps {
  /** The values that the change is made of. */
  readonly input: unknown;
  readonly send: (query: ChangeQuery) => Promise<{ data?: object }>;
  /** Gets the preview that is on the screen, which is the one to consent to. */
  readonly onShown: (preview: Preview | undefined) => void;
}

/** Shows the server's preview of a change to a pool. Its dialog cannot be confirmed without one. */
export function PoolPreview({ input, send, onShown }: PoolPreviewProps) {
  const { tenant, found } = useCluster();
  // Once the change is sent, another preview would be of a pool that has already changed or is gone.
  const isSending = useIsMutating() > 0;
  const { data, error, refetch } = useQuery({
    queryKey: [tenant, 'Preview', useId(), found.generation, input],
    queryFn: async () => (await unwrap(send({ dryRun: 'true' }))) as Preview,
    enabled: !isSending,
    gcTime: 0,
    retry: false,
  });
  useBlocking(data === undefined);
  useLayoutEffect(() => {
    onShown(data);
    return () => onShown(undefined);
  }, [data, onShown]);
  if (data === undefined) {
    return <ReadState of={{ data, error, refetch }} rows={1} />;
  }
  return <Consequences consequences={data.consequences} />;
}
