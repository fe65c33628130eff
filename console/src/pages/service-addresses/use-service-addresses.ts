import { useQuery } from '@tanstack/react-query';
import type { Schemas } from '../../api/client';
import { serviceAddressesQuery } from '../../api/cluster';
import { useMay } from '../../api/permissions';
import { useCluster } from '../clusters/cluster-context';

/** Undefined until they are loaded, and for a cluster that cannot have any. */
export function useServiceAddresses(): Schemas['ServiceAddresses'] | undefined {
  const context = useCluster();
  const mayRead = useMay(context.tenant, 'template', 'status');
  return useQuery({ ...serviceAddressesQuery(context), enabled: mayRead && context.found.managed }).data;
}
