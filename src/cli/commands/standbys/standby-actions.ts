import type { StandbyPools } from '../../api/api-types';
import { isTable, printForPrograms, printList, type Format, type ListShape } from '../../output/print-result';
import { confirmName, type Confirmation } from '../../terminal/confirm';
import type { Terminal } from '../../terminal/terminal';
import { GIB } from '../../units';
import { countFlag, type Session } from '../session';

type Pool = StandbyPools['items'][number];

const versionOf = ({ version, chosen }: Pool['talos']): string =>
  chosen === version ? version : `${version} (follows ${chosen ?? 'default'})`;

const SHAPE: ListShape<Pool> = {
  noun: 'standby-pool',
  name: ({ size }) => size,
  none: 'No standby pools. Add one: quorate platform standby set --size xs --count 2',
  columns: [
    { title: 'SIZE', cell: (p) => p.size },
    { title: 'PROVIDER', cell: (p) => p.provider },
    { title: 'TALOS', cell: (p) => versionOf(p.talos) },
    { title: 'KUBERNETES', cell: (p) => versionOf(p.kubernetes) },
    { title: 'READY', cell: (p) => `${p.ready}/${p.count}` },
    { title: 'BUILDING', cell: (p) => p.building },
    { title: 'HITS', cell: (p) => p.hits },
    { title: 'MISSES', cell: (p) => p.misses },
    { title: 'IDLE CPUS', cell: (p) => p.idle.cpus },
    { title: 'IDLE MEMORY', cell: (p) => `${p.idle.memoryBytes / GIB} GiB` },
    { title: 'IDLE DISK', cell: (p) => `${p.idle.diskBytes / GIB} GiB`, wide: true },
  ],
};

async function print(terminal: Terminal, format: Format, pools: StandbyPools): Promise<void> {
  if (format === 'json' || format === 'yaml') {
    return printForPrograms({ terminal, format }, pools);
  }
  const { items, retiring, held } = pools;
  await printList({ terminal, format }, items, SHAPE);
  const notes = [
    ...items.flatMap(({ size, problem }) => (problem === null ? [] : `Pool ${size} is empty: ${problem}`)),
    ...(retiring > 0 ? [`Standbys being deleted: ${retiring}.`] : []),
    ...(held > 0 ? [`Standbys on hold after a restore: ${held}. See: quorate-admin platform clusters`] : []),
  ];
  terminal.err(isTable(format) ? notes.map((note) => `${note}\n`).join('') : '');
}

export async function list({ terminal, api, format }: Session): Promise<void> {
  await print(terminal, format, await api.get('/standby-pools'));
}

export interface StandbyFlags {
  readonly size: string;
  readonly count: string;
  readonly provider?: string;
  readonly talos?: string;
  readonly kubernetes?: string;
}

export async function set({ terminal, api, format }: Session, flags: StandbyFlags): Promise<void> {
  const { size, provider, talos: talosVersion, kubernetes: kubernetesVersion } = flags;
  const body = { size, provider, talosVersion, kubernetesVersion, count: countFlag('--count', flags.count) };
  await print(terminal, format, await api.post('/standby-pools:set', { body }));
}

export async function forceDelete(
  { terminal, api, format }: Session,
  standby: string,
  machine: string,
  flags: Pick<Confirmation, 'confirm'> & { readonly reason: string; readonly destroy?: boolean },
): Promise<void> {
  const { reason, destroy = false } = flags;
  if (destroy) {
    await confirmName(terminal, machine, flags, {
      noun: 'machine',
      doing: 'destroying',
      danger: `Check at the provider that the VM ${machine} still exists. If its ID was reused, this destroys an unrelated VM.`,
    });
  }
  const body = { standby, machine, reason, destroy };
  await print(terminal, format, await api.post('/standby-pools:force-end', { body }));
}
