/** Server-side apply: field ownership, conflicts between managers, and removal of fields no longer applied. */
import { isJsonObject, type JsonObject, type KubeObject, type ManagedFields } from './kube-object';
import { mergePatch } from './merge-patches';
import { StatusError } from './status-error';

/** Identity and server-managed fields, which no field manager owns. */
const UNOWNED = [
  'apiVersion',
  'kind',
  'status',
  'metadata.name',
  'metadata.namespace',
  'metadata.managedFields',
  'metadata.uid',
  'metadata.resourceVersion',
  'metadata.creationTimestamp',
  'metadata.generation',
];

export interface Write {
  readonly manager: string;
  readonly now: string;
}

export interface ApplyRequest extends Write {
  readonly force: boolean;
}

/** Builds managedFields as nested `f:` keys. A list is one leaf. */
function ownedFields(value: unknown, path = ''): JsonObject {
  const out: JsonObject = {};
  if (!isJsonObject(value)) {
    return out;
  }
  for (const [key, child] of Object.entries(value)) {
    const at = path === '' ? key : `${path}.${key}`;
    const fields = ownedFields(child, at);
    const onlyNames = at === 'metadata' && Object.keys(fields).length === 0;
    if (!UNOWNED.includes(at) && !onlyNames) {
      out[`f:${key}`] = fields;
    }
  }
  return out;
}

function leaves(fields: JsonObject, path: readonly string[] = []): string[][] {
  return Object.entries(fields).flatMap(([key, child]) => {
    const at = [...path, key.replace(/^f:/, '')];
    return isJsonObject(child) && Object.keys(child).length > 0 ? leaves(child, at) : [at];
  });
}

const valueAt = (value: unknown, path: readonly string[]): unknown =>
  path.reduce<unknown>((at, key) => (isJsonObject(at) ? at[key] : undefined), value);

const same = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

const nested = (path: readonly string[], leaf: unknown): unknown =>
  [...path].reverse().reduce<unknown>((inner, key) => ({ [key]: inner }), leaf);

/** A merge patch that removes exactly this path. */
const removal = (path: readonly string[]): unknown => nested(path, null);

function refuseConflicts(current: KubeObject, applied: KubeObject, others: readonly ManagedFields[]): void {
  const causes = others.flatMap((other) =>
    leaves(other.fieldsV1)
      .filter(
        (path) =>
          valueAt(applied, path) !== undefined && !same(valueAt(applied, path), valueAt(current, path)),
      )
      .map((path) => ({
        reason: 'FieldManagerConflict',
        message: `conflict with "${other.manager}"`,
        field: `.${path.join('.')}`,
      })),
  );
  if (causes.length > 0) {
    const list = causes.map((cause) => `${cause.message}: ${cause.field}`).join(', ');
    const message = `Apply failed with ${causes.length} conflict${causes.length === 1 ? '' : 's'}: ${list}`;
    throw new StatusError('Conflict', message, { causes });
  }
}

export function applyConfiguration(
  current: KubeObject | undefined,
  applied: KubeObject,
  { manager, force, now }: ApplyRequest,
): KubeObject {
  const known = current?.metadata.managedFields ?? [];
  const others = known.filter((entry) => entry.manager !== manager);
  if (current !== undefined && !force) {
    refuseConflicts(current, applied, others);
  }
  const fieldsV1 = ownedFields(applied);
  const kept = [...leaves(fieldsV1), ...others.flatMap((entry) => leaves(entry.fieldsV1))].map(String);
  const dropped = known
    .filter((entry) => entry.manager === manager)
    .flatMap((entry) => leaves(entry.fieldsV1))
    .filter((path) => !kept.includes(String(path)));
  const base = dropped.reduce<unknown>((object, path) => mergePatch(object, removal(path)), current ?? {});
  const merged = mergePatch(base, applied) as KubeObject;
  const before = known.find((entry) => entry.manager === manager);
  const mine: ManagedFields = {
    manager,
    operation: 'Apply',
    apiVersion: applied.apiVersion,
    // An apply that changes nothing must not make a new version of the object.
    time: before !== undefined && same(before.fieldsV1, fieldsV1) ? before.time : now,
    fieldsType: 'FieldsV1',
    fieldsV1,
  };
  return { ...merged, metadata: { ...merged.metadata, managedFields: [...others, mine] } };
}

/** For writes other than apply: the writer owns the fields that it changes. */
export function keepAccount(
  before: KubeObject | undefined,
  after: KubeObject,
  { manager, now: time }: Write,
): KubeObject {
  const known = after.metadata.managedFields ?? before?.metadata.managedFields ?? [];
  const changed = leaves(ownedFields(after)).filter(
    (path) => !same(valueAt(after, path), valueAt(before, path)),
  );
  if (changed.length === 0) {
    return after;
  }
  const isOwn = (entry: ManagedFields): boolean => entry.manager === manager && entry.operation === 'Update';
  const treeOf = (paths: readonly (readonly string[])[]): JsonObject =>
    paths.reduce<JsonObject>(
      (tree, path) =>
        mergePatch(
          tree,
          nested(
            path.map((key) => `f:${key}`),
            {},
          ),
        ) as JsonObject,
      {},
    );
  const others = known
    .filter((entry) => !isOwn(entry))
    .map((entry) => ({
      ...entry,
      fieldsV1: treeOf(leaves(entry.fieldsV1).filter((path) => !changed.map(String).includes(String(path)))),
    }));
  const mine: ManagedFields = {
    manager,
    operation: 'Update',
    apiVersion: after.apiVersion,
    time,
    fieldsType: 'FieldsV1',
    fieldsV1: treeOf([...known.filter(isOwn).flatMap((entry) => leaves(entry.fieldsV1)), ...changed]),
  };
  return { ...after, metadata: { ...after.metadata, managedFields: [...others, mine] } };
}
