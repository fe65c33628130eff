import { Link } from 'react-router';
import { useOptimisticRefusals } from '../../api/permissions';
import { useCluster } from '../clusters/cluster-context';
import { RestoreNewest } from './restore-newest';

/** Offers the newest verified backup to a tenant whose etcd has lost its quorum. */
export function WayOut() {
  const { tenant, cluster, found } = useCluster();
  const refused = useOptimisticRefusals(tenant)('backup', 'restore');
  const { newestId } = found.backup;
  return newestId === null ? (
    <Link to={`/t/${tenant}/clusters/${cluster}/backups`}>Look for another backup</Link>
  ) : (
    <RestoreNewest {...{ tenant, cluster, refused }} backup={newestId} look="danger" />
  );
}
