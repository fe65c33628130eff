/** Who has access to a tenant. In the platform tenant, these are the operators. */
import { Link, useParams } from 'react-router';
import { PLATFORM } from '../../api/platform';
import { Page } from '../../ui/page';
import { AddGroup } from '../identity/add-group';
import { useIssuers } from '../identity/use-issuers';
import { Invite } from '../invitations/invitations';
import { NewToken } from '../tenancy/new-token';
import { AccessList } from './access-list';

export function AccessPage() {
  const { tenant = PLATFORM } = useParams();
  return (
    <Page
      title={tenant === PLATFORM ? 'Staff' : 'Access'}
      lead={
        useIssuers(tenant).data?.length === 0
          ? 'No identity provider is configured. Users and automation sign in with API tokens.'
          : 'Users sign in through your identity provider. Use API tokens for automation.'
      }
      actions={
        <>
          <AddGroup tenant={tenant} />
          <NewToken tenant={tenant} />
          <Invite tenant={tenant} />
        </>
      }
    >
      <AccessList tenant={tenant} isVisitor={false} />
    </Page>
  );
}

/** The operator's view of one tenant's access, or of all tenants'. */
export function TenantAccessPage() {
  const { account } = useParams();
  return (
    <Page
      title={account === undefined ? 'Tenant access' : `Access to ${account}`}
      back={
        account === undefined ? (
          <Link to="/platform/tenants">Tenants</Link>
        ) : (
          <Link to={`/platform/tenants/${account}`}>{account}</Link>
        )
      }
      lead="A tenant's audit log shows each time that you view or end its access."
    >
      <AccessList key={account} tenant={account} isVisitor />
    </Page>
  );
}
