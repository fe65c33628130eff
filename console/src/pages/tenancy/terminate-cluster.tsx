import { Checkbox } from '@mantine/core';
import { api } from '../../api/client';
import type { ClusterRef } from '../../api/cluster';
import { useRefusals } from '../../api/permissions';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';

/** Deletes a cluster of a suspended tenant, whose members cannot. */
export function TerminateCluster({ tenant, cluster }: ClusterRef) {
  return (
    <ConfirmButton
      look="row"
      text="Delete…"
      refused={useRefusals(tenant)('cluster', 'terminate')}
      title={`Delete ${tenant}/${cluster}`}
      label="Delete cluster"
      isDanger
      needsReason
      name={cluster}
      initial={{ force: false, allowUnprotected: false }}
      act={({ values, reason }) =>
        api.POST('/api/v1/tenants/{tenant}/clusters/{cluster}:terminate', {
          params: { path: { tenant, cluster } },
          body: { ...values, reason },
        })
      }
    >
      {({ field }) => (
        <>
          <p>This permanently deletes the cluster, with all its machines and workloads.</p>
          <Checkbox label="Delete it even if it is protected or paused" {...field('force')} />
          <Checkbox
            label="Delete without a backup"
            description="If it has no backup and none can be taken, it cannot be restored."
            {...field('allowUnprotected')}
          />
        </>
      )}
    </ConfirmButton>
  );
}
