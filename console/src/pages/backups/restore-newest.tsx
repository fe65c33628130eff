import { api } from '../../api/client';
import type { ClusterRef } from '../../api/cluster';
import type { ButtonChoices } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { PROTECTED, RESTORE, RestorePreview } from './restore-preview';

/** Restores a cluster's newest verified backup in place, after showing what is lost. */
export function RestoreNewest({
  tenant,
  cluster,
  backup,
  isOperator = false,
  ...button
}: ClusterRef & ButtonChoices & { backup: string; isOperator?: boolean }) {
  const path = { tenant, cluster };
  return (
    <ConfirmButton
      // A newer backup needs its own preview.
      key={backup}
      {...button}
      text="Restore newest backup…"
      title={`Restore ${cluster}`}
      label="Wipe and restore"
      isDanger
      needsReason
      name={cluster}
      initial={PROTECTED}
      act={({ reason, values }) =>
        api.POST(RESTORE, { params: { path }, body: { backup, reason, ...values } })
      }
    >
      {({ field, values }) => (
        <>
          <RestorePreview {...path} {...values} backup={backup} waiver={field('allowUnprotected')} />
          {isOperator && <p className="q-dim">The tenant is notified, and sees your reason.</p>}
        </>
      )}
    </ConfirmButton>
  );
}
