import type { Schemas } from '../../api/client';
import type { Cluster } from '../../api/clusters';
import { Age } from '../../ui/time';

const every = (seconds: number): string =>
  seconds % 3600 === 0 ? `${seconds / 3600} h` : `${Math.round(seconds / 60)} min`;

/** The age of a cluster's newest backup, and its schedule. */
export function LastBackup({ backup }: { backup: Cluster['backup'] }) {
  const { newestAt, intervalSeconds, wantedIntervalSeconds, transfer } = backup;
  return (
    <>
      {newestAt === null ? 'None' : <Age at={newestAt} ago />}{' '}
      <span className="q-dim">
        ({intervalSeconds === 0 ? 'not scheduled' : `every ${every(intervalSeconds)}`}
        {intervalSeconds > wantedIntervalSeconds && `; etcd is too large for ${every(wantedIntervalSeconds)}`}
        {transfer !== null && `; ${transfer.message}`})
      </span>
    </>
  );
}

/** The condition is False until the first backup exists, but that is a fault only once the backup is late. */
export const isFirstBackupDue = ({ type, status, reason }: Schemas['Condition']): boolean =>
  type === 'BackedUp' && status === 'False' && reason === 'Due';
