/** Rewrites the Talos 1.14 documents of a patch as the v1alpha1 fields that Quorate's base config has. */
import { identityOf, isMap, isV1Alpha1, type ConfigMap, type ConfigValue } from '../config-document';
import { mergeRule } from '../merge/merge-rules';
import { DOCUMENT_EQUIVALENTS, equivalentOf } from './document-equivalents';
import {
  hasDeletion,
  isDeletion,
  nested,
  NoEquivalent,
  ofKind,
  writtenAt,
  type DocumentEquivalent,
  type Effect,
  type FieldEquivalents,
  type Settings,
  type Surroundings,
} from './equivalent';

/** A part of a patch that v1alpha1 cannot express. */
export interface Untranslatable {
  /** The document's kind, and the field if only that is meant. */
  readonly path: string;
  readonly isDeletion: boolean;
  readonly remedy: string;
}

export interface Translation {
  /** The v1alpha1 documents, and then those that need no translation. */
  readonly documents: ConfigMap[];
  readonly untranslatable: readonly Untranslatable[];
}

export interface PatchSurroundings extends Surroundings {
  /** The patch reaches a managed control plane, which never gets these documents themselves. */
  readonly isHosted: boolean;
}

interface FieldEffect {
  readonly path: readonly string[];
  readonly effect: Effect;
}

interface Parts {
  readonly effects: readonly (Settings | Settings[])[];
  readonly kept: readonly ConfigMap[];
  readonly untranslatable: readonly Untranslatable[];
}

export const mayNeedTranslation = (text: string): boolean =>
  Object.keys(DOCUMENT_EQUIVALENTS).some((kind) => text.includes(kind));

/** Undefined if the patch has nothing to translate. */
export function translateDocuments(
  patch: readonly ConfigMap[],
  around: PatchSurroundings,
): Translation | undefined {
  const parts = patch.map((document, index) => {
    const equivalent = equivalentOf(identityOf(document).kind);
    return equivalent && !isUsedItself(document, equivalent, around)
      ? translateDocument(document, equivalent, {
          ...around,
          earlier: [...around.earlier, ...patch.slice(0, index)],
        })
      : undefined;
  });
  if (parts.every((one) => one === undefined)) {
    return undefined;
  }
  const fields = patch.flatMap((document, index) =>
    isV1Alpha1(document) ? [document] : (parts[index]?.effects ?? []).flat().flatMap(nested),
  );
  const others = patch.flatMap(
    (document, index) => parts[index]?.kept ?? (isV1Alpha1(document) ? [] : [document]),
  );
  // A patch needs at least one document, and this one changes nothing.
  const empty = { version: 'v1alpha1' };
  const hasSteps = parts.some((one) =>
    one?.effects.some((steps) => Array.isArray(steps) && steps.length > 1),
  );
  const main = hasSteps
    ? fields
    : [fields.reduce<ConfigValue>((all, one) => combine(all, one, []), empty) as ConfigMap];
  return {
    documents: [...main, ...others],
    untranslatable: parts.flatMap((one) => one?.untranslatable ?? []),
  };
}

/** A deletion inside a document that the config lacks would still do nothing, so it is always translated. */
const isUsedItself = (
  document: ConfigMap,
  { replaces }: DocumentEquivalent,
  { all, isHosted }: PatchSurroundings,
): boolean =>
  !isHosted && writtenAt(all, replaces).some(isDeletion) && (isDeletion(document) || !hasDeletion(document));

/** Where a document is deleted, Talos uses the v1alpha1 section, which Quorate's config has anyway. */
export function translateDeletion(
  document: ConfigMap,
  { deleted }: DocumentEquivalent,
  around: Surroundings,
): Effect {
  if (deleted !== undefined) {
    return deleted(document, around);
  }
  const { kind } = identityOf(document);
  return ofKind(around.earlier, kind).every(isDeletion)
    ? {}
    : new NoEquivalent(`Move the earlier ${kind} to the patches of the sets that keep it.`);
}

function translateDocument(
  document: ConfigMap,
  equivalent: DocumentEquivalent,
  around: PatchSurroundings,
): Parts | undefined {
  const { apiVersion = '', kind = '', ...fields } = document;
  const isDeleted = isDeletion(document);
  const whole = isDeleted
    ? translateDeletion(document, equivalent, around)
    : (equivalent.present?.(document, around) ?? {});
  const ofFields = isDeleted ? [] : translateFields(fields, equivalent.fields, document, around);
  const found = [{ path: [], effect: whole }, ...ofFields];
  const effects = found.flatMap(({ effect }) => (effect instanceof NoEquivalent ? [] : [effect]));
  if (equivalent.keepsOtherFields) {
    const others = Object.entries(fields).filter(([field]) => !Object.hasOwn(equivalent.fields, field));
    const kept = others.length === 0 ? [] : [{ apiVersion, kind, ...Object.fromEntries(others) }];
    return isDeleted || others.length < ofFields.length ? { effects, kept, untranslatable: [] } : undefined;
  }
  const { kind: name } = identityOf(document);
  const otherwise = around.isHosted
    ? 'Remove it.'
    : `Remove it. Or delete ${equivalent.replaces} with $patch: delete, and write all its settings as documents.`;
  const untranslatable = found.flatMap(({ path, effect }) =>
    effect instanceof NoEquivalent
      ? {
          path: [name, ...path, effect.below ?? []].flat().join('.'),
          isDeletion: isDeleted,
          remedy: effect.remedy ?? otherwise,
        }
      : [],
  );
  return { effects, kept: [], untranslatable };
}

function translateFields(
  fields: ConfigMap,
  equivalents: FieldEquivalents,
  document: ConfigMap,
  around: Surroundings,
): FieldEffect[] {
  return Object.entries(fields).flatMap(([field, value]): FieldEffect[] => {
    const target = Object.hasOwn(equivalents, field) ? equivalents[field] : undefined;
    if (typeof target === 'string') {
      return [{ path: [field], effect: { [target]: value } }];
    }
    if (typeof target === 'function') {
      return [{ path: [field], effect: target(value, document, around) }];
    }
    if (target === undefined || !(isMap(value) || value === null)) {
      return [{ path: [field], effect: new NoEquivalent() }];
    }
    return translateFields(value ?? {}, target, document, around).map(({ path, effect }) => ({
      path: [field, ...path],
      effect,
    }));
  });
}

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
