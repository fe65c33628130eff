/** Selects the backup to restore into a new cluster. */
import { NativeSelect } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { backupsQuery, type Backup, type Origin } from '../../api/backups';
import { rowsOf } from '../../api/paging';
import { ReadState } from '../../ui/known';
import { useMoment } from '../../ui/time';
import { readField, writeField, type Place } from './template-text';

const of = (kind: Place['kind'], ...path: string[]): Place => ({ kind, path });
export const BACKUP = of('ControlPlane', 'bootstrapSpec', 'snapshot');

/** Sets the backup and its versions in the template, because older versions may not read its etcd data. */
export const beginFrom = (text: string, { id, clusterId, talosVersion, kubernetesVersion }: Origin): string =>
  (
    [
      [BACKUP, id],
      [of('ControlPlane', 'bootstrapSpec', 'clusterUUID'), clusterId],
      [of('Cluster', 'talos', 'version'), `v${talosVersion}`],
      [of('Cluster', 'kubernetes', 'version'), `v${kubernetesVersion}`],
    ] as const
  ).reduce((written, [place, value]) => writeField(written, place, value), text);

export function BackupField({
  tenant,
  text,
  setText,
  error,
}: {
  tenant: string;
  text: string;
  setText: (text: string) => void;
  error: string | undefined;
}) {
  const list = useInfiniteQuery(backupsQuery(tenant));
  const backups = list.data && rowsOf(list.data).filter(({ broken }) => broken === null);
  if (backups === undefined) {
    return <ReadState of={list} rows={1} />;
  }
  const chosen = backups.find(({ id }) => id === readField(text, BACKUP));
  if (backups.length === 0) {
    return (
      <p>
        No backups to restore yet. Control planes are backed up by default. You can also select “Back up now”
        on the Backups tab of <Link to={`/t/${tenant}/clusters`}>a cluster</Link>.
      </p>
    );
  }
  return (
    <NativeSelect
      label="Backup to restore"
      value={chosen?.id ?? ''}
      onChange={({ currentTarget: { value } }) => {
        const backup = backups.find(({ id }) => id === value);
        setText(backup === undefined ? text : beginFrom(text, backup));
      }}
      error={error}
    >
      {chosen === undefined && <option value="">Select a backup</option>}
      {backups.map((backup) => (
        <Choice key={backup.id} backup={backup} />
      ))}
    </NativeSelect>
  );
}

function Choice({ backup: { id, cluster, clusterDeleted, takenAt } }: { backup: Backup }) {
  return (
    <option value={id}>
      {clusterDeleted ? `${cluster} (deleted)` : cluster}, {useMoment(takenAt)}
    </option>
  );
}
