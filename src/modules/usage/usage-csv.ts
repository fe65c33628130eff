/** The usage report as CSV. */
import type { UsageReport } from './usage.schemas';

type Cell = string | number | boolean;

interface Export {
  readonly fileName: string;
  /** The columns before `from` and `to`. The first is the tenant. */
  readonly header: readonly string[];
  readonly rows: (report: UsageReport) => (readonly [tenant: string, ...Cell[]])[];
}

export const EXPORTS = {
  'control-planes': {
    fileName: 'usage',
    header: ['tenant', 'cluster', 'cluster_id', 'tier', 'hours', 'deleted'],
    rows: ({ items }) =>
      items.map((row) => [row.tenant, row.cluster, row.clusterId, row.tier, row.hours, row.deleted]),
  },
  workers: {
    fileName: 'worker-usage',
    header: ['tenant', 'cluster', 'cluster_id', 'machine_class', 'hours', 'deleted'],
    rows: ({ workers }) =>
      workers.map((row) => [
        row.tenant,
        row.cluster,
        row.clusterId,
        row.machineClass,
        row.hours,
        row.deleted,
      ]),
  },
  'service-addresses': {
    fileName: 'service-address-usage',
    header: ['tenant', 'cluster', 'cluster_id', 'address', 'hours', 'deleted'],
    rows: ({ serviceAddresses }) =>
      serviceAddresses.map((row) => [
        row.tenant,
        row.cluster,
        row.clusterId,
        row.address,
        row.hours,
        row.deleted,
      ]),
  },
  // One row for each tenant and control-plane size or offered class, and one for its service addresses.
  totals: {
    fileName: 'usage-totals',
    header: ['tenant', 'kind', 'name', 'hours'],
    rows: ({ totals, workerTotals, serviceAddressTotals }) =>
      [
        ...totals.map((row) => [row.tenant, 'control-plane', row.tier, row.hours] as const),
        ...workerTotals.map((row) => [row.tenant, 'worker', row.machineClass, row.hours] as const),
        ...serviceAddressTotals.map((row) => [row.tenant, 'service-address', 'ipv4', row.hours] as const),
      ].sort(([a], [b]) => a.localeCompare(b, 'en')),
  },
} satisfies Record<string, Export>;

/** A leading apostrophe keeps a spreadsheet from reading the cell as a formula. */
function cellOf(value: Cell): string {
  const text = String(value).replace(/^[=+\-@\t\r]/, "'$&");
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** Each of `labelKeys` adds a column at the end, which is empty for a tenant without that label. */
export function usageCsv(
  report: UsageReport,
  of: keyof typeof EXPORTS,
  labelKeys: readonly string[],
): string {
  const { header, rows }: Export = EXPORTS[of];
  const labels = new Map(
    report.tenants.map((tenant) => [tenant.name, new Map(Object.entries(tenant.labels))]),
  );
  const lines = [
    [...header, 'from', 'to', ...labelKeys.map((key) => `label:${key}`)],
    ...rows(report).map((row) => [
      ...row,
      report.from,
      report.to,
      ...labelKeys.map((key) => labels.get(row[0])?.get(key) ?? ''),
    ]),
  ];
  return lines.map((cells) => `${cells.map(cellOf).join(',')}\n`).join('');
}
