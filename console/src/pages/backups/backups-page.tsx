import { Group } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { backupsQuery } from '../../api/backups';
import { unwrap, api } from '../../api/client';
import { useAction } from '../../api/mutation';
import { rowsSoFar } from '../../api/paging';
import { useRefusals } from '../../api/permissions';
import { ActionButton } from '../../ui/forms/action-button';
import { Listing } from '../../ui/lists/listing';
import { Notice } from '../../ui/notice';
import { Empty, Section } from '../../ui/page';
import { useCluster } from '../clusters/cluster-context';
import { ExportButton } from '../exports/export-button';
import { BackupSummary } from './backup-summary';
import { BackupTable } from './backup-table';
import { DownloadBackup } from './download-backup';
import { LastBackup, isFirstBackupDue } from './last-backup';
import { RestoreButton } from './restore-wizard';

export function BackupsPage() {
  const refused = useRefusals(useCluster().tenant)('backup', 'list');
  return refused === undefined ? (
    <Backups />
  ) : (
    <Empty title="You do not have permission to view backups">{refused}</Empty>
  );
}

function Backups() {
  const { tenant, cluster, found } = useCluster();

  const refused = useRefusals(tenant);
  const params = { path: { tenant, cluster } };
  const list = useInfiniteQuery(backupsQuery(tenant, cluster));
  const take = useAction(() =>
    unwrap(api.POST('/api/v1/tenants/{tenant}/clusters/{cluster}:back-up', { params })),
  );
  const backups = rowsSoFar(list.data);
  const troubles = found.conditions.filter(
    (one) =>
      one.status === 'False' && ['BackedUp', 'BackupsRestore'].includes(one.type) && !isFirstBackupDue(one),
  );
  const asked = take.data?.askedAt;
  const { lastFailure } = found.backup;
  // The condition BackedUp names the last failure itself.
  const isFailureShown = troubles.some(({ type }) => type === 'BackedUp');
  // Stop the spinner if backups are failing.
  const isComing =
    asked !== undefined &&
    (backups[0]?.takenAt ?? '') < asked &&
    troubles.length === 0 &&
    lastFailure === null;
  return (
    <>
      {troubles.map(({ type, message }) => (
        <Notice key={type} tone="bad">
          {message}
        </Notice>
      ))}
      {lastFailure !== null && !isFailureShown && (
        <Notice tone="warn">The last backup attempt failed: {lastFailure.message}.</Notice>
      )}
      <p>
        Last backup: <LastBackup backup={found.backup} />
      </p>

      <BackupSummary tenant={tenant} cluster={cluster} />
      <Section
        title="etcd backups"
        aside={
          <Group gap="xs">
            <ExportButton tenant={tenant} cluster={cluster} />
            <ActionButton
              look="section"
              refused={refused('backup', 'create')}
              loading={take.isPending || isComing}
              onClick={() => take.mutate()}
            >
              Back up now
            </ActionButton>
          </Group>
        }
      >
        <Listing
          query={list}
          more="Load older"
          empty={
            <Empty title="No backups yet" command={`quorate backup create ${cluster} --wait`}>
              The Settings tab shows how often the cluster is backed up.
            </Empty>
          }
        >
          {(rows) => (
            <BackupTable
              backups={rows}
              action={(backup) => (
                <>
                  <DownloadBackup tenant={tenant} backup={backup} />
                  {backup.broken === null && (
                    <ExportButton tenant={tenant} cluster={cluster} backup={backup.id} />
                  )}
                  <RestoreButton backup={backup} />
                </>
              )}
            />
          )}
        </Listing>
      </Section>
    </>
  );
}
