/** Adapts the patches of a set that moves to a machine class. */
import type { YAMLMap } from 'yaml';
import type { TargetClass } from './conversion-target';
import type { ConversionNote } from './convert-patches';
import { setItems, textOfNode } from './editable-yaml';
import { filterPatch, listFields, type Judge, type PatchField } from './filter-patch';
import {
  judgeAddresses,
  judgeDoubtful,
  judgeIpFamily,
  judgeUnportable,
  type Move,
} from './hardware-settings';
import { inlined, patchesOf, readEntry } from './patch-entry';
import { judgeShared } from './shared-settings';
import { siteDetector, type NamesSite } from './site-addresses';

/** A template document, with its path for the notes. */
export interface Owner {
  readonly document: YAMLMap | undefined;
  readonly path: string;
}

interface Entry {
  readonly entry: YAMLMap;
  readonly path: string;
}

const patchName = (entry: YAMLMap): string =>
  ['name', 'idOverride', 'file'].map((key) => textOfNode(entry.get(key))).find(Boolean) ?? '';

const entriesOf = ({ document, path }: Owner): Entry[] =>
  (document ? patchesOf(document) : []).map((entry) => ({
    entry,
    path: `${path}.patches[${patchName(entry)}]`,
  }));

export class PatchFitter {
  private readonly namesSite: NamesSite;

  /** @param documents all the template's documents. */
  constructor(
    documents: readonly YAMLMap[],
    private readonly files: ReadonlyMap<string, string>,
    private readonly notes: ConversionNote[],
  ) {
    this.namesSite = siteDetector(this.fieldsOf(documents));
  }

  /** The machines of a class are alike, so only what all of them have moves to their set. */
  fit(set: Owner & { document: YAMLMap }, machines: readonly Owner[], { kind, shape }: TargetClass): void {
    const owners = [set, ...machines].flatMap(({ document }) => document ?? []);
    const unportable = judgeUnportable({ namesSite: this.namesSite, shape, fields: this.fieldsOf(owners) });
    // A tenant knows the hardware of its own classes, so their sets keep such settings.
    const own = kind === 'offered' ? this.filter(entriesOf(set), unportable) : entriesOf(set);
    const portable = machines.map((machine) => this.filter(entriesOf(machine), unportable));
    const shared = judgeShared(
      portable.map((list) => list.flatMap(({ entry }) => readEntry(entry, this.files))),
    );
    const lists = portable.map((list) => this.filter(list, shared));
    for (const { path } of lists.flat()) {
      this.notes.push({ action: 'moved', path, reason: `what is not dropped is now in ${set.path}` });
    }
    const entries = [...own, ...(lists[0] ?? [])].map(({ entry }) => entry);
    setItems(set.document, 'patches', entries);
  }

  /** Notes what stays in a set's patches, and may not work on its class. */
  examineSet(set: Owner & { document: YAMLMap }, { shape }: TargetClass): void {
    const move: Move = { namesSite: this.namesSite, shape, fields: this.fieldsOf([set.document]) };
    const unportable = judgeUnportable(move);
    const doubtful = judgeDoubtful(move);
    this.examine(set, (field) => (unportable(field) && STILL_OF_ORIGIN) ?? doubtful(field));
  }

  /** Does the same for patches that reach the managed control plane, which runs at the platform's site. */
  examineHosted(owner: Owner): void {
    const judgeSite = judgeAddresses(this.namesSite);
    this.examine(owner, (field) => judgeSite(field) ?? judgeIpFamily(field));
  }

  fieldsOf(documents: readonly YAMLMap[]): PatchField[] {
    return listFields(documents.flatMap(patchesOf).flatMap((entry) => readEntry(entry, this.files)));
  }

  private examine(owner: Owner, judge: Judge): void {
    for (const { entry, path } of entriesOf(owner)) {
      for (const one of filterPatch(readEntry(entry, this.files), judge).objections) {
        this.notes.push({ action: 'kept', path: `${path}: ${one.path}`, reason: one.why });
      }
    }
  }

  private filter(entries: readonly Entry[], judge: Judge): Entry[] {
    return entries.flatMap(({ entry, path }) => {
      const { kept, objections } = filterPatch(readEntry(entry, this.files), judge);
      for (const one of objections) {
        this.notes.push({ action: 'dropped', path: `${path}: ${one.path}`, reason: one.why });
      }
      return (objections.length === 0 ? [entry] : inlined(entry, kept)).map((one) => ({ entry: one, path }));
    });
  }
}

const STILL_OF_ORIGIN = 'it depends on the original machines or their network; check that it suits the class';
