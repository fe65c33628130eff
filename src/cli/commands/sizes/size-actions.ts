import type { Size } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { printList, printOne, type ListShape } from '../../output/print-result';
import { GIB } from '../../units';
import { type Session, countFlag } from '../session';

const inGib = (bytes: number): string => `${bytes / GIB} GiB`;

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

export async function list(session: Session): Promise<void> {
  await printList(session, (await session.api.get('/sizes')).items, SHAPE);
}

export interface SizeFlags {
  readonly machines?: string;
  readonly cpus?: string;
  readonly memoryGib?: string;
  readonly diskGib?: string;
  readonly etcdQuotaGib?: string;
  readonly description?: string;
}

/** Flags that are left out keep their values. */
export async function set(session: Session, name: string, flags: SizeFlags): Promise<void> {
  const before = (await session.api.get('/sizes')).items.find((size) => size.name === name);
  const valueOf = (
    flag: string,
    given: string | undefined,
    current: number | undefined,
    unit = 1,
  ): number => {
    const value = given === undefined ? current : countFlag(flag, given, 1) * unit;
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
  const size = await session.api.put('/sizes/{tier}', { tier: name, body, ifMatch: before?.version ?? 0 });
  await printOne(session, size, SHAPE);
  if (size.outdatedClusters > 0) {
    session.terminal.err(
      `Existing clusters keep their resources until their tenant runs: quorate cluster resize NAME ${name}\n`,
    );
  }
}

export const offer =
  (verb: 'retire' | 'restore') =>
  async (session: Session, tier: string): Promise<void> => {
    await printOne(session, await session.api.post(`/sizes/{tier}:${verb}`, { tier }), SHAPE);
  };
