import type { MachineClass } from '../../api/api-types';
import { usageError } from '../../cli-error';
import { printList, printOne } from '../../output/print-result';
import { machineClassShape, machineShape } from '../../output/shapes';
import { showList, type WatchFlags } from '../../watch/show';
import { type Session, countFlag } from '../session';
import { parseLabels } from '../../output/labels';
import { GIB } from '../../units';
import { featuresOf, noClasses, noMachines } from './machine-hints';

export interface MachineFlags extends WatchFlags {
  readonly search?: string;
  readonly provider?: string;
  readonly contact?: string;
  readonly free?: boolean;
}

export async function listMachines(
  session: Session,
  { search, provider, contact, free, ...flags }: MachineFlags,
): Promise<void> {
  const input = { search, provider, contact, free: free === true ? 'true' : undefined };
  const read = () => session.api.list('machines', { query: input });
  const isFiltered = Object.values(input).some((value) => value !== undefined);
  const none = isFiltered ? 'No matching machines.' : noMachines(await featuresOf(session));
  const shape = (now: number) => ({ ...machineShape(now), none });
  await showList(session, { kinds: ['Machine'], read, shape }, flags);
}

export async function listClasses(session: Session): Promise<void> {
  const found = await session.api.list('machine-classes');
  const none = found.length === 0 ? noClasses(await featuresOf(session)) : '';
  await printList(session, found, { ...machineClassShape(session.now), none });
}

export interface ShapeFlags {
  readonly cpus: string;
  readonly memoryGib: string;
  readonly diskGib: string;
  readonly dataDiskGib?: string;
}

export const shapeOf = (
  flags: ShapeFlags,
): Pick<MachineClass, 'cpus' | 'memoryBytes' | 'diskBytes' | 'dataDiskBytes'> => ({
  cpus: countFlag('--cpus', flags.cpus, 1),
  memoryBytes: countFlag('--memory-gib', flags.memoryGib, 1) * GIB,
  diskBytes: countFlag('--disk-gib', flags.diskGib, 1) * GIB,
  ...(flags.dataDiskGib !== undefined && {
    dataDiskBytes: countFlag('--data-disk-gib', flags.dataDiskGib, 1) * GIB,
  }),
});

export interface ClassFlags extends ShapeFlags {
  readonly provider?: string;
  readonly selector?: string;
}

export async function createClass(session: Session, name: string, flags: ClassFlags): Promise<void> {
  if ((flags.provider === undefined) === (flags.selector === undefined)) {
    throw usageError('specify either --provider or --selector');
  }
  const body =
    flags.selector !== undefined
      ? { name, selector: parseLabels([flags.selector]) }
      : {
          name,
          provider: flags.provider,
          ...shapeOf(flags),
        };
  const created = await session.api.post('machine-classes', { body });
  await printOne(session, created, machineClassShape(session.now));
}

export async function deleteClass({ terminal, api }: Session, name: string): Promise<void> {
  await api.delete('machine-classes/{name}', { name });
  terminal.err(`Deleted the machine class ${name}\n`);
}
