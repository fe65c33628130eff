import { useQuery } from '@tanstack/react-query';
import { useParams } from 'react-router';
import { issuersQuery } from '../../api/tenant';
import { Page } from '../../ui/page';
import { Members } from './members';
import { Tokens } from './tokens';

export function AccessPage() {
  const { tenant = '' } = useParams();
  const { data: issuers } = useQuery(issuersQuery);
  return (
    <Page
      title="Access"
      lead={
        issuers?.items.every(({ realm }) => realm !== 'tenants')
          ? 'No identity provider is configured. Users and automation sign in with API tokens.'
          : 'Users sign in through your identity provider. Use API tokens for automation.'
      }
    >
      <Members tenant={tenant} />
      <Tokens tenant={tenant} />
    </Page>
  );
}
