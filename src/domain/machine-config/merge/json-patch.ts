/** Applies a JSON patch (RFC 6902). Talos accepts one only for a single-document config. */
import { DomainError } from '../../shared/errors';
import { isMap, NumberText, type ConfigMap, type ConfigValue } from '../config-document';
import { parsePointer } from './json-pointer';

export const JSON_PATCH_OPS = ['add', 'remove', 'replace', 'move', 'copy', 'test'] as const;
type JsonPatchOp = (typeof JSON_PATCH_OPS)[number];

/** Limits how many values a JSON patch's `copy` operations may add: repeated copies grow a config exponentially. */
const MAX_COPIED_VALUES = 10_000;

type Pointer = readonly string[];

interface Operation {
  readonly op: JsonPatchOp;
  readonly path: Pointer;
  readonly from: Pointer | undefined;
  readonly value: ConfigValue | undefined;
  /** The JSON patch operation and its path, as error messages show them. */
  readonly name: string;
}

/**
 * Applies all operations of a JSON patch in order, or none. Throws DomainError `invalid` for a config with several
 * documents, or an operation that is malformed or does not apply.
 */
export function applyJsonPatch(
  documents: readonly ConfigMap[],
  operations: readonly ConfigValue[],
): ConfigMap[] {
  const [target, ...others] = documents;
  if (target === undefined || others.length > 0) {
    const message = 'JSON6902 patches are not supported for multi-document machine configuration';
    throw new DomainError('invalid', 'JSON_PATCH_UNSUPPORTED', message, {
      help: 'Write it as a strategic merge patch.',
    });
  }
  const budget = { copied: 0 };
  const result = operations
    .map(readOperation)
    .reduce<ConfigValue>((config, operation) => applyOperation(config, operation, budget), target);
  if (!isMap(result)) {
    throw refused('the result is not a mapping');
  }
  return [result];
}

function readOperation(written: ConfigValue, index: number): Operation {
  const entry = (key: string): ConfigValue | undefined =>
    isMap(written) && Object.hasOwn(written, key) ? written[key] : undefined;
  const op = JSON_PATCH_OPS.find((known) => known === entry('op'));
  const name = `operation ${index} (${op ?? 'unknown op'} ${textOf(entry('path'))})`;
  const pointer = (key: string): Pointer => {
    const text = entry(key);
    const parsed = typeof text === 'string' ? parsePointer(text) : undefined;
    if (parsed === undefined) {
      throw refused(`${name}: ${key} must be a JSON pointer, such as /machine/sysctls`);
    }
    return parsed;
  };
  if (op === undefined) {
    throw refused(`${name}: op must be one of ${JSON_PATCH_OPS.join(', ')}`);
  }
  const value = entry('value');
  if (value === undefined && (op === 'add' || op === 'replace' || op === 'test')) {
    throw refused(`${name}: value is missing`);
  }
  return {
    op,
    name,
    value,
    path: pointer('path'),
    from: op === 'move' || op === 'copy' ? pointer('from') : undefined,
  };
}

function applyOperation(
  config: ConfigValue,
  { op, path, from = [], value = null, name }: Operation,
  budget: { copied: number },
): ConfigValue {
  switch (op) {
    case 'add':
      return add(config, path, value, name);
    case 'remove':
      return remove(config, path, name);
    case 'replace':
      valueAt(config, path, name);
      return path.length === 0 ? value : add(remove(config, path, name), path, value, name);
    case 'move':
      if (from.length < path.length && from.every((step, i) => step === path[i])) {
        throw refused(`${name}: a value cannot move into itself`);
      }
      return add(remove(config, from, name), path, valueAt(config, from, name), name);
    case 'copy': {
      const copied = valueAt(config, from, name);
      budget.copied += countValues(copied);
      if (budget.copied > MAX_COPIED_VALUES) {
        throw refused(`${name}: copies more than ${MAX_COPIED_VALUES} values`);
      }
      return add(config, path, copied, name);
    }
    case 'test':
      if (!isSame(valueAt(config, path, name), value)) {
        throw refused(`${name}: the value does not match`);
      }
      return config;
  }
}

