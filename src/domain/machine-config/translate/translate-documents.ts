/** Rewrites the Talos 1.14 documents of a patch as the v1alpha1 fields that Quorate's base config has. */
import { identityOf, isMap, isV1Alpha1, valueAt, type ConfigMap, type ConfigValue } from '../config-document';
import { mergeRule } from '../merge/merge-rules';
import {
  DOCUMENT_EQUIVALENTS,
  isDeletion,
  type DocumentEquivalent,
  type Settings,
} from './document-equivalents';

/** A part of a patch that v1alpha1 cannot express. */
export interface Untranslatable {
  /** The document's kind, and the field if only that is meant. */
  readonly path: string;
  readonly isDeletion?: true;
  /** Where v1alpha1 has related settings. */
  readonly instead: string;
}

export interface Translation {
  /** At most one v1alpha1 document, and then the documents that need no translation. */
  readonly documents: ConfigMap[];
  readonly untranslatable: readonly Untranslatable[];
}

interface Parts {
  readonly settings: readonly Settings[];
  readonly kept: readonly ConfigMap[];
  readonly untranslatable: readonly Untranslatable[];
}

export const mayNeedTranslation = (text: string): boolean =>
  Object.keys(DOCUMENT_EQUIVALENTS).some((kind) => text.includes(kind));

/**
 * Undefined if the patch has nothing to translate.
 * @param all the documents of all the template's patches.
 */
export function translateDocuments(
  patch: readonly ConfigMap[],
  all: readonly ConfigMap[],
): Translation | undefined {
  const parts = patch.map((document) => {
    const { kind } = identityOf(document);
    const equivalent = Object.hasOwn(DOCUMENT_EQUIVALENTS, kind) ? DOCUMENT_EQUIVALENTS[kind] : undefined;
    return equivalent && !isUsedItself(document, equivalent, all)
      ? translateDocument(document, equivalent)
      : undefined;
  });
  if (parts.every((one) => one === undefined)) {
    return undefined;
  }
  const fields = patch.flatMap((document, index) =>
    isV1Alpha1(document) ? [document] : (parts[index]?.settings ?? []).flatMap(nested),
  );
  const others = patch.flatMap(
    (document, index) => parts[index]?.kept ?? (isV1Alpha1(document) ? [] : [document]),
  );
  // A patch needs at least one document, and this one changes nothing.
  const main = fields.reduce<ConfigValue>((all, one) => combine(all, one, []), { version: 'v1alpha1' });
  return {
    documents: [main as ConfigMap, ...others],
    untranslatable: parts.flatMap((one) => one?.untranslatable ?? []),
  };
}

/** A deletion inside a document that the config lacks would still do nothing, so it is always translated. */
const isUsedItself = (
  document: ConfigMap,
  { replaces }: DocumentEquivalent,
  all: readonly ConfigMap[],
): boolean =>
  all.some((other) => isV1Alpha1(other) && isDeletion(valueAt(other, replaces))) &&
  (isDeletion(document) || !JSON.stringify(document).includes('"$patch"'));

function translateDocument(document: ConfigMap, equivalent: DocumentEquivalent): Parts | undefined {
  const { kind, name } = identityOf(document);
  const {
    replaces,
    instead = replaces,
    deleted,
    present = (): Settings => ({}),
    keepsOtherFields,
  } = equivalent;
  const whole = isDeletion(document) ? deleted?.(name) : present(document);
  if (whole === undefined) {
    const untranslatable = [
      { path: kind, instead, ...(isDeletion(document) && { isDeletion: true as const }) },
    ];
    return { settings: [], kept: [], untranslatable };
  }
  if (isDeletion(document)) {
    return { settings: [whole], kept: keepsOtherFields ? [document] : [], untranslatable: [] };
  }
  const parts = translateFields(document, equivalent);
  return parts && { ...parts, settings: [whole, ...parts.settings] };
}

function translateFields(document: ConfigMap, equivalent: DocumentEquivalent): Parts | undefined {
  const { apiVersion = '', kind = '', ...fields } = document;
  const settings: Settings[] = [];
  const others: [string, ConfigValue][] = [];
  for (const [field, value] of Object.entries(fields)) {
    const target = Object.hasOwn(equivalent.fields, field) ? equivalent.fields[field] : undefined;
    const found = typeof target === 'string' ? { [target]: value } : target?.(value, document);
    if (found === undefined) {
      others.push([field, value]);
    } else {
      settings.push(found);
    }
  }
  if (equivalent.keepsOtherFields) {
    const kept = others.length === 0 ? [] : [{ apiVersion, kind, ...Object.fromEntries(others) }];
    return settings.length === 0 ? undefined : { settings, kept, untranslatable: [] };
  }
  const { replaces, instead = replaces } = equivalent;
  const untranslatable = others.map(([field]) => ({
    path: `${identityOf(document).kind}.${field}`,
    instead,
  }));
  return { settings, kept: [], untranslatable };
}

const nested = (settings: Settings): ConfigValue[] =>
  Object.entries(settings).map(([path, value]) =>
    path.split('.').reduceRight<ConfigValue>((inner, key) => ({ [key]: inner }), value),
  );

/** Joins two parts of one patch. Unlike a merge into a config, it keeps their `$patch: delete` directives. */
function combine(left: ConfigValue | undefined, right: ConfigValue, path: readonly string[]): ConfigValue {
  if (mergeRule('', path)?.how === 'replace' || isDeletion(left) || isDeletion(right)) {
    return right;
  }
  if (Array.isArray(left) && Array.isArray(right)) {
    return path.at(-2) === 'extraArgs' ? right : [...left, ...right];
  }
  if (!isMap(left) || !isMap(right)) {
    return right;
  }
  const combined = Object.entries(right).map(([key, value]): [string, ConfigValue] => [
    key,
    combine(Object.hasOwn(left, key) ? left[key] : undefined, value, [...path, key]),
  ]);
  return Object.fromEntries([...Object.entries(left), ...combined]);
}
