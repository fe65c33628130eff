/** What an operator sees of a tenant without a support session: its clusters' names and health, and its usage. */
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { type FleetCluster, fleetClustersQuery } from '../../api/fleet';
import { usageQuery } from '../../api/monitoring';
import { rowsOf, useAllRows } from '../../api/paging';
import { useMay } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { useRefreshOn } from '../../live/refresh';
import { planePath } from '../../ui/cluster-link';
import { Facts } from '../../ui/facts';
import { type ListQuery, ListTable } from '../../ui/lists/listing';
import { Section, Empty } from '../../ui/page';
import { Age } from '../../ui/time';
import { ClusterHealth } from '../../ui/verdict';
import { monthsAgo } from '../usage/months';
import { TerminateCluster } from './terminate-cluster';

export function useTenantClusters(tenant: string): ListQuery<FleetCluster> {
  const enabled = useMay(PLATFORM, 'fleet', 'get');
  const query = useInfiniteQuery({ ...fleetClustersQuery({ search: `${tenant}/`, order: 'name' }), enabled });
  // The search also finds tenants whose names end with this one.
  const items = useAllRows(query).filter((cluster) => cluster.tenant === tenant);
  return { data: query.data && { items }, error: query.error, refetch: query.refetch };
}

export function TenantClusters({ tenant, isSuspended }: { tenant: string; isSuspended: boolean }) {
  const clusters = useTenantClusters(tenant);
  // The quota's use and the usage follow the clusters and their machines.
  useRefreshOn(
    clusters.data &&
      JSON.stringify(
        rowsOf(clusters.data).map(({ id, state, size, placements }) => [id, state, size, placements]),
      ),
    [tenant],
  );
  const month = monthsAgo(0);
  const { data: usage } = useQuery(usageQuery(tenant, { from: month.value, to: month.to }));
  const hoursOf = (rows: readonly { hours: number }[]): string =>
    rows.reduce((sum, { hours }) => sum + hours, 0).toFixed(2);
  return (
    <>
      <Section title="Clusters">
        <ListTable
          query={clusters}
          empty={<Empty title="No clusters yet" />}
          idOf={({ id }) => id}
          cells={{
            Cluster: ({ name }) => <Link to={planePath({ tenant, cluster: name })}>{name}</Link>,
            Health: (cluster) => <ClusterHealth {...cluster} />,
            'Control plane': ({ managed }) => (managed ? 'Managed' : 'Self-hosted'),
            Talos: ({ talosVersion }) => talosVersion,
            Kubernetes: ({ kubernetesVersion }) => kubernetesVersion,
            Age: ({ createdAt }) => <Age at={createdAt} />,
          }}
          actions={
            isSuspended ? ({ name }) => <TerminateCluster tenant={tenant} cluster={name} /> : undefined
          }
        />
      </Section>
      {usage !== undefined && (
        <Section title={`Usage in ${month.label}`} aside={<Link to="/platform/usage">All usage</Link>}>
          <Facts
            facts={{ 'Control-plane hours': hoursOf(usage.totals), 'Worker hours': hoursOf(usage.workers) }}
          />
        </Section>
      )}
    </>
  );
}
