import { useInfiniteQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { clusterListParams, clustersQuery, type Cluster } from '../../../api/clusters';
import { counted } from '../../../ui/format';
import { Listing } from '../../../ui/lists/listing';
import { PlainTable } from '../../../ui/lists/plain-table';
import { Section } from '../../../ui/page';
import { isIncident } from '../../../api/verdict';
import { ClusterHealth, readyWorkers } from '../../../ui/verdict';
import { runningVersion } from '../running-version';
import { mostWorkers } from '../machines/pool-size';

const SHOWN = 8;

function workersOf({ pools }: Cluster): string {
  const count = pools.reduce((sum, { size }) => sum + (size ?? 0), 0);
  if (pools.some(({ size }) => size === null)) {
    return 'All matching machines';
  }
  const most = pools.reduce((sum, pool) => sum + (mostWorkers(pool) ?? 0), 0);
  if (most > count) {
    return `${count} to ${counted(most, 'worker')}`;
  }
  return count === 0 ? 'None' : counted(count, 'worker');
}

/** The overview has the button or the details for each of these. */
function nextStepOf({ state, verdict, pause, pools, managed, allowedActions }: Cluster): string {
  if ((isIncident(verdict) && !verdict.planned) || verdict.workers?.loss) {
    return 'See what is wrong';
  }
  if (state !== 'Ready') {
    return 'Follow the progress';
  }
  if (pause !== null) {
    return 'Review the pause';
  }
  if (!allowedActions.includes('kubeconfig')) {
    return 'View details';
  }
  return managed && pools.every((pool) => mostWorkers(pool) === 0)
    ? 'Add workers to run pods'
    : 'Get a kubeconfig';
}

export function YourClusters({ tenant, total }: { tenant: string; total: number }) {
  const { data, error, refetch } = useInfiniteQuery(clustersQuery(tenant, clusterListParams({})));
  const to = ({ name }: Cluster): string => `/t/${tenant}/clusters/${name}`;
  return (
    <Section
      title="Your clusters"
      aside={total > SHOWN && <Link to={`/t/${tenant}/clusters`}>View all {total}</Link>}
    >
      <Listing query={{ data, error, refetch }} empty={null}>
        {(rows) => (
          <PlainTable
            rows={rows.slice(0, SHOWN)}
            idOf={({ id }) => id}
            cells={{
              Name: (cluster) => <Link to={to(cluster)}>{cluster.name}</Link>,
              Health: (cluster) => <ClusterHealth {...cluster} />,
              'Control plane': ({ managed, size }) => (managed ? `Managed, ${size ?? ''}` : 'Self-hosted'),
              Workers: (cluster) => readyWorkers(cluster.verdict) ?? workersOf(cluster),
              Kubernetes: (cluster) => runningVersion(cluster, 'kubernetes'),
              'Next step': (cluster) => <Link to={to(cluster)}>{nextStepOf(cluster)}</Link>,
            }}
          />
        )}
      </Listing>
    </Section>
  );
}
