import { Checkbox, type CheckboxProps } from '@mantine/core';
import type { ReactNode } from 'react';
import { api, unwrap } from '../../api/client';
import type { ClusterRef } from '../../api/cluster';
import { DRY_RUN, DryRun } from '../../ui/forms/dry-run';

export const RESTORE = '/api/v1/tenants/{tenant}/clusters/{cluster}:restore';

export interface RestoreTerms {
  readonly allowUnprotected: boolean;
}

export const PROTECTED: RestoreTerms = { allowUnprotected: false };

interface Props extends ClusterRef, RestoreTerms {
  readonly backup: string;
  readonly waiver: CheckboxProps;
}

/** What a restore in place destroys, and the waiver of its safety backup. */
export function RestorePreview({ tenant, cluster, backup, allowUnprotected, waiver }: Props): ReactNode {
  const params = { path: { tenant, cluster }, query: DRY_RUN.query };
  const body = { ...DRY_RUN.body, backup, allowUnprotected };
  return (
    <>
      <DryRun key={String(allowUnprotected)} run={() => unwrap(api.POST(RESTORE, { params, body }))} />
      <Checkbox
        label="Restore even if etcd cannot be backed up first"
        description="Without that backup, the restore cannot be undone."
        {...waiver}
      />
    </>
  );
}
