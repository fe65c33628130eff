/**
 * Updates an object that Talos created to what Talos renders now. By `metadata.managedFields`, fields owned by Talos are
 * updated or removed, and those of other managers are kept.
 */
import { z } from 'zod';
import { sortKeys } from '../shared/sort-keys';
import type { KubernetesObject } from './read-manifest';
import { isRecord } from '../shared/records';

/** The field manager for bootstrap manifests. Template manifests use another. */
export const RENEWING = 'quorate-bootstrap-manifests';
/** Field managers whose fields Quorate takes over. */
const TALOS: readonly string[] = ['talos', 'talosctl'];

type Fields = Readonly<Record<string, unknown>>;
const Entry = z.looseObject({
  manager: z.string().default(''),
  fieldsV1: z.record(z.string(), z.unknown()).default({}),
});
const Live = z.object({
  metadata: z.object({ resourceVersion: z.string().optional(), managedFields: z.array(Entry) }),
});

export interface RenewedObject {
  /** The object to apply, without force, so that concurrent changes cause a conflict. */
  readonly body: KubernetesObject['body'];
  /** Fields kept for other managers, such as `spec.replicas (kubectl)`. */
  readonly kept: readonly string[];
  /**
   * A merge patch to send first. It takes over Talos's fields, so that obsolete ones can be removed, and fails if the object
   * changed since `live`. Absent if already taken over.
   */
  readonly takeover?: object;
}

export function renewObject(live: unknown, { apiVersion, body }: KubernetesObject): RenewedObject {
  const { status: _, ...made } = body;
  const { managedFields: entries = [], resourceVersion } = Live.safeParse(live).data?.metadata ?? {};
  const others = entries.filter(({ manager }) => manager !== RENEWING && !TALOS.includes(manager));
  const theirs = others.flatMap(({ manager, fieldsV1 }) =>
    pathsIn(fieldsV1)
      .filter((path) => !isKey(path) && find(made, path) !== undefined)
      .map((path) => ({ path, manager })),
  );
  const renewed = {
    body: theirs.reduce<Fields>((rest, { path }) => without(rest, path) as Fields, made),
    kept: theirs
      .filter(({ path }) => !isSame(find(made, path), find(live, path)))
      .map(({ path, manager }) => `${spell(path)} (${manager})`),
  };
  const inherited = entries.filter((entry) => !others.includes(entry));
  if (inherited.every(({ manager }) => manager === RENEWING)) {
    return renewed;
  }
  const fieldsV1 = inherited.map((entry) => entry.fieldsV1).reduce(union);
  const ours = { manager: RENEWING, operation: 'Apply', apiVersion, fieldsType: 'FieldsV1', fieldsV1 };
  return { ...renewed, takeover: { metadata: { resourceVersion, managedFields: [...others, ours] } } };
}

/** A field name, or a list item's key: `{name: 'coredns'}`. */
type Step = string | Fields;
type Path = readonly Step[];

/** Parses FieldsV1, `{"f:spec": {"f:replicas": {}}}`. A list without keys is one path. */
function pathsIn(fields: Fields): Path[] {
  return Object.entries(fields).flatMap(([segment, inner]) => {
    if (!/^[fk]:/.test(segment) || !isRecord(inner)) {
      return [];
    }
    const name = segment.slice(2);
    const step = segment.startsWith('f:') ? name : (JSON.parse(name) as Fields);
    return Object.keys(inner).length === 0 ? [[step]] : pathsIn(inner).map((path) => [step, ...path]);
  });
}

const find = (value: unknown, path: Path): unknown => path.reduce(inside, value);

function inside(value: unknown, step: Step): unknown {
  if (typeof step === 'string') {
    return isRecord(value) ? value[step] : undefined;
  }
  return Array.isArray(value) ? (value as unknown[]).find((item) => isItem(item, step)) : undefined;
}

function without(value: unknown, [step, ...rest]: Path): unknown {
  if (Array.isArray(value)) {
    return value.map((item: unknown) =>
      typeof step === 'object' && isItem(item, step) ? without(item, rest) : item,
    );
  }
  if (!isRecord(value) || typeof step !== 'string' || !(step in value)) {
    return value;
  }
  const { [step]: inner, ...others } = value;
  return rest.length === 0 ? others : { ...others, [step]: without(inner, rest) };
}

/** A port's protocol defaults to TCP. */
const isItem = (item: unknown, key: Fields): boolean =>
  isRecord(item) &&
  Object.entries(key).every(([name, value]) => (item[name] ?? (name === 'protocol' && 'TCP')) === value);

/** Whether the field is part of its list item's key. */
function isKey(path: Path): boolean {
  const [list, field] = path.slice(-2);
  return typeof list === 'object' && typeof field === 'string' && field in list;
}

const spell = (path: Path): string =>
  path
    .map((step) => (typeof step === 'string' ? `.${step}` : `[${Object.values(step).join()}]`))
    .join('')
    .slice(1);

const isSame = (a: unknown, b: unknown): boolean =>
  JSON.stringify(sortKeys(a)) === JSON.stringify(sortKeys(b));

const union = (a: Fields, b: Fields): Fields => ({
  ...a,
  ...Object.fromEntries(
    Object.entries(b).map(([key, inner]) => {
      const known = a[key];
      return [key, isRecord(known) && isRecord(inner) ? union(known, inner) : inner];
    }),
  ),
});
