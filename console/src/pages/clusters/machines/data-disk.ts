import { useQuery } from '@tanstack/react-query';
import { useMay } from '../../../api/permissions';
import { classesQuery } from '../../../api/templates';
import { bytes } from '../../../ui/format';
import { useCluster } from '../cluster-context';

/** Returns a function that describes the data disk of a machine class, if it has one and the user may read it. */
export function useDataDisks(): (className: string | null | undefined) => string | undefined {
  const { tenant, found } = useCluster();
  const mayList = useMay(tenant, 'machine-class', 'list');
  const { data } = useQuery({ ...classesQuery(tenant), enabled: mayList && found.pools.length > 0 });
  return (className) => {
    const size = data?.items.find(({ name }) => name === className)?.dataDiskBytes;
    return size === undefined ? undefined : `${bytes(size)} data disk`;
  };
}
