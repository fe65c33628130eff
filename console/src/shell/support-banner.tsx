/** Shows active support sessions to both the operator and the tenant. */
import { useQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { useMay } from '../api/permissions';
import { supportSessionsQuery } from '../api/tenant';
import { isOpen } from '../pages/support/is-open';
import { Notice } from '../ui/notice';
import { useEachMinute } from '../ui/time';
import { InsideSupport } from './inside-support';
import { usePrincipal } from './session-gate';
import classes from './support-banner.module.css';

export function SupportBanner({ tenant }: { tenant: string }) {
  const { support } = usePrincipal();
  const mayList = useMay(tenant, 'support-session', 'list');
  const { data } = useQuery({ ...supportSessionsQuery(tenant), enabled: support === null && mayList });
  useEachMinute();
  if (support !== null) {
    return <InsideSupport tenant={tenant} grant={support} />;
  }
  return (
    <div role="status" className={classes.guests}>
      {data?.items.filter(isOpen).map(({ id, staff, reason }) => (
        <Notice key={id} tone="busy" action={<Link to={`/t/${tenant}/support`}>Manage session</Link>}>
          <span>
            <strong>Active support session:</strong> {staff}, {reason}
          </span>
        </Notice>
      ))}
    </div>
  );
}
