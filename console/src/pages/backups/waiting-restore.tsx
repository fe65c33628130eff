import { api } from '../../api/client';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Notice } from '../../ui/notice';
import type { ClusterContext } from '../clusters/cluster-context';

/** Offers to cancel a restore, for as long as the API allows that. */
export function WaitingRestore({ context: { tenant, cluster, found } }: { context: ClusterContext }) {
  if (!found.allowedActions.includes('cancel-restore')) {
    return null;
  }
  const cancel = (
    <ConfirmButton
      look="section"
      text="Cancel restore…"
      refused={undefined}
      title={`Cancel the restore of ${cluster}`}
      label="Cancel restore"
      closeLabel="Keep the restore"
      needsReason
      act={({ reason }) =>
        api.POST('/api/v1/tenants/{tenant}/clusters/{cluster}:cancel-restore', {
          params: { path: { tenant, cluster } },
          body: { reason },
        })
      }
    >
      <p>The restore ends, and wipes nothing. An automatic rebuild that it replaced continues.</p>
    </ConfirmButton>
  );
  return (
    <Notice tone="warn" action={cancel}>
      <strong>A restore is waiting to begin</strong>
      <p>You can cancel it until it begins to wipe the control plane.</p>
    </Notice>
  );
}
