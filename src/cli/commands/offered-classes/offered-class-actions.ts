import { bytes } from '../../output/relative-age';
import type { OfferedClass } from '../../api/api-types';
import { printList, printOne, type ListShape } from '../../output/print-result';
import { disksText } from '../../output/shapes';
import { countFlag, type Session } from '../session';
import { shapeOf, type ShapeFlags } from '../machines/machine-actions';

const SHAPE: ListShape<OfferedClass> = {
  noun: 'offered-class',
  name: (c) => c.name,
  none: 'No offered classes. Offer one: quorate offered-class create NAME --provider NAME',
  columns: [
    { title: 'NAME', cell: (c) => c.name },
    { title: 'PROVIDER', cell: (c) => c.provider },
    { title: 'CPUS', cell: (c) => c.cpus },
    { title: 'MEMORY', cell: (c) => bytes(c.memoryBytes) },
    { title: 'DISK', cell: disksText },
    { title: 'DEFAULT QUOTA', cell: (c) => c.defaultQuota },
    { title: 'MACHINES', cell: (c) => c.machines },
    {
      title: 'NETWORK',
      cell: (c) =>
        `${c.isolation}${c.isolation !== 'isolated' && c.acceptSharedNetwork ? ' (accepted)' : ''}`,
    },
  ],
};

export async function list(session: Session): Promise<void> {
  await printList(session, (await session.api.get('/offered-classes')).items, SHAPE);
}

export interface CreateFlags extends ShapeFlags {
  readonly provider: string;
  readonly defaultQuota: string;
  readonly acceptSharedNetwork?: boolean;
}

export async function create(session: Session, name: string, flags: CreateFlags): Promise<void> {
  const { provider, acceptSharedNetwork } = flags;
  const defaultQuota = countFlag('--default-quota', flags.defaultQuota);
  const body = { name, provider, ...shapeOf(flags), defaultQuota, acceptSharedNetwork };
  await printOne(session, await session.api.post('/offered-classes', { body }), SHAPE);
}

export async function setQuota({ terminal, api }: Session, name: string, count: string): Promise<void> {
  const defaultQuota = countFlag('the count', count);
  await api.put('/offered-classes/{name}/default-quota', { name, body: { defaultQuota } });
  terminal.err(`The default quota of ${name} is now ${defaultQuota}. Existing machines stay.\n`);
}

export async function remove({ terminal, api }: Session, name: string): Promise<void> {
  await api.delete('/offered-classes/{name}', { name });
  terminal.err(`Deleted the offered class ${name}\n`);
}
