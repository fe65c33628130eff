/** Finds the settings that all machines of a set have, however their patches divide them. */
import type { Document } from 'yaml';
import { sortKeys } from '../../shared/sort-keys';
import { listFields, type Judge, type PatchField } from './filter-patch';

/** A part of a named document, such as a volume or a firewall rule, may mean something else than the whole. */
const isSetting = ({ path, name, isLeaf }: PatchField): boolean =>
  name === '' ? isLeaf : !path.includes('.');

const textOf = ({ value }: PatchField): string => JSON.stringify(sortKeys(value));

/** Patches append to a list and merge into a named document, so those never take the place of an earlier one. */
const keyOf = (field: PatchField): string =>
  field.isItem || field.name !== '' ? `${field.path} ${textOf(field)}` : field.path;

/** `machines` has the documents of each machine's patches, in order. The judge objects to what they do not share. */
export function judgeShared(machines: readonly (readonly Document[])[]): Judge {
  const settings = machines.map(
    (documents) =>
      new Map(
        listFields(documents)
          .filter(isSetting)
          .map((field) => [keyOf(field), textOf(field)]),
      ),
  );
  return (field) => {
    if (!isSetting(field)) {
      return undefined;
    }
    const values = new Set(settings.map((one) => one.get(keyOf(field))));
    if (values.size === 1) {
      return undefined;
    }
    return values.has(undefined)
      ? 'not all machines of its set have this value'
      : 'the machines of its set have different values';
  };
}
