/** The usage report as CSV. */
import type { UsageReport } from './usage.schemas';

type Cell = string | number | boolean;

type Owner = Pick<UsageReport['totals'][number], 'tenant' | 'clusterLabels'>;
type ClusterRow = Omit<UsageReport['items'][number], 'tier'>;

interface Line {
  readonly owner: Owner;
  /** The cells between the tenant and `from`. */
  readonly cells: readonly Cell[];
}

interface Export {
  readonly fileName: string;
  readonly header: readonly string[];
  readonly lines: (report: UsageReport) => Line[];
}

const ofCluster = (row: ClusterRow, used: string): Line => ({
  owner: row,
  cells: [row.cluster, row.clusterId, used, row.hours, row.deleted],
});

const ofTotal = (row: Owner & { readonly hours: number }, kind: string, name: string): Line => ({
  owner: row,
  cells: [kind, name, row.hours],
});

export const EXPORTS = {
  'control-planes': {
    fileName: 'usage',
    header: ['cluster', 'cluster_id', 'tier', 'hours', 'deleted'],
    lines: ({ items }) => items.map((row) => ofCluster(row, row.tier)),
  },
  workers: {
    fileName: 'worker-usage',
    header: ['cluster', 'cluster_id', 'machine_class', 'hours', 'deleted'],
    lines: ({ workers }) => workers.map((row) => ofCluster(row, row.machineClass)),
  },
  'service-addresses': {
    fileName: 'service-address-usage',
    header: ['cluster', 'cluster_id', 'address', 'hours', 'deleted'],
    lines: ({ serviceAddresses }) => serviceAddresses.map((row) => ofCluster(row, row.address)),
  },
  // One row for each tenant and control-plane size or offered class, and one for its service addresses.
  totals: {
    fileName: 'usage-totals',
    header: ['kind', 'name', 'hours'],
    lines: ({ totals, workerTotals, serviceAddressTotals }) =>
      [
        ...totals.map((row) => ofTotal(row, 'control-plane', row.tier)),
        ...workerTotals.map((row) => ofTotal(row, 'worker', row.machineClass)),
        ...serviceAddressTotals.map((row) => ofTotal(row, 'service-address', 'ipv4')),
      ].sort((a, b) => a.owner.tenant.localeCompare(b.owner.tenant, 'en')),
  },
} satisfies Record<string, Export>;

/** A leading apostrophe keeps a spreadsheet from reading the cell as a formula. */
function cellOf(value: Cell): string {
  const text = String(value).replace(/^[=+\-@\t\r]/, "'$&");
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

function valuesOf(labels: Readonly<Record<string, string>> | undefined, keys: readonly string[]): string[] {
  const own = new Map(Object.entries(labels ?? {}));
  return keys.map((key) => own.get(key) ?? '');
}

/** Each of the label keys adds a column at the end, which is empty for a tenant or cluster without that label. */
export function usageCsv(
  report: UsageReport,
  of: keyof typeof EXPORTS,
  keys: Readonly<Record<'tenant' | 'cluster', readonly string[]>>,
): string {
  const { header, lines }: Export = EXPORTS[of];
  const ofTenants = new Map(report.tenants.map(({ name, labels }) => [name, labels]));
  const table = [
    [
      'tenant',
      ...header,
      'from',
      'to',
      ...keys.tenant.map((key) => `label:${key}`),
      ...keys.cluster.map((key) => `cluster_label:${key}`),
    ],
    ...lines(report).map(({ owner, cells }) => [
      owner.tenant,
      ...cells,
      report.from,
      report.to,
      ...valuesOf(ofTenants.get(owner.tenant), keys.tenant),
      ...valuesOf(owner.clusterLabels, keys.cluster),
    ]),
  ];
  return table.map((cells) => `${cells.map(cellOf).join(',')}\n`).join('');
}
