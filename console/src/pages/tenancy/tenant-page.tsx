/** The operator's view of one tenant. */
import { Button } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link, useParams, useSearchParams } from 'react-router';
import { useRefusals, useMay } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { tenantQuery } from '../../api/tenant';
import { Page } from '../../ui/page';
import { FirstAdminInvitations } from '../invitations/invitations';
import { QuotaSection } from '../quota/quota-section';
import { OpenSession, StaffSessions } from '../support/staff-sessions';
import { TenantClusters } from './tenant-clusters';
import { TenantActions } from './tenant-actions';
import { TenantDetails } from './tenant-details';

export function TenantPage() {
  const { account = '' } = useParams();
  const { data: tenant } = useQuery(tenantQuery(account));
  const maySeeAccess = useMay(account, 'access', 'list');
  const maySeeLog = useMay(account, 'audit', 'list');
  return (
    <Page
      title={account}
      back={<Link to="/platform/tenants">Tenants</Link>}
      lead="Open a support session to look inside a cluster. The tenant can see every session."
      actions={
        <>
          {maySeeAccess && (
            <Button component={Link} to={`/platform/tenants/${account}/access`} variant="default">
              Access
            </Button>
          )}
          {maySeeLog && (
            <Button component={Link} to={`/platform/audit/${account}`} variant="default">
              Audit log
            </Button>
          )}
          {tenant !== undefined && tenant.state !== 'Deleted' && <TenantActions tenant={tenant} />}
        </>
      }
    >
      <TenantSections account={account} />
    </Page>
  );
}

function TenantSections({ account }: { account: string }) {
  const refused = useRefusals(account);
  const { data: tenant } = useQuery(tenantQuery(account));
  const maySeeFleet = useMay(PLATFORM, 'fleet', 'get');
  const isDeleted = tenant?.state === 'Deleted';
  // A link from a cluster leads to the form, which the other sections would push off the screen as they load.
  const isFormFirst = useSearchParams()[0].has('cluster');
  const form = !isDeleted && <OpenSession tenant={account} />;
  return (
    <>
      {isFormFirst && form}
      {tenant !== undefined && <TenantDetails tenant={tenant} />}
      {!isDeleted && maySeeFleet && (
        <TenantClusters tenant={account} isSuspended={Boolean(tenant?.suspension)} />
      )}
      {!isDeleted && refused('quota', 'get') === undefined && <QuotaSection tenant={account} />}
      {!isFormFirst && form}
      <StaffSessions tenant={account} />
      {!isDeleted && tenant?.hasAdmin === false && refused('invitation', 'list') === undefined && (
        <FirstAdminInvitations tenant={account} />
      )}
    </>
  );
}
