import { RequestSets } from '../../providers/request-sets';
import { useCluster } from '../cluster-context';

export function PlaneRequestsPage() {
  const { tenant, cluster } = useCluster();
  return <RequestSets tenant={tenant} cluster={cluster} />;
}
