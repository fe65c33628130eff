/** Replaces the machine classes and named machines that the tenant does not have with classes that it has. */
import { isSeq, Pair, type Document, type YAMLMap } from 'yaml';
import { rangeOf } from '../../autoscaling/autoscale-range';
import type { MachineSource } from '../../clusters/cluster-spec';
import { counted } from '../../shared/counted';
import { sortKeys } from '../../shared/sort-keys';
import { UNLIMITED } from '../read/read-machine-source';
import { chooseClass, findClass } from './choose-class';
import type { ConversionTarget, TargetClass } from './conversion-target';
import type { ConversionNote } from './convert-patches';
import { createNode, itemsAt, setItems, textOfNode } from './editable-yaml';
import { withoutHardware } from './hardware-settings';
import { patchesOf, readEntry } from './patch-entry';

export const nameOf = (document: YAMLMap): string => textOfNode(document.get('name'));
export const setNameOf = (set: YAMLMap): string => nameOf(set) || 'workers';
export const classOf = (set: YAMLMap): string => textOfNode(set.getIn(['machineClass', 'name']));
export const machinesOf = (set: YAMLMap): string[] =>
  itemsAt(set, 'machines').map((id) => textOfNode(id).toLowerCase());

const pathOf = (set: YAMLMap): string => `Workers[${setNameOf(set)}]`;
const patchName = (entry: YAMLMap): string =>
  ['name', 'idOverride', 'file'].map((key) => textOfNode(entry.get(key))).find(Boolean) ?? '';

/** The same text for patches that differ only in comments, quotes and the order of keys. */
const valuesOf = (documents: readonly Document[]): string =>
  JSON.stringify(documents.map((document) => sortKeys(document.toJS())));

export class MachineSubstitution {
  /** The Machine documents of the machines that were replaced. */
  readonly replaced = new Set<YAMLMap>();
  private readonly machines: ReadonlyMap<string, YAMLMap>;
  private readonly registered: ReadonlySet<string>;

  constructor(
    private readonly target: ConversionTarget,
    machines: readonly YAMLMap[],
    private readonly files: ReadonlyMap<string, string>,
    private readonly notes: ConversionNote[],
  ) {
    this.machines = new Map(machines.map((one) => [nameOf(one).toLowerCase(), one]));
    this.registered = new Set(target.machineIds);
  }

  /** Edits a Workers document. Returns further sets, if its machines are mapped to different classes. */
  apply(set: YAMLMap): YAMLMap[] {
    if (classOf(set) !== '') {
      this.replaceClass(set);
      return [];
    }
    const groups = this.groupMachines(set);
    const sets = groups.map(([chosen], index) => (index === 0 ? set : renamed(set, chosen?.name ?? '')));
    groups.forEach(([chosen, ids], index) => {
      const own = sets[index] ?? set;
      if (chosen !== undefined) {
        this.replaceMachines(own, ids, chosen);
      } else if (groups.length > 1) {
        setItems(own, 'machines', ids.map(createNode));
      }
    });
    return sets.slice(1);
  }

  private replaceClass(set: YAMLMap): void {
    const source = classOf(set);
    const path = `${pathOf(set)}.machineClass`;
    const own = findClass(source, this.target);
    const chosen =
      chooseClass({ set: setNameOf(set), source, isAvailable: own !== undefined }, this.target) ?? own;
    if (chosen !== undefined && chosen !== own) {
      set.setIn(['machineClass', 'name'], chosen.name);
      this.note('changed', `${path}.name`, `now ${chosen.name} instead of ${source}`);
      this.fitPatches(set, chosen);
    }
    const isUnlimited = UNLIMITED.has(textOfNode(set.getIn(['machineClass', 'size'])));
    const range = rangeOf(this.storedSource(set));
    if (isUnlimited && chosen !== undefined && chosen.kind !== 'selector' && range !== undefined) {
      set.deleteIn(['machineClass', 'size']);
      set.setIn(['machineClass', 'autoscale'], createNode({ min: `${range.min}`, max: `${range.max}` }));
      this.note('changed', `${path}.size`, 'now the range of the autoscaled pool instead of unlimited');
    } else if (isUnlimited && chosen !== undefined && chosen.kind !== 'selector') {
      const stored = this.storedSource(set);
      const size = stored?.kind === 'class' && stored.size !== 'unlimited' ? stored.size : 1;
      set.setIn(['machineClass', 'size'], String(size));
      const reason = `now ${size} instead of unlimited, because ${chosen.name} creates machines on demand`;
      this.note('changed', `${path}.size`, reason);
    }
  }

  /** A set that has one registered machine is meant for this installation, so it waits for the others. */
  private groupMachines(set: YAMLMap): [TargetClass | undefined, string[]][] {
    const ids = machinesOf(set);
    const stored = this.storedSource(set);
    const isKnown = stored?.kind === 'machines' && stored.machineIds.length > 0;
    const isAvailable = isKnown || (stored?.kind !== 'class' && ids.some((id) => this.registered.has(id)));
    // The machines that stay come first, so that their set keeps its name.
    const groups = new Map<TargetClass | undefined, string[]>([[undefined, []]]);
    for (const source of ids) {
      const chosen = chooseClass({ set: setNameOf(set), source, isAvailable }, this.target);
      const group = groups.get(chosen) ?? [];
      group.push(source);
      groups.set(chosen, group);
    }
    return [...groups].filter(([, members]) => members.length > 0);
  }

