import { bytes } from '../../output/relative-age';
import type { OfferedClass } from '../../api/api-types';
import { printList, printOne, type ListShape } from '../../output/print-result';
import type { Terminal } from '../../terminal/terminal';
import { countFlag, openSession, type SessionFlags } from '../session';
import { shapeOf, type ShapeFlags } from './machine-actions';

const SHAPE: ListShape<OfferedClass> = {
  noun: 'offered-class',
  name: (c) => c.name,
  none: 'No offered classes. Offer one: quorate offered-class create NAME --provider NAME',
  columns: [
    { title: 'NAME', cell: (c) => c.name },
    { title: 'PROVIDER', cell: (c) => c.provider },
    { title: 'CPUS', cell: (c) => c.cpus },
    { title: 'MEMORY', cell: (c) => bytes(c.memoryBytes) },
    { title: 'DISK', cell: (c) => bytes(c.diskBytes) },
    { title: 'DEFAULT QUOTA', cell: (c) => c.defaultQuota },
    { title: 'MACHINES', cell: (c) => c.machines },
    {
      title: 'NETWORK',
      cell: (c) =>
        `${c.isolation}${c.isolation !== 'isolated' && c.acceptSharedNetwork ? ' (accepted)' : ''}`,
    },
  ],
};

const pathOf = (name: string): string => `offered-classes/${encodeURIComponent(name)}`;

export async function list(terminal: Terminal, flags: SessionFlags): Promise<void> {
  const { api, format } = await openSession(terminal, { ...flags, asOperator: true });
  await printList(
    terminal,
    format,
    (await api.get<{ items: OfferedClass[] }>('offered-classes')).items,
    SHAPE,
  );
}

export interface CreateFlags extends SessionFlags, ShapeFlags {
  readonly provider: string;
  readonly defaultQuota: string;
  readonly acceptSharedNetwork?: boolean;
}

export async function create(terminal: Terminal, name: string, flags: CreateFlags): Promise<void> {
  const { provider, acceptSharedNetwork } = flags;
  const defaultQuota = countFlag('--default-quota', flags.defaultQuota);
  const body = { name, provider, ...shapeOf(flags), defaultQuota, acceptSharedNetwork };
  const { api, format } = await openSession(terminal, { ...flags, asOperator: true });
  await printOne(terminal, format, await api.post<OfferedClass>('offered-classes', body), SHAPE);
}

export async function setQuota(
  terminal: Terminal,
  [name = '', count = '']: readonly string[],
  flags: SessionFlags,
): Promise<void> {
  const defaultQuota = countFlag('the count', count);
  const { api } = await openSession(terminal, { ...flags, asOperator: true });
  await api.put(`${pathOf(name)}/default-quota`, { defaultQuota });
  terminal.err(`The default quota of ${name} is now ${defaultQuota}. Existing machines stay.\n`);
}

export async function remove(terminal: Terminal, name: string, flags: SessionFlags): Promise<void> {
  const { api } = await openSession(terminal, { ...flags, asOperator: true });
  await api.delete(pathOf(name));
  terminal.err(`Deleted the offered class ${name}\n`);
}
