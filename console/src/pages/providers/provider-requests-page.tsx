import { Link, useParams } from 'react-router';
import { Page } from '../../ui/page';
import { RequestSets } from './request-sets';

export function ProviderRequestsPage() {
  const { provider = '' } = useParams();
  return (
    <Page
      title="Machine requests"
      back={
        <>
          <Link to="/platform/providers">Providers</Link> /{' '}
          <Link to={`/platform/providers/${provider}`}>{provider}</Link>
        </>
      }
      lead="The machine requests that this provider’s agents fill, newest first"
    >
      <RequestSets provider={provider} />
    </Page>
  );
}
