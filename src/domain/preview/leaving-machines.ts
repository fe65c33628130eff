/** Predicts the machines that a change of a template wipes. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { listMachineSets, replicasAfterSync, type MachineSetDraft } from '../clusters/list-machine-sets';
import type { Consequence } from '../shared/consequence';
import { counted } from '../shared/counted';
import { describeSet } from '../shared/display-labels';
import { hasMark, isLocked, type PreviewedMachine } from './machine-actions';

export interface RunningMachine extends PreviewedMachine {
  /** The class that it was created with, if that is known. */
  readonly className?: string | undefined;
  /** A user chose it for removal. */
  readonly isChosen?: boolean;
  /** The change withdraws its removal, so no new machine is needed in its place. */
  readonly isWantedAgain?: boolean;
}

const idsOf = ({ source }: MachineSetDraft): readonly string[] =>
  source.kind === 'machines' ? source.machineIds : [];

interface Shrinkage {
  readonly set: MachineSetDraft;
  readonly count: number;
  /** The new size. More or fewer machines may be running than the old one, while an earlier change is under way. */
  readonly staying: number;
  /** The IDs that the set no longer lists. */
  readonly named: readonly string[];
  readonly running: readonly RunningMachine[];
}

function shrinkages(
  before: ClusterSpec,
  after: ClusterSpec,
  machines: readonly RunningMachine[],
): Shrinkage[] {
  const left = new Map(listMachineSets(after).map((set) => [set.name, set]));
  return listMachineSets(before).flatMap((was) => {
    const is = left.get(was.name);
    const kept = new Set(is === undefined ? [] : idsOf(is));
    const named = idsOf(was).filter((id) => !kept.has(id));
    const running = runningIn(was, machines);
    const size = sizeOf(was, running);
    const staying = sizeOf(is, running, size);
    const count = was.sourceKind === 'machines' ? named.length : size - staying;
    return count > 0 ? { set: was, count, staying, named, running } : [];
  });
}

export const removals = (
  before: ClusterSpec,
  after: ClusterSpec,
  machines: readonly RunningMachine[],
): Consequence[] =>
  shrinkages(before, after, machines).map(({ set, count, named, running }) => {
    const which = named.length > 0 ? `: ${named.join(', ')}` : candidates(running, count);
    return {
      what: `${counted(count, 'machine')} of ${describeSet(set.name)} wiped and released${which}`,
      destructive: true,
    };
  });

/** Names the locked and protected workers that a smaller or removed pool wipes. They leave last, unless they are named. */
export function markedRemovals(
  before: ClusterSpec,
  after: ClusterSpec,
  machines: readonly RunningMachine[],
): Consequence[] {
  const marksOf = (machine: RunningMachine): string[] => [
    ...(isLocked(before, machine) ? ['locked'] : []),
    ...(hasMark(machine, 'keep') ? ['protected'] : []),
  ];
  const isMarked = (machine: RunningMachine): boolean => marksOf(machine).length > 0;
  const describe = (lead: string, marked: readonly RunningMachine[]): Consequence[] => {
    const names = marked.map((machine) => `${machine.name} (${marksOf(machine).join(' and ')})`);
    return marked.length === 0 ? [] : [{ what: `${lead}: ${names.join(', ')}`, destructive: true }];
  };
  return shrinkages(before, after, machines)
    .filter(({ set }) => set.role === 'worker')
    .flatMap((shrinkage) => {
      const chosen = chosenIn(shrinkage);
      const others = shrinkage.named.length > 0 ? [] : shrinkage.running.filter((m) => !chosen.includes(m));
      const marked = others.filter(isMarked);
      const missing = marked.length - shrinkage.staying;
      const certain = [...chosen.filter(isMarked), ...(missing >= marked.length ? marked : [])];
      const possible = missing > 0 && missing < marked.length ? marked : [];
      return [
        ...describe('Wiped although locked or protected', certain),
        ...describe(`Wiped although locked or protected, ${missing} of these`, possible),
      ];
    });
}

