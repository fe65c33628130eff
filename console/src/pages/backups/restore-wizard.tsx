/** Restores a backup to a new cluster, or in place after confirmation. */
import { Radio } from '@mantine/core';
import { useState } from 'react';
import { useNavigate } from 'react-router';
import { newClusterFrom, type Backup } from '../../api/backups';
import { api } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { Notice } from '../../ui/notice';
import { Moment } from '../../ui/time';
import { useCluster } from '../clusters/cluster-context';
import { minorOf } from '../releases/support-ends';
import { PROTECTED, RESTORE, RestorePreview, type RestoreTerms } from './restore-preview';
import classes from './restore-wizard.module.css';

export function RestoreButton({ backup }: { backup: Backup }) {
  const { tenant, cluster, found } = useCluster();
  const refused = useRefusals(tenant);
  const cannotCreate = refused('cluster', 'create');
  const [target, setTarget] = useState(cannotCreate === undefined ? 'new' : 'in-place');
  const navigate = useNavigate();
  const restore = async ({ reason, values }: { reason: string; values: RestoreTerms }): Promise<void> => {
    await api.POST(RESTORE, {
      params: { path: { tenant, cluster } },
      body: { backup: backup.id, reason, ...values },
    });
    await navigate(`/t/${tenant}/clusters/${cluster}`);
  };
  const question =
    target === 'new'
      ? { label: 'Review template', act: async () => navigate(newClusterFrom(tenant, backup)) }
      : { label: 'Wipe and restore', isDanger: true, needsReason: true, name: cluster, act: restore };
  return (
    <ConfirmButton
      look="row"
      text="Restore…"
      refused={backup.broken ?? refused('backup', 'restore')}
      title="Restore"
      initial={PROTECTED}
      {...question}
    >
      {({ field, values }) => (
        <>
          <p>
            Restore the backup taken at <Moment at={backup.takenAt} />, with Kubernetes{' '}
            {backup.kubernetesVersion} and Talos {backup.talosVersion}.
          </p>
          {target !== 'new' && minorOf(backup.kubernetesVersion) !== minorOf(found.kubernetesVersion) && (
            <Notice tone="warn">
              The backup is from Kubernetes {minorOf(backup.kubernetesVersion)}, and the cluster stays on{' '}
              {found.kubernetesVersion}.
            </Notice>
          )}
          <Radio.Group label="Restore target" value={target} onChange={setTarget}>
            <div className={classes.targets}>
              <Radio
                value="new"
                label="A new cluster"
                disabled={cannotCreate !== undefined}
                description={
                  cannotCreate ??
                  `${cluster} is not changed. You review the template before the new cluster is created.`
                }
              />
              <Radio
                value="in-place"
                label={`This cluster (${cluster})`}
                description="Wipes the control plane. Changes made since the backup are lost."
              />
            </div>
          </Radio.Group>
          {target !== 'new' && (
            <RestorePreview
              tenant={tenant}
              cluster={cluster}
              backup={backup.id}
              {...values}
              waiver={field('allowUnprotected')}
            />
          )}
        </>
      )}
    </ConfirmButton>
  );
}
