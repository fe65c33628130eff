import { Button } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link, useParams } from 'react-router';
import {
  CLUSTER_FILTERS,
  clustersQuery,
  clusterSummaryQuery,
  clusterListParams,
  type Cluster,
} from '../../api/clusters';
import { DataTable, type Column } from '../../ui/lists/data-table';
import { SavedViews } from '../../ui/lists/saved-views';
import { TwoLines } from '../../ui/lists/two-lines';
import { Empty, Page } from '../../ui/page';
import { Tag } from '../../ui/state';
import { Age } from '../../ui/time';
import { useUrlState } from '../../ui/use-url-state';
import { ClusterFilter } from './cluster-filter';
import { ExpiresIn } from './lifetime';
import { NewCluster } from './new-cluster';
import { runningVersion } from './running-version';
import { isIncident } from '../../api/verdict';
import { readyWorkers, ClusterHealth } from '../../ui/verdict';

const columns: readonly Column<Cluster>[] = [
  {
    title: 'Name',
    width: '16%',
    order: 'name',
    cell: ({ name }) => <Link to={name}>{name}</Link>,
  },
  { title: 'Health', width: '184px', cell: (cluster) => <ClusterHealth {...cluster} /> },
  { title: 'Message', room: 'some', cell: (cluster) => <Message cluster={cluster} /> },
  {
    title: 'Control plane',
    width: '120px',
    room: 'most',
    cell: ({ managed, size }) =>
      managed ? <Tag>managed {size}</Tag> : <span className="q-dim">self-hosted</span>,
  },
  { title: 'Workers', width: '108px', room: 'much', cell: ({ verdict }) => readyWorkers(verdict) },
  { title: 'Talos', width: '156px', room: 'most', cell: (cluster) => runningVersion(cluster, 'talos') },
  {
    title: 'Kubernetes',
    width: '156px',
    room: 'much',
    cell: (cluster) => runningVersion(cluster, 'kubernetes'),
  },
  { title: 'Age', width: '76px', order: '-createdAt', cell: ({ createdAt }) => <Age at={createdAt} /> },
];

function Message({ cluster }: { cluster: Cluster }) {
  const { expiresAt, expiryBlocker, deleteRequestedAt } = cluster;
  return (
    <TwoLines text={messageOf(cluster)}>
      {expiresAt !== null && deleteRequestedAt === null && (
        <>
          <Tag tone="warn">
            {expiryBlocker === null ? <ExpiresIn at={expiresAt} /> : 'Cannot expire'}
          </Tag>{' '}
        </>
      )}
    </TwoLines>
  );
}

/** Explains why a cluster is unhealthy, paused, held up or changing. */
function messageOf({ name, state, verdict, conditions, pause, attention }: Cluster): string {
  if (isIncident(verdict)) {
    return verdict.message;
  }
  if (pause !== null) {
    return `Paused by ${pause.by}: ${pause.reason}`;
  }
  if (attention !== null) {
    return attention.on === name ? attention.message : `${attention.on}: ${attention.message}`;
  }
  if (verdict.workers?.loss) {
    return verdict.workers.loss.message;
  }
  if (['Upgrading', 'Updating', 'Scaling'].includes(state)) {
    return state;
  }
  return state === 'Ready' ? '' : (conditions.find(({ type }) => type === 'Ready')?.message ?? '');
}

export function ClustersPage() {
  const { tenant = '' } = useParams();
  const [url, setUrl] = useUrlState([...CLUSTER_FILTERS, 'order'] as const);
  const request = clusterListParams(url);
  const list = useInfiniteQuery(clustersQuery(tenant, request));
  const { data: summary } = useQuery(clusterSummaryQuery(tenant));

  const isFiltered = CLUSTER_FILTERS.some((name) => url[name] !== undefined);

  return (
    <Page
      title="Clusters"
      actions={
        <>
          <SavedViews />
          <NewCluster tenant={tenant} />
        </>
      }
    >
      {summary?.total === 0 ? (
        <Empty title="No clusters yet" command="quorate cluster create NAME --recommended --wait">
          Create a cluster from a template to get started.
        </Empty>
      ) : (
        <>
          <ClusterFilter summary={summary} chosen={url} choose={setUrl} />
          <DataTable
            caption="Clusters"
            columns={columns}
            query={list}
            empty={
              isFiltered && (
                <Empty
                  title="No clusters match the filters"
                  action={
                    <Button
                      variant="default"
                      onClick={() =>
                        setUrl(Object.fromEntries(CLUSTER_FILTERS.map((name) => [name, undefined])))
                      }
                    >
                      Show all
                    </Button>
                  }
                />
              )
            }
            idOf={({ id }) => id}
            total={isFiltered ? undefined : summary?.total}
            order={{ by: request.order ?? 'name', set: (order) => setUrl({ order }) }}
          />
        </>
      )}
    </Page>
  );
}
