/** Lists the fields that a sync would change. Patches and manifests appear by name, without content. */
import type { ClusterSpec } from './cluster-spec';
import { isRecord } from '../shared/records';

export interface SpecChange {
  readonly path: string;
  readonly change: 'added' | 'removed' | 'changed';
  readonly before?: string;
  readonly after?: string;
}

const HIDDEN = new Set(['content', 'written']);
const KEYED_BY = ['name', 'machineId'] as const;

export function diffClusterSpec(before: ClusterSpec, after: ClusterSpec): SpecChange[] {
  return diff('', before, after, false);
}

function diff(path: string, before: unknown, after: unknown, isHidden: boolean): SpecChange[] {
  if (isRecord(before) && isRecord(after)) {
    // A key may be a name such as `constructor`, which every object inherits.
    const was = new Map(Object.entries(before));
    const is = new Map(Object.entries(after));
    const keys = [...new Set([...was.keys(), ...is.keys()])].sort();
    return keys.flatMap((key) =>
      diff(path === '' ? key : `${path}.${key}`, was.get(key), is.get(key), HIDDEN.has(key)),
    );
  }
  if (before === after) {
    return [];
  }
  if (before === undefined || after === undefined) {
    return [{ path, change: before === undefined ? 'added' : 'removed', ...shown(before, after, isHidden) }];
  }
  const left = comparable(before);
  const right = comparable(after);
  if (isRecord(left) && isRecord(right)) {
    return [...diff(path, left, right, isHidden), ...reordered(path, left, right)];
  }
  return [{ path, change: 'changed', ...shown(before, after, isHidden) }];
}

/** Lists of named items are compared by name, so that an insertion does not change all later items. */
function comparable(value: unknown): unknown {
  if (!Array.isArray(value) || value.length === 0) {
    return Array.isArray(value) ? {} : value;
  }
  const entries = value.map((item: unknown, index) => [keyOf(item) ?? String(index), item] as const);
  return Object.fromEntries(entries);
}

/** Reports a changed order, because it decides the weight of patches. */
function reordered(
  path: string,
  left: Record<string, unknown>,
  right: Record<string, unknown>,
): SpecChange[] {
  const kept = Object.keys(left).filter((key) => Object.hasOwn(right, key));
  const now = Object.keys(right).filter((key) => Object.hasOwn(left, key));
  return kept.join('\n') === now.join('\n')
    ? []
    : [{ path, change: 'changed', before: kept.join(', '), after: now.join(', ') }];
}

function keyOf(item: unknown): string | undefined {
  if (!isRecord(item)) {
    return typeof item === 'string' ? item : undefined;
  }
  const key = KEYED_BY.map((name) => item[name]).find((name) => typeof name === 'string');
  return typeof key === 'string' ? key : undefined;
}

function shown(before: unknown, after: unknown, isHidden: boolean): Pick<SpecChange, 'before' | 'after'> {
  const isPlain = (value: unknown): value is string | number | boolean =>
    ['string', 'number', 'boolean'].includes(typeof value);
  const text = (value: unknown): string | undefined =>
    !isHidden && isPlain(value) ? String(value).slice(0, 200) : undefined;
  const left = text(before);
  const right = text(after);
  return {
    ...(left === undefined ? {} : { before: left }),
    ...(right === undefined ? {} : { after: right }),
  };
}
