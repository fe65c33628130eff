import { useQuery } from '@tanstack/react-query';
import { operationsQuery } from '../../../api/cluster';
import { Notice } from '../../../ui/notice';
import { useCluster } from '../cluster-context';

/** A safety check can refuse a replacement after its request was accepted, and its dialog has closed by then. */
export function RefusedReplacement() {
  const { tenant, cluster } = useCluster();
  const last = useQuery(operationsQuery(tenant, { cluster })).data?.items[0];
  // An operator's refused request is not the tenant's error.
  if (last?.error?.code !== 'REPLACEMENT_REFUSED' || last.requestedBy.startsWith('platform:')) {
    return null;
  }
  return <Notice tone="bad">{last.error.message}</Notice>;
}
