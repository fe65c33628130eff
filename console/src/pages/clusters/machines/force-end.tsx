import { api, unwrap } from '../../../api/client';
import type { ClusterRef } from '../../../api/cluster';
import { Command } from '../../../ui/copy';
import { ConfirmButton } from '../../../ui/forms/confirm-dialog';
import { DRY_RUN, DryRun } from '../../../ui/forms/dry-run';

const FORCE_END = '/api/v1/tenants/{tenant}/clusters/{cluster}/machines/{machine}:force-end';

interface ForceEndProps extends ClusterRef {
  readonly machine: string;
  readonly refused: string | undefined;
  readonly destroy?: true;
}

export function ForceEnd({ tenant, cluster, machine, refused, destroy }: ForceEndProps) {
  const path = { tenant, cluster, machine };
  return (
    <ConfirmButton
      look="section"
      refused={refused}
      title={destroy ? `Destroy the VM of ${machine}` : `Force removal of ${machine}`}
      label={destroy ? 'Destroy VM' : 'Force removal'}
      isDanger
      needsReason
      name={machine}
      act={({ reason }) =>
        api.POST(FORCE_END, { params: { path }, body: { reason, ...(destroy && { destroy }) } })
      }
    >
      <DryRun
        run={() =>
          unwrap(
            api.POST(FORCE_END, {
              params: { path, query: DRY_RUN.query },
              body: { ...DRY_RUN.body, ...(destroy && { destroy }) },
            }),
          )
        }
      />
      <Command>{`quorate cluster machine force-delete ${cluster} ${machine} --tenant ${tenant} --reason WHY${destroy ? ' --destroy' : ''}`}</Command>
    </ConfirmButton>
  );
}