const chosenIn = ({ named, running }: Shrinkage): RunningMachine[] =>
  running.filter(({ id = '', isChosen }) => (named.length > 0 ? named.includes(id) : isChosen));

/** The names of the machines that a change may remove. The planner chooses among the `candidates` later. */
export function listLeavingMachines(
  before: ClusterSpec,
  after: ClusterSpec,
  machines: readonly RunningMachine[],
): { readonly names: readonly string[]; readonly candidates: readonly string[] } {
  const certain = new Set(outdatedWorkers(before, after, machines).flatMap(({ outdated }) => outdated));
  const possible = new Set<RunningMachine>();
  for (const shrinkage of shrinkages(before, after, machines)) {
    const { count, named, running } = shrinkage;
    const chosen = chosenIn(shrinkage);
    const isOpen = named.length === 0 && chosen.length < count;
    (isOpen && count >= running.length ? running : chosen).forEach((machine) => certain.add(machine));
    (isOpen ? running : []).forEach((machine) => possible.add(machine));
  }
  const open = [...possible].filter((machine) => !certain.has(machine)).map(({ name }) => name);
  return { names: [...[...certain].map(({ name }) => name), ...open], candidates: open };
}

export const runningIn = (
  { name }: Pick<MachineSetDraft, 'name'>,
  machines: readonly RunningMachine[],
): RunningMachine[] => machines.filter(({ setName, state }) => setName === name && state !== 'Deleting');

/** An unlimited set has as many machines as it runs, and never shrinks. An autoscaled one keeps those within its range. */
function sizeOf(set: MachineSetDraft | undefined, running: readonly RunningMachine[], atLeast = 0): number {
  if (set === undefined) {
    return 0;
  }
  const current = Math.max(running.length, atLeast);
  return set.source.kind === 'class' && set.source.size === 'unlimited'
    ? current
    : replicasAfterSync(set, current);
}

/** Names the machines that a scale-down may remove. The planner picks among them later, by their state. */
function candidates(running: readonly RunningMachine[], count: number): string {
  const namesOf = (machines: readonly RunningMachine[]): string =>
    machines.map(({ name }) => name).join(', ');
  const chosen = running.filter(({ isChosen }) => isChosen);
  if (running.length === 0) {
    return '';
  }
  if (count >= running.length || count === chosen.length) {
    return `: ${namesOf(count === chosen.length ? chosen : running)}`;
  }
  const first = chosen.length > 0 ? `${namesOf(chosen)} first, then unhealthy ones` : 'unhealthy first';
  return `, chosen from ${namesOf(running)} (${first}, then cordoned ones, then by failure domain and age; those with claimed local volumes last)`;
}

/** The workers that a change of each pool's class replaces. When a change is reverted, those that still have the old class stay. */
function outdatedWorkers(
  before: ClusterSpec,
  after: ClusterSpec,
  machines: readonly RunningMachine[],
): { readonly pool: ClusterSpec['workers'][number]; readonly outdated: RunningMachine[] }[] {
  const classes = new Map(
    before.workers.map(({ name, source }) => [name, source.kind === 'class' && source.className]),
  );
  return after.workers.flatMap((pool) => {
    const { name, source } = pool;
    return source.kind !== 'class' || (classes.get(name) ?? source.className) === source.className
      ? []
      : {
          pool,
          outdated: runningIn(pool, machines).filter(({ className }) => className !== source.className),
        };
  });
}

export function classChanges(
  before: ClusterSpec,
  after: ClusterSpec,
  machines: readonly RunningMachine[],
): Consequence[] {
  return outdatedWorkers(before, after, machines).flatMap(({ pool, outdated }) => {
    const { name, source, maxSurge } = pool;
    const count = outdated.length;
    if (source.kind !== 'class' || count === 0) {
      return [];
    }
    const order =
      maxSurge === 0
        ? 'an old one leaves before its successor joins'
        : 'a new one is ready before an old one leaves';
    return {
      what: `${counted(count, 'machine')} of ${describeSet(name)} wiped and replaced by machines of class ${source.className}: ${order}`,
      destructive: true,
    };
  });
}
