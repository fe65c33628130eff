import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useRef } from 'react';
import { permissionsQuery } from '../api/permissions';
import { tenantQuery } from '../api/tenant';
import { Notice } from '../ui/notice';
import { Moment } from '../ui/time';
import classes from './support-banner.module.css';

export function SuspensionNotice({ tenant }: { tenant: string }) {
  const { data } = useQuery(tenantQuery(tenant));
  const queries = useQueryClient();
  const state = data?.state;
  const known = useRef(state);
  useEffect(() => {
    // The permissions depend on the tenant's state.
    if (known.current !== undefined && known.current !== state) {
      void queries.invalidateQueries({ queryKey: permissionsQuery(tenant).queryKey });
    }
    known.current = state;
  }, [queries, state, tenant]);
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
