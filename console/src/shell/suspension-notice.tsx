import { useQuery } from '@tanstack/react-query';
import { permissionsQuery } from '../api/permissions';
import { tenantQuery } from '../api/tenant';
import { useRefreshOn } from '../live/refresh';
import { Notice } from '../ui/notice';
import { Moment } from '../ui/time';
import classes from './support-banner.module.css';

export function SuspensionNotice({ tenant }: { tenant: string }) {
  const { data } = useQuery(tenantQuery(tenant));
  // The permissions depend on the tenant's state, and a guest has no watch.
  useRefreshOn(data?.state, permissionsQuery(tenant).queryKey);
  return (
    <div role="status" className={classes.guests}>
      {data?.suspension && (
        <Notice tone="warn">
          <span>
            <strong>This tenant is suspended</strong> since <Moment at={data.suspension.at} />:{' '}
            {data.suspension.reason}. Clusters keep running, but you cannot change them or get new
            credentials.
          </span>
        </Notice>
      )}
    </div>
  );
}