  private replaceMachines(set: YAMLMap, ids: readonly string[], chosen: TargetClass): void {
    set.delete('machineClass');
    const machineClass = createNode({ name: chosen.name, size: String(ids.length) });
    set.items = set.items.map((pair) =>
      textOfNode(pair.key) === 'machines' ? new Pair(createNode('machineClass'), machineClass) : pair,
    );
    const reason = `now ${counted(ids.length, 'machine')} of class ${chosen.name} instead of ${ids.join(', ')}`;
    this.note('changed', `${pathOf(set)}.machines`, reason);
    this.fitPatches(set, chosen);
    const documents = ids.map((id) => this.machines.get(id));
    this.movePatches(set, documents);
    this.moveExtensions(set, documents);
    this.moveKernelArgs(set, documents);
    for (const machine of documents.filter((one) => one !== undefined)) {
      this.replaced.add(machine);
      this.note('dropped', `Machine[${nameOf(machine)}]`, `a machine of class ${chosen.name} replaces it`);
    }
  }

  /** A tenant knows the hardware of its own classes, so their sets keep such settings. */
  private fitPatches(set: YAMLMap, { kind }: TargetClass): void {
    if (kind === 'offered') {
      setItems(set, 'patches', this.portablePatches(set, pathOf(set)));
    }
  }

  private portablePatches(owner: YAMLMap, path: string): YAMLMap[] {
    return patchesOf(owner).flatMap((entry) => {
      const { entries, notes } = withoutHardware(entry, `${path}.patches[${patchName(entry)}]`, this.files);
      this.notes.push(...notes);
      return entries;
    });
  }

  /** The machines of a class are alike, so only a patch that all of them have can stay. */
  private movePatches(set: YAMLMap, machines: readonly (YAMLMap | undefined)[]): void {
    const lists = machines.map((machine) => {
      const path = `Machine[${machine ? nameOf(machine) : ''}]`;
      return (machine ? this.portablePatches(machine, path) : []).map((entry) => ({
        entry,
        path: `${path}.patches[${patchName(entry)}]`,
        text: valuesOf(readEntry(entry, this.files)),
      }));
    });
    const shared = (lists[0] ?? []).filter(({ text }) =>
      lists.every((list) => list.some((one) => one.text === text)),
    );
    for (const { path, text } of lists.flat()) {
      if (shared.some((one) => one.text === text)) {
        this.note('moved', path, `now in ${pathOf(set)}`);
      } else {
        this.note('dropped', path, 'the other machines of its set do not have it');
      }
    }
    setItems(set, 'patches', [...patchesOf(set), ...shared.map(({ entry }) => entry)]);
  }

  private moveExtensions(set: YAMLMap, machines: readonly (YAMLMap | undefined)[]): void {
    const key = 'systemExtensions';
    if (machines.some((machine) => isSeq(machine?.get(key)))) {
      const all = [...new Set(listsInForce(set, machines, key).flat())];
      set.set(key, createNode(all));
      this.note(
        'changed',
        `${pathOf(set)}.${key}`,
        `now all that its machines had: ${all.join(', ') || 'none'}`,
      );
    }
  }

  /** A set with a machine class cannot have `kernelArgs`. */
  private moveKernelArgs(set: YAMLMap, machines: readonly (YAMLMap | undefined)[]): void {
    const lists = listsInForce(set, machines, 'kernelArgs');
    const extraKernelArgs = (lists[0] ?? []).filter((arg) => lists.every((list) => list.includes(arg)));
    const path = `${pathOf(set)}.kernelArgs`;
    set.delete('kernelArgs');
    if (extraKernelArgs.length > 0) {
      const patch = createNode({
        name: 'kernel-args',
        inline: { machine: { install: { extraKernelArgs } } },
      });
      setItems(set, 'patches', [...patchesOf(set), patch]);
      this.note(
        'moved',
        path,
        'now in machine.install.extraKernelArgs, because a set with a class cannot have them',
      );
    }
    if (lists.flat().some((arg) => !extraKernelArgs.includes(arg))) {
      this.note('dropped', path, 'only the arguments that all of its machines had are kept');
    }
  }

  private storedSource(set: YAMLMap): MachineSource | undefined {
    return this.target.existing?.workers.find(({ name }) => name === setNameOf(set))?.source;
  }

  private note(action: ConversionNote['action'], path: string, reason: string): void {
    this.notes.push({ action, path, reason });
  }
}

/** A machine's list replaces its set's. */
const listsInForce = (set: YAMLMap, machines: readonly (YAMLMap | undefined)[], key: string): string[][] =>
  machines.map((machine) => itemsAt(machine && isSeq(machine.get(key)) ? machine : set, key).map(textOfNode));

function renamed(set: YAMLMap, suffix: string): YAMLMap {
  const copy = set.clone() as YAMLMap;
  copy.set('name', createNode(`${setNameOf(set)}-${suffix}`.slice(0, 63)));
  return copy;
}
