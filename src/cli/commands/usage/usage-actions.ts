import type { Usage } from '../../api/api-types';
import { type ListShape, printForPrograms, printList } from '../../output/print-result';
import type { Terminal } from '../../terminal/terminal';
import { openSession, type SessionFlags } from '../session';

export interface UsageFlags extends SessionFlags {
  readonly from?: string;
  readonly to?: string;
  readonly csv?: boolean;
  readonly workers?: boolean;
}

const ROW: ListShape<Usage['items'][number]> = {
  noun: 'cluster',
  name: (row) => row.cluster,
  none: 'No control plane ran in this period.',
  columns: [
    { title: 'TENANT', cell: (row) => row.tenant },
    { title: 'CLUSTER', cell: (row) => `${row.cluster}${row.deleted ? ' (deleted)' : ''}` },
    { title: 'TIER', cell: (row) => row.tier },
    { title: 'HOURS', cell: (row) => row.hours.toFixed(2) },
    { title: 'ID', wide: true, cell: (row) => row.clusterId },
  ],
};

const WORKER_ROW: ListShape<Usage['workers'][number]> = {
  noun: 'cluster',
  name: (row) => row.cluster,
  none: 'No worker of an offered class ran in this period.',
  columns: [
    { title: 'TENANT', cell: (row) => row.tenant },
    { title: 'CLUSTER', cell: (row) => `${row.cluster}${row.deleted ? ' (deleted)' : ''}` },
    { title: 'CLASS', cell: (row) => row.machineClass },
    { title: 'HOURS', cell: (row) => row.hours.toFixed(2) },
    { title: 'ID', wide: true, cell: (row) => row.clusterId },
  ],
};

export async function report(
  terminal: Terminal,
  scope: 'tenant' | 'fleet',
  flags: UsageFlags,
): Promise<void> {
  const { api, format } = await openSession(terminal, flags);
  const path = scope === 'fleet' ? 'fleet/usage' : api.inTenant('usage');
  const { from, to } = flags;
  const query = { ...(from !== undefined && { from }), ...(to !== undefined && { to }) };
  if (flags.csv === true) {
    for await (const text of api.stream(
      `${path}:export?${new URLSearchParams({ ...query, ...(flags.workers === true && { of: 'workers' }) }).toString()}`,
    )) {
      terminal.out(text);
    }
    return;
  }
  const usage = await api.get<Usage>(path, { query });
  if (format === 'json' || format === 'yaml') {
    return printForPrograms(terminal, format, usage);
  }
  await (flags.workers === true
    ? printList(terminal, format, usage.workers, WORKER_ROW)
    : printList(terminal, format, usage.items, ROW));
  const hours = (flags.workers === true ? usage.workers : usage.totals).reduce(
    (sum, total) => sum + total.hours,
    0,
  );
  terminal.err(`${hours.toFixed(2)} hours from ${usage.from} to ${usage.to}\n`);
}
