import type { Size } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { printList, printOne, type ListShape } from '../../output/print-result';
import type { Terminal } from '../../terminal/terminal';
import { numberFlag } from '../machines/machine-actions';
import { openSession, type SessionFlags } from '../session';

const GIB = 2 ** 30;
const inGib = (bytes: number): string => `${bytes / GIB} GiB`;
const pathOf = (name: string): string => `sizes/${encodeURIComponent(name)}`;

const SHAPE: ListShape<Size> = {
  noun: 'size',
  name: ({ name }) => name,
  none: 'No sizes.',
  columns: [
    { title: 'NAME', cell: (s) => s.name },
    { title: 'STATE', cell: (s) => (s.retired ? 'Retired' : 'Offered') },
    { title: 'MACHINES', cell: (s) => s.machines },
    { title: 'CPUS', cell: (s) => s.cpus },
    { title: 'MEMORY', cell: (s) => inGib(s.memoryBytes) },
    { title: 'DISK', cell: (s) => inGib(s.diskBytes) },
    { title: 'ETCD QUOTA', cell: (s) => inGib(s.etcdQuotaBytes) },
    {
      title: 'CLUSTERS',
      cell: (s) => `${s.clusters}${s.outdatedClusters === 0 ? '' : ` (${s.outdatedClusters} outdated)`}`,
    },
    { title: 'DESCRIPTION', cell: (s) => s.description },
  ],
};

export async function list(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format } = await openSession(terminal, flags);
  await printList(terminal, format, (await api.get<{ items: Size[] }>('sizes')).items, SHAPE);
}

export interface SizeFlags extends SessionFlags {
  readonly machines?: string;
  readonly cpus?: string;
  readonly memoryGib?: string;
  readonly diskGib?: string;
  readonly etcdQuotaGib?: string;
  readonly description?: string;
}

/** Flags that are left out keep their values. */
export async function set(terminal: Terminal, name: string, flags: SizeFlags): Promise<void> {
  const { api, format } = await openSession(terminal, flags);
  const before = (await api.get<{ items: Size[] }>('sizes')).items.find((size) => size.name === name);
  const valueOf = (
    flag: string,
    given: string | undefined,
    current: number | undefined,
    unit = 1,
  ): number => {
    const value = given === undefined ? current : numberFlag(flag, given) * unit;
    if (value === undefined) {
      throw usageError(
        `there is no size ${name}, and a new one needs ${flag}`,
        'give --machines, --cpus, --memory-gib and --disk-gib',
      );
    }
    return value;
  };
  const body = {
    machines: valueOf('--machines', flags.machines, before?.machines),
    cpus: valueOf('--cpus', flags.cpus, before?.cpus),
    memoryBytes: valueOf('--memory-gib', flags.memoryGib, before?.memoryBytes, GIB),
    diskBytes: valueOf('--disk-gib', flags.diskGib, before?.diskBytes, GIB),
    etcdQuotaBytes: valueOf('--etcd-quota-gib', flags.etcdQuotaGib, before?.etcdQuotaBytes ?? 2 * GIB, GIB),
    description: flags.description ?? before?.description ?? '',
  };
  const size = await api.put<Size>(pathOf(name), body, { version: before?.version ?? 0 });
  await printOne(terminal, format, size, SHAPE);
  if (size.outdatedClusters > 0) {
    terminal.err(
      `Existing clusters keep their resources until their tenant runs: quorate cluster resize NAME ${name}\n`,
    );
  }
}

export async function offer(
  terminal: Terminal,
  name: string,
  verb: 'retire' | 'restore',
  flags: SessionFlags,
): Promise<void> {
  const { api, format } = await openSession(terminal, flags);
  await printOne(terminal, format, await api.post<Size>(`${pathOf(name)}:${verb}`, {}), SHAPE);
}
