import type { Usage } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { type ListShape, printForPrograms, printList } from '../../output/print-result';
import type { Column } from '../../output/render-table';
import { namesFlag, type Session } from '../session';

export interface UsageFlags {
  readonly from?: string;
  readonly to?: string;
  readonly csv?: boolean;
  readonly labels?: string;
  readonly clusterLabels?: string;
  readonly workers?: boolean;
  readonly serviceAddresses?: boolean;
  readonly totals?: boolean;
}

/** The columns of a cluster's hours with one resource, which `used` names. */
const hourColumns = <T extends Omit<Usage['items'][number], 'tier'>>(used: Column<T>): Column<T>[] => [
  { title: 'TENANT', cell: (row) => row.tenant },
  { title: 'CLUSTER', cell: (row) => `${row.cluster}${row.deleted ? ' (deleted)' : ''}` },
  used,
  { title: 'HOURS', cell: (row) => row.hours.toFixed(2) },
  { title: 'ID', wide: true, cell: (row) => row.clusterId },
];

const ROW: ListShape<Usage['items'][number]> = {
  noun: 'cluster',
  name: (row) => row.cluster,
  none: 'No control plane ran in this period.',
  columns: hourColumns({ title: 'SIZE', cell: (row) => row.tier }),
};

const WORKER_ROW: ListShape<Usage['workers'][number]> = {
  noun: 'cluster',
  name: (row) => row.cluster,
  none: 'No worker of an offered class ran in this period.',
  columns: hourColumns({ title: 'CLASS', cell: (row) => row.machineClass }),
};

const ADDRESS_ROW: ListShape<Usage['serviceAddresses'][number]> = {
  noun: 'address',
  name: (row) => row.address,
  none: 'No cluster had a service address in this period.',
  columns: hourColumns({ title: 'ADDRESS', cell: (row) => row.address }),
};

type Labelled = Pick<Usage['totals'][number], 'hours' | 'clusterLabels'>;

interface Total extends Labelled {
  readonly tenant: string;
  readonly resource: string;
}

const TOTAL_ROW: ListShape<Total> = {
  noun: 'tenant',
  name: (row) => row.tenant,
  none: 'No control plane or worker ran in this period.',
  columns: [
    { title: 'TENANT', cell: (row) => row.tenant },
    { title: 'RESOURCE', cell: (row) => row.resource },
    { title: 'HOURS', cell: (row) => row.hours.toFixed(2) },
  ],
};

const totalsOf = ({ totals, workerTotals, serviceAddressTotals }: Usage): Total[] =>
  [
    ...totals.map((total) => ({ ...total, resource: `control plane ${total.tier}` })),
    ...workerTotals.map((total) => ({ ...total, resource: `worker ${total.machineClass}` })),
    ...serviceAddressTotals.map((total) => ({ ...total, resource: 'service addresses' })),
  ].sort((a, b) => a.tenant.localeCompare(b.tenant, 'en'));

function withLabelColumns<T extends Labelled>(shape: ListShape<T>, keys: string = ''): ListShape<T> {
  const columns = namesFlag(keys).map((key): Column<T> => ({
    title: key.toUpperCase(),
    cell: ({ clusterLabels = {} }) => new Map(Object.entries(clusterLabels)).get(key),
  }));
  return { ...shape, columns: [...shape.columns, ...columns] };
}

export const report =
  (route: 'usage' | '/fleet/usage') =>
  async (session: Session, flags: UsageFlags): Promise<void> => {
    const { terminal, api, format } = session;
    const query = { from: flags.from, to: flags.to, clusterLabels: flags.clusterLabels };
    if (flags.labels !== undefined && flags.csv !== true) {
      throw usageError('--labels needs --csv', 'add --csv, or use -o json, which has all labels');
    }
    if (flags.csv === true) {
      const part = (['workers', 'totals'] as const).find((one) => flags[one] === true);
      const of = flags.serviceAddresses === true ? 'service-addresses' : part;
      for await (const text of api.stream(`${route}:export`, {
        query: { ...query, of, labels: flags.labels },
      })) {
        terminal.out(text);
      }
      return;
    }
    const usage = await api.get(route, { query });
    if (format === 'json' || format === 'yaml') {
      return printForPrograms(session, usage);
    }
    if (flags.totals === true) {
      await printList(session, totalsOf(usage), withLabelColumns(TOTAL_ROW, flags.clusterLabels));
      terminal.err(`From ${usage.from} to ${usage.to}\n`);
      return;
    }
    const print = async <T extends Labelled>(rows: readonly T[], shape: ListShape<T>): Promise<void> => {
      await printList(session, rows, withLabelColumns(shape, flags.clusterLabels));
      const hours = rows.reduce((sum, row) => sum + row.hours, 0);
      terminal.err(`${hours.toFixed(2)} hours from ${usage.from} to ${usage.to}\n`);
    };
    if (flags.serviceAddresses === true) {
      return print(usage.serviceAddresses, ADDRESS_ROW);
    }
    return flags.workers === true ? print(usage.workers, WORKER_ROW) : print(usage.items, ROW);
  };
