/**
 * Compares configs section by section, such as `machine.kubelet` or a whole document. A change that many machines share
 * is compared once. Line numbers in the diff count only the sections that changed.
 */
import { formatPatch, structuredPatch, type StructuredPatchHunk } from 'diff';
import {
  describeDocument,
  identityOf,
  isMap,
  isV1Alpha1,
  printConfigDocuments,
  type ConfigMap,
  type ConfigValue,
} from '../machine-config/config-document';
import { fieldsThatReboot } from '../machine-config/reboot-fields';
import { redactConfig } from '../machine-config/secrets/redact-config';

/** Diffing takes quadratic time in the number of edits. Beyond this limit, the section is shown as replaced. */
const MAX_EDITS = 1000;
/** A diff longer than this is shown only for the first machine group that has it. */
const MAX_REPEATED_CHARACTERS = 4096;

interface Section {
  /** The section's value, compared by reference to detect whether a patch changed it. */
  readonly value: ConfigValue;
  readonly document: ConfigMap;
}

interface Change {
  readonly reboot: readonly string[];
  readonly hunks: readonly StructuredPatchHunk[];
}

export class ConfigDiffer {
  private readonly ids = new Map<ConfigValue | undefined, number>();
  private readonly changes = new Map<string, Change | undefined>();

  compare(
    group: string,
    before: readonly ConfigMap[],
    after: readonly ConfigMap[],
  ): { reboot: string[]; diff: string; sections: string[] } {
    const olds = sectionsOf(before);
    const news = sectionsOf(after);
    const changes = [...new Set([...news.keys(), ...olds.keys()])].flatMap((name) => {
      const change = this.changeOf(group, name, olds.get(name), news.get(name));
      return change === undefined ? [] : [{ ...change, name }];
    });
    return {
      sections: changes.map(({ name }) => name),
      reboot: changes.flatMap(({ reboot }) => reboot).sort(),
      diff: changes.length === 0 ? '' : unified(changes),
    };
  }

  private changeOf(group: string, name: string, before?: Section, after?: Section): Change | undefined {
    const key = `${name} ${this.idOf(before)} ${this.idOf(after)}`;
    if (this.changes.has(key)) {
      return this.changes.get(key);
    }
    const change = compareSections(name, before, after);
    const isLong = change !== undefined && JSON.stringify(change.hunks).length > MAX_REPEATED_CHARACTERS;
    this.changes.set(
      key,
      isLong ? { ...change, hunks: [note(`${name}: the same change as for ${group}`)] } : change,
    );
    return change;
  }

  private idOf(section: Section | undefined): number {
    const id = this.ids.get(section?.value) ?? this.ids.size;
    this.ids.set(section?.value, id);
    return id;
  }
}

function sectionsOf(documents: readonly ConfigMap[]): Map<string, Section> {
  const ofField = ([top, fields]: [string, ConfigValue]): [string, Section][] =>
    isMap(fields)
      ? Object.entries(fields).map(([key, value]) => [
          `${top}.${key}`,
          { value, document: { [top]: { [key]: value } } },
        ])
      : [[top, { value: fields, document: { [top]: fields } }]];
  return new Map(
    documents.flatMap((document): [string, Section][] =>
      isV1Alpha1(document)
        ? Object.entries(document).flatMap(ofField)
        : [[describeDocument(identityOf(document)), { value: document, document }]],
    ),
  );
}

function compareSections(name: string, before?: Section, after?: Section): Change | undefined {
  const [olds = [], news = []] = [before, after].map((section) =>
    section === undefined ? [] : [section.document],
  );
  if (before?.value === after?.value || JSON.stringify(olds) === JSON.stringify(news)) {
    return undefined;
  }
  // When a config section is added or removed, keep its parent key on both sides of the diff.
  const parent = /^(machine|cluster)\./.exec(name)?.[1];
  const empty = parent === undefined ? '' : `${parent}:\n`;
  const [left = '', right = ''] = [olds, news].map(
    (documents) => redactConfig(printConfigDocuments(documents)) || empty,
  );
  const patch = structuredPatch('', '', left, right, undefined, undefined, {
    context: 3,
    maxEditLength: MAX_EDITS,
  });
  return { reboot: fieldsThatReboot(olds, news), hunks: patch?.hunks ?? [replacement(left, right)] };
}

const note = (text: string): StructuredPatchHunk => ({
  oldStart: 1,
  oldLines: 1,
  newStart: 1,
  newLines: 1,
  lines: [` # ${text}`],
});

function replacement(before: string, after: string): StructuredPatchHunk {
  const marked = (sign: string, text: string): string[] =>
    text
      .split('\n')
      .slice(0, -1)
      .map((line) => sign + line);
  const removed = marked('-', before);
  const added = marked('+', after);
  return {
    oldStart: 1,
    oldLines: removed.length,
    newStart: 1,
    newLines: added.length,
    lines: [...removed, ...added],
  };
}

function unified(changes: readonly Change[]): string {
  if (changes.every(({ hunks }) => hunks.length === 0)) {
    return '(a redacted value changed)\n';
  }
  const hunks: StructuredPatchHunk[] = [];
  for (const change of changes) {
    const { oldStart = 1, oldLines = 0, newStart = 1, newLines = 0 } = hunks.at(-1) ?? {};
    for (const hunk of change.hunks.length > 0 ? change.hunks : [note('a redacted value changed')]) {
      hunks.push({
        ...hunk,
        oldStart: hunk.oldStart + oldStart + oldLines - 1,
        newStart: hunk.newStart + newStart + newLines - 1,
      });
    }
  }
  return formatPatch({
    oldFileName: 'before',
    newFileName: 'after',
    oldHeader: undefined,
    newHeader: undefined,
    hunks,
  });
}
