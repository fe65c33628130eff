import { useInfiniteQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { fleetOperationsQuery, type FleetOperation, type OperationKind } from '../../api/fleet';
import { ClusterLink } from '../../ui/cluster-link';
import { nameOfKind } from '../../ui/format';
import { DataTable, type Column } from '../../ui/lists/data-table';
import { TwoLines } from '../../ui/lists/two-lines';
import { Empty, Page } from '../../ui/page';
import { State } from '../../ui/state';
import { Age, formatDuration } from '../../ui/time';
import { useUrlState } from '../../ui/use-url-state';

const columns: readonly Column<FleetOperation>[] = [
  { title: 'Duration', width: '84px', cell: ({ seconds }) => formatDuration(seconds * 1000) },
  { title: 'Operation', width: '190px', cell: ({ kind }) => nameOfKind(kind) },
  {
    title: 'Cluster',
    width: '24%',
    cell: ({ tenant, cluster }) =>
      cluster === null ? tenant : <ClusterLink tenant={tenant} cluster={cluster} />,
  },
  { title: 'State', width: '132px', cell: ({ state }) => <State state={state} /> },
  { title: 'Last message', room: 'some', cell: ({ message }) => <TwoLines text={message} /> },
  { title: 'Ended', width: '110px', cell: ({ finishedAt }) => <Age at={finishedAt} ago /> },
];

/** Lists the operations that a duration on the fleet page links to. */
export function FleetOperationsPage() {
  const [{ kind }] = useUrlState(['kind']);
  const found = useInfiniteQuery(fleetOperationsQuery(kind as OperationKind));

  return (
    <Page
      title={kind === undefined ? 'Operations' : nameOfKind(kind)}
      lead="Finished in the last 24 hours, slowest first"
      back={<Link to="/platform">Fleet</Link>}
    >
      <DataTable
        caption="Operations of all tenants"
        isWide
        columns={columns}
        query={found}
        empty={<Empty title="No operations finished in the last 24 hours" />}
        idOf={({ id }) => id}
      />
    </Page>
  );
}
