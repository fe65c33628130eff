/** Talos's strategic merge of a patch into a machine config: scalars win, mappings merge, lists append. */
import { DomainError } from '../../shared/errors';
import { sortKeys } from '../../shared/sort-keys';
import {
  identityOf,
  isMap,
  NumberText,
  sameDocument,
  type ConfigMap,
  type ConfigValue,
} from '../config-document';
import { shapeAt } from '../schema/document-fields';
import { mergeRule, type MergeRule } from './merge-rules';
import { applyDeletes, splitDeletes } from './patch-deletes';

type ElementRule = Extract<MergeRule, { readonly keys: readonly string[] }>;

interface Place {
  readonly kind: string;
  readonly path: readonly string[];
}

/**
 * Merges a patch into a config. Documents match by apiVersion, kind and name, and unmatched ones are appended. `$patch:
 * delete` runs first. Throws DomainError `invalid` if the patch deletes a missing value or changes a type.
 */
export function mergeDocuments(documents: readonly ConfigMap[], patch: readonly ConfigMap[]): ConfigMap[] {
  let result = [...documents];
  for (const document of patch) {
    const { deletes, rest } = splitDeletes(document);
    result = applyDeletes(result, deletes);
    result = rest === undefined ? result : mergeDocument(result, rest);
  }
  return result;
}

function mergeDocument(documents: readonly ConfigMap[], patch: ConfigMap): ConfigMap[] {
  const identity = identityOf(patch);
  const index = documents.findIndex((d) => sameDocument(identityOf(d), identity));
  const target = documents[index];
  if (target === undefined) {
    return [...documents, patch];
  }
  return documents.with(index, mergeMaps(target, patch, { kind: identity.kind, path: [] }));
}

function mergeMaps(left: ConfigMap, right: ConfigMap, at: Place): ConfigMap {
  const merged = Object.entries(right).map(([key, value]): [string, ConfigValue] => {
    const before = Object.hasOwn(left, key) ? left[key] : undefined;
    return [key, mergeValues(before, value, { ...at, path: [...at.path, key] })];
  });
  // Build the mapping with Object.fromEntries, so that a key named `__proto__` cannot change its prototype.
  return Object.fromEntries([...Object.entries(left), ...merged]);
}

function mergeValues(left: ConfigValue | undefined, right: ConfigValue, at: Place): ConfigValue {
  const rule = mergeRule(at.kind, at.path);
  if (left === undefined || left === null) {
    // Talos merges list items that have the same key, even when both come from the same patch.
    return Array.isArray(right) && rule !== undefined ? mergeLists([], right, rule, at) : right;
  }
  if (right === null) {
    return left;
  }
  if (Array.isArray(left) && Array.isArray(right)) {
    return mergeLists(left, right, rule, at);
  }
  if (isMap(left) && isMap(right)) {
    return mergeMappings(left, right, rule, at);
  }
  if (isScalar(left) && isScalar(right)) {
    return isZero(right, at) ? left : right;
  }
  throw conflict(at, `${describeType(right)} cannot be merged into ${describeType(left)}`);
}

function mergeMappings(left: ConfigMap, right: ConfigMap, rule: MergeRule | undefined, at: Place): ConfigMap {
  switch (rule?.how) {
    case 'replace':
      return Object.keys(right).length === 0 ? left : right;
    case 'replace-entries':
      return { ...left, ...right };
    default:
      return mergeMaps(left, right, at);
  }
}

function mergeLists(
  left: ConfigValue[],
  right: ConfigValue[],
  rule: MergeRule | undefined,
  at: Place,
): ConfigValue[] {
  switch (rule?.how) {
    case 'replace':
      return right;
    case 'by-key':
    case 'replace-by-key':
      return right.reduce<ConfigValue[]>((list, element) => mergeElement(list, element, rule, at), left);
    default:
      return [...left, ...right];
  }
}

function mergeElement(
  list: ConfigValue[],
  element: ConfigValue,
  rule: ElementRule,
  at: Place,
): ConfigValue[] {
  const index = list.findIndex((other) => isSameElement(other, element, rule.keys));
  const target = list[index];
  if (!isMap(target) || !isMap(element)) {
    return [...list, element];
  }
  const merged =
    rule.how === 'by-key' ? mergeMaps(target, element, { ...at, path: [...at.path, '[]'] }) : element;
  return list.with(index, merged);
}

function isSameElement(left: ConfigValue, right: ConfigValue, keys: readonly string[]): boolean {
  if (!isMap(left) || !isMap(right)) {
    return false;
  }
  const key = keys.find((k) => Object.hasOwn(right, k) && right[k] !== '' && right[k] !== null);
  return key !== undefined && JSON.stringify(sortKeys(left[key])) === JSON.stringify(sortKeys(right[key]));
}

function isScalar(value: ConfigValue): boolean {
  return !Array.isArray(value) && !isMap(value);
}

/** Talos ignores Go zero values in a patch. `false` is not one of them, nor is `0` in a string field. */
function isZero(value: ConfigValue, { kind, path }: Place): boolean {
  // In ZswapConfig and BondConfig, Talos stores numbers as pointers, so 0 differs from unset.
  const isOptional = kind === 'ZswapConfig' || (kind === 'BondConfig' && path[0] !== 'mtu');
  const isNought = !isOptional && (value === 0 || (value instanceof NumberText && Number(value.text) === 0));
  return value === '' || (isNought && ['integer', 'any'].includes(shapeAt(kind, path)?.kind ?? 'text'));
}

function describeType(value: ConfigValue): string {
  if (Array.isArray(value)) {
    return 'a list';
  }
  return isMap(value) ? 'a mapping' : 'a scalar';
}

function conflict({ kind, path }: Place, reason: string): DomainError {
  const where = [...(kind === '' ? [] : [kind]), ...path].join('.');
  return new DomainError('invalid', 'PATCH_TYPE_MISMATCH', `${where}: ${reason}`);
}
