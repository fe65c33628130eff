import { useInfiniteQuery } from '@tanstack/react-query';
import { Link, useParams } from 'react-router';
import { backupsQuery, newClusterFrom } from '../../api/backups';
import { useRefusals } from '../../api/permissions';
import { ActionLink } from '../../ui/forms/action-button';
import { Listing } from '../../ui/lists/listing';
import { Empty, Page, Section } from '../../ui/page';
import { ExportButton } from '../exports/export-button';
import { BackupSummary } from './backup-summary';
import { BackupTable } from './backup-table';
import { OwnBucket } from './bucket';
import { DownloadBackup } from './download-backup';

export function AllBackupsPage() {
  const { tenant = '' } = useParams();
  const list = useInfiniteQuery(backupsQuery(tenant));
  const refused = useRefusals(tenant)('cluster', 'create');

  return (
    <Page
      title="Backups"
      lead="Backups of all clusters, including deleted ones. You can restore any of them to a new cluster."
    >
      <BackupSummary tenant={tenant} />
      <Section title="etcd backups">
        <Listing
          query={list}
          more="Load older"
          empty={<Empty title="No backups yet">Managed control planes are backed up automatically.</Empty>}
        >
          {(backups) => (
            <BackupTable
              backups={backups}
              first={{
                title: 'Cluster',
                cell: ({ cluster, clusterDeleted }) =>
                  clusterDeleted ? (
                    `${cluster} (deleted)`
                  ) : (
                    <Link to={`/t/${tenant}/clusters/${cluster}/backups`}>{cluster}</Link>
                  ),
              }}
              action={(backup) =>
                backup.broken === null && (
                  <>
                    <DownloadBackup tenant={tenant} backup={backup} />
                    <ExportButton tenant={tenant} cluster={backup.cluster} backup={backup.id} />
                    <ActionLink look="row" refused={refused} to={newClusterFrom(tenant, backup)}>
                      Restore to new cluster
                    </ActionLink>
                  </>
                )
              }
            />
          )}
        </Listing>
      </Section>
      <OwnBucket tenant={tenant} />
    </Page>
  );
}
