import { Button } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { kernelLogQuery, kernelLogsQuery, type LoggedMachine } from '../../api/fleet';
import { ReadState } from '../../ui/known';
import { ClusterLink } from '../../ui/cluster-link';
import { DataTable, type Column } from '../../ui/lists/data-table';
import { Empty, Page } from '../../ui/page';
import { Age } from '../../ui/time';
import { useUrlState } from '../../ui/use-url-state';
import classes from './logs.module.css';

const PATH = '/platform/kernel-logs';

const columns: readonly Column<LoggedMachine>[] = [
  {
    title: 'Machine',
    cell: ({ name }) => <Link to={`${PATH}?${new URLSearchParams({ machine: name })}`}>{name}</Link>,
  },
  {
    title: 'Cluster',
    width: '34%',
    room: 'some',
    cell: ({ tenant, cluster }) =>
      tenant === null || cluster === null ? (
        'Standby or deleted'
      ) : (
        <ClusterLink tenant={tenant} cluster={cluster} />
      ),
  },
  {
    title: 'Removed',
    width: '110px',
    cell: ({ removedAt }) => (removedAt === null ? 'No' : <Age at={removedAt} ago />),
  },
];

export function KernelLogsPage() {
  const [{ tenant, cluster, machine }] = useUrlState(['tenant', 'cluster', 'machine']);
  return machine === undefined ? (
    <Machines tenant={tenant} cluster={cluster} />
  ) : (
    <KernelLog machine={machine} />
  );
}

function Machines(filter: Parameters<typeof kernelLogsQuery>[0]) {
  const found = useInfiniteQuery(kernelLogsQuery(filter));
  return (
    <Page
      title={filter.cluster === undefined ? 'Kernel logs' : `Kernel logs of ${filter.cluster}`}
      lead="The platform's machines, including those removed in the last 7 days"
      back={<Link to="/platform">Fleet</Link>}
    >
      <DataTable
        caption="Machines with a kernel log"
        columns={columns}
        query={found}
        empty={<Empty title="No kernel logs">Only machines that connect by SideroLink send one.</Empty>}
        idOf={({ name }) => name}
      />
    </Page>
  );
}

function KernelLog({ machine }: { machine: string }) {
  const { data, error, refetch, isFetching } = useQuery(kernelLogQuery(machine));
  return (
    <Page
      title={machine}
      lead="The last 32 KiB of its kernel log. Each read is recorded in the audit log."
      back={<Link to={PATH}>Kernel logs</Link>}
      actions={
        <Button variant="default" loading={isFetching} onClick={() => void refetch()}>
          Refresh
        </Button>
      }
    >
      <ReadState of={{ data, error, refetch }} rows={8} />
      {data?.text === '' && <Empty title="No log lines" />}
      {data !== undefined && data.text !== '' && (
        <div role="log" aria-live="off" aria-label="Kernel log" tabIndex={0} className={classes.log}>
          <div className={classes.text}>{data.text}</div>
        </div>
      )}
    </Page>
  );
}
