import { useQuery } from '@tanstack/react-query';
import { useParams } from 'react-router';
import { quotaQuery } from '../../api/tenant';
import { Page, Section } from '../../ui/page';
import { QuotaTable } from './quota-table';

export function QuotaPage() {
  const { tenant = '' } = useParams();
  return (
    <Page title="Quota" lead="What you may create. For a higher limit, ask your platform operator.">
      <Section title="Limits">
        <QuotaTable query={useQuery({ ...quotaQuery(tenant), staleTime: 0 })} />
      </Section>
    </Page>
  );
}