function add(target: ConfigValue, [step, ...deeper]: Pointer, value: ConfigValue, name: string): ConfigValue {
  if (step === undefined) {
    return value;
  }
  if (Array.isArray(target)) {
    const index = step === '-' && deeper.length === 0 ? target.length : indexOf(step, name);
    if (deeper.length === 0) {
      return index <= target.length ? target.toSpliced(index, 0, value) : absent(name, step);
    }
    return index < target.length
      ? target.with(index, add(target[index] ?? null, deeper, value, name))
      : absent(name, step);
  }
  if (!isMap(target)) {
    return absent(name, step);
  }
  if (deeper.length === 0) {
    return withEntry(target, step, value);
  }
  return withEntry(target, step, add(memberOf(target, step, name), deeper, value, name));
}

function remove(target: ConfigValue, [step, ...deeper]: Pointer, name: string): ConfigValue {
  if (step === undefined) {
    throw refused(`${name}: the whole config cannot be removed`);
  }
  const inner = memberOf(target, step, name);
  if (Array.isArray(target)) {
    const index = indexOf(step, name);
    return deeper.length === 0 ? target.toSpliced(index, 1) : target.with(index, remove(inner, deeper, name));
  }
  const map = target as ConfigMap;
  return deeper.length === 0
    ? Object.fromEntries(Object.entries(map).filter(([key]) => key !== step))
    : withEntry(map, step, remove(inner, deeper, name));
}

const valueAt = (target: ConfigValue, pointer: Pointer, name: string): ConfigValue =>
  pointer.reduce((at, step) => memberOf(at, step, name), target);

/** Reads an object's own properties only, so that the patch paths `/constructor` and `/__proto__` are ordinary keys. */
function memberOf(target: ConfigValue, step: string, name: string): ConfigValue {
  if (Array.isArray(target)) {
    const index = indexOf(step, name);
    return index < target.length ? (target[index] ?? null) : absent(name, step);
  }
  return isMap(target) && Object.hasOwn(target, step) ? (target[step] as ConfigValue) : absent(name, step);
}

/** Copy the mapping with Object.fromEntries, so that a key named `__proto__` cannot change its prototype. */
const withEntry = (map: ConfigMap, key: string, value: ConfigValue): ConfigMap =>
  Object.hasOwn(map, key)
    ? Object.fromEntries(Object.entries(map).map(([k, v]) => [k, k === key ? value : v]))
    : Object.fromEntries([...Object.entries(map), [key, value]]);

function indexOf(step: string, name: string): number {
  if (!/^(?:0|[1-9]\d{0,8})$/.test(step)) {
    throw refused(`${name}: "${step}" is not a valid list index`);
  }
  return Number(step);
}

function absent(name: string, step: string): never {
  throw refused(`${name}: "${step}" not found`);
}

function isSame(a: ConfigValue, b: ConfigValue): boolean {
  if (Array.isArray(a) && Array.isArray(b)) {
    return a.length === b.length && a.every((item, i) => isSame(item, b[i] ?? null));
  }
  if (isMap(a) && isMap(b)) {
    const keys = Object.keys(a);
    return (
      keys.length === Object.keys(b).length &&
      keys.every((key) => Object.hasOwn(b, key) && isSame(a[key] ?? null, b[key] ?? null))
    );
  }
  return numberOf(a) === numberOf(b);
}

/** JSON patch compares numbers by value, not by spelling. */
const numberOf = (value: ConfigValue): ConfigValue =>
  value instanceof NumberText ? Number(value.text.replaceAll('_', '')) : value;

function countValues(value: ConfigValue): number {
  const inner = Array.isArray(value) ? value : isMap(value) ? Object.values(value) : [];
  return inner.reduce<number>((sum, child) => sum + countValues(child), 1);
}

const textOf = (value: ConfigValue | undefined): string =>
  typeof value === 'string' ? value.slice(0, 200) : '';

const refused = (message: string): DomainError => new DomainError('invalid', 'JSON_PATCH_REFUSED', message);
