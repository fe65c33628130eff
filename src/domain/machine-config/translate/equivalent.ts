/** How a Talos 1.14 document is written as v1alpha1 fields. */
import { isMap, isV1Alpha1, valueAt, type ConfigMap, type ConfigValue } from '../config-document';

/** Values for v1alpha1 fields, by their dotted paths. */
export type Settings = Readonly<Record<string, ConfigValue>>;

/** v1alpha1 cannot express a setting. */
export class NoEquivalent {
  constructor(
    /** By default, the remedy is to remove the setting or to use the document itself. */
    readonly remedy?: string,
    /** The setting's path below the field or document that was translated. */
    readonly below?: string,
  ) {}
}

/** The items of a list are applied one after the other, so that one can delete what the next sets again. */
export type Effect = Settings | Settings[] | NoEquivalent;

/** The documents around one that is translated, as they were written. */
export interface Surroundings {
  /** Those that its machines get before it. */
  readonly earlier: readonly ConfigMap[];
  /** Those of all the template's patches. */
  readonly all: readonly ConfigMap[];
  /** Workers get it too, whose config has no settings of control-plane components. */
  readonly reachesWorkers: boolean;
}

export const ALONE: Surroundings = { earlier: [], all: [], reachesWorkers: false };

export type Translate = (value: ConfigValue, document: ConfigMap, around: Surroundings) => Effect;

/** By each field's name: its path in v1alpha1, a function, or the fields below it. */
export interface FieldEquivalents {
  readonly [field: string]: string | Translate | FieldEquivalents;
}

export interface DocumentEquivalent {
  /** The v1alpha1 section that Talos refuses beside the document. A template that deletes it uses the document itself. */
  readonly replaces: string;
  readonly fields: FieldEquivalents;
  /** For a field with a function: the v1alpha1 field that has the same keys, and so the same reserved ones. */
  readonly judgedAs?: Readonly<Record<string, string>>;
  /** What the document sets by its presence. */
  readonly present?: (document: ConfigMap, around: Surroundings) => Effect;
  /** `present` translates all fields together. */
  readonly isWhole?: true;
  /** What deleting the document means. By default, that only selects the v1alpha1 form. */
  readonly deleted?: (document: ConfigMap, around: Surroundings) => Effect;
  /** The document's other fields need no translation, and stay in it. */
  readonly keepsOtherFields?: true;
}

export const DELETE: ConfigMap = { $patch: 'delete' };

export const isDeletion = (value: ConfigValue | undefined): boolean =>
  isMap(value) && value['$patch'] === 'delete';

export const hasDeletion = (value: ConfigValue): boolean => JSON.stringify(value).includes('"$patch"');

export const wholeDocument = (
  ...names: readonly string[]
): Pick<DocumentEquivalent, 'fields' | 'isWhole'> => ({
  fields: Object.fromEntries(names.map((name) => [name, () => ({})])),
  isWhole: true,
});

export const ofKind = (documents: readonly ConfigMap[], kind: ConfigValue | undefined): ConfigMap[] =>
  documents.filter((document) => document['kind'] === kind);

/** The values that the v1alpha1 documents give a field. */
export const writtenAt = (documents: readonly ConfigMap[], path: string): ConfigValue[] =>
  documents.filter(isV1Alpha1).flatMap((document) => {
    const value = valueAt(document, path);
    return value === undefined ? [] : [value];
  });

/** Removes a mapping's keys whether it has them or not. Talos's merge refuses to delete a key that is missing. */
export const withoutKeys = (path: string, keys: readonly string[]): Settings[] =>
  ['unset', DELETE].map((value) => ({ [path]: Object.fromEntries(keys.map((key) => [key, value])) }));

/** Writes settings as v1alpha1 documents, one for each. */
export const nested = (settings: Settings): ConfigMap[] =>
  Object.entries(settings).map(
    ([path, value]) =>
      path.split('.').reduceRight<ConfigValue>((inner, key) => ({ [key]: inner }), value) as ConfigMap,
  );
