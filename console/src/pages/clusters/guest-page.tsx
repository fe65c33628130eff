import { useInfiniteQuery } from '@tanstack/react-query';
import { useParams } from 'react-router';
import { clustersQuery } from '../../api/clusters';
import { usePrincipal } from '../../shell/session-gate';
import { ListTable } from '../../ui/lists/listing';
import { Empty, Page } from '../../ui/page';
import { Moment } from '../../ui/time';
import { ClusterHealth } from '../../ui/verdict';
import { Kubeconfig } from './kubeconfig';
import { runningVersion } from './running-version';

/** A guest has no watch. */
const POLL_MS = 15_000;

/** The only page of a guest. */
export function GuestPage() {
  const { tenant = '' } = useParams();
  const { expiresAt } = usePrincipal();
  const list = useInfiniteQuery({ ...clustersQuery(tenant, {}), refetchInterval: POLL_MS });
  return (
    <Page title="Clusters">
      <p>
        You are a guest. A kubeconfig gives you only the rights that the cluster’s owners have granted you in
        Kubernetes, such as in one namespace.
        {expiresAt !== null && (
          <>
            {' '}
            Your sign-in ends at <Moment at={expiresAt} />.
          </>
        )}
      </p>
      <ListTable
        query={list}
        empty={<Empty title="No clusters">Ask an admin of the tenant for access to one.</Empty>}
        idOf={({ id }) => id}
        cells={{
          Name: ({ name }) => name,
          Health: (cluster) => <ClusterHealth {...cluster} />,
          Kubernetes: (cluster) => runningVersion(cluster, 'kubernetes'),
        }}
        actions={(found) => <Kubeconfig context={{ tenant, cluster: found.name, found }} />}
      />
    </Page>
  );
}
