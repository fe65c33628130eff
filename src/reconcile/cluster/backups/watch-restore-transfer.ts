/** Runs the part of a restore's step that moves its backup, for as long as that makes progress. */
import { once } from 'node:events';
import { DomainError } from '../../../domain/shared/errors';
import { Transfer } from '../../backup/transfer';
import { FencedOut, type Lease } from '../../runtime/lease';
import type { ClusterRow } from '../cluster-rows';
import type { StepTools } from '../step-tools';

/** Whether the step must end, because its restore or its lease is gone. */
export const isObsolete = (error: unknown): boolean =>
  error instanceof FencedOut || (error instanceof DomainError && error.kind === 'stale');

export async function watchRestoreTransfer<T>(
  { store, now }: Pick<StepTools, 'store' | 'now'>,
  lease: Lease,
  cluster: ClusterRow,
  work: (transfer: Transfer) => Promise<T>,
): Promise<T> {
  const transfer = new Transfer();
  let reported: Promise<void> | undefined;
  const stopWatching = transfer.watch((progress) => {
    reported = store
      .recordRestoreTransfer(lease, cluster, { ...progress, at: now() })
      .catch((error: unknown) => (isObsolete(error) ? transfer.abort(error) : undefined));
  });
  // A read that hangs never sees the signal.
  const aborted = once(transfer.signal, 'abort').then((): never => {
    throw transfer.signal.reason;
  });
  try {
    return await Promise.race([work(transfer), aborted]);
  } finally {
    stopWatching();
    // A report that is not removed expires.
    await reported?.then(() => store.recordRestoreTransfer(lease, cluster, null)).catch(() => undefined);
  }
}
