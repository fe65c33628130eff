/**
 * Decodes a stored record. Only its times are converted. Everything else stays as it is, also a key that the schema
 * lacks or a value that it refuses, because a stricter rule must never stop a stored cluster.
 */
import { z } from 'zod';
import { oncePer } from './once-per';
import type { Stored } from './stored';
import { isRecord } from './records';

export interface Decoded<T> {
  readonly value: T;
  /** Where and how the record fails its schema, without any of its values. */
  readonly faults: readonly string[];
}

export function decodeStored<S extends z.ZodType>(schema: S, stored: unknown): Decoded<Stored<S>> {
  const value = (reviverOf(schema).revive?.(stored) ?? stored) as Stored<S>;
  const issues = schema.safeParse(value).error?.issues ?? [];
  return { value, faults: issues.map(({ path, code }) => `${code} at ${placeOf(schema, path)}`) };
}

type Revive = (stored: unknown) => unknown;
type Entries = Readonly<Record<string, unknown>>;

/** `revive` is absent if the schema has no times. */
const reviverOf = oncePer((schema: z.core.$ZodType): { readonly revive?: Revive | undefined } => ({
  revive: buildReviver(schema),
}));

function buildReviver(schema: z.core.$ZodType): Revive | undefined {
  if (schema instanceof z.ZodDate) {
    return (stored) => new Date(stored as string);
  }
  if (schema instanceof z.ZodObject) {
    return reviveFields(schema.shape);
  }
  if (schema instanceof z.ZodOptional) {
    const { revive } = reviverOf(schema.unwrap());
    return revive && ((stored) => (stored === undefined ? undefined : revive(stored)));
  }
  if (schema instanceof z.ZodArray) {
    const { revive } = reviverOf(schema.element);
    return revive && ((stored) => (Array.isArray(stored) ? stored.map(revive) : stored));
  }
  if (schema instanceof z.ZodRecord) {
    const { revive } = reviverOf(schema.valueType);
    return revive && ((stored) => (isRecord(stored) ? mapValues(stored, revive) : stored));
  }
  if (schema instanceof z.ZodUnion) {
    // A time must therefore lie in an object that only its own option has.
    const revivers = schema.options.flatMap((option) => reviverOf(option).revive ?? []);
    return revivers.length === 0
      ? undefined
      : (stored) => revivers.reduce((value, revive) => revive(value), stored);
  }
  return undefined;
}

const mapValues = (stored: Entries, revive: Revive): Entries =>
  Object.fromEntries(Object.entries(stored).map(([key, value]) => [key, revive(value)]));

function reviveFields(shape: z.core.$ZodShape): Revive | undefined {
  const fields = Object.entries(shape).flatMap(([key, field]) => {
    const { revive } = reviverOf(field);
    return revive === undefined ? [] : [{ key, revive }];
  });
  if (fields.length === 0) {
    return undefined;
  }
  return (stored) => {
    if (!isRecord(stored)) {
      return stored ?? undefined;
    }
    const record = { ...stored };
    for (const { key, revive } of fields) {
      const value = revive(stored[key]);
      if (value !== undefined || key in stored) {
        record[key] = value;
      }
    }
    return record;
  };
}

/** The keys of a map can be a tenant's names, so a path ends at the first map or list. */
function placeOf(schema: z.core.$ZodType, path: readonly PropertyKey[]): string {
  const inner = schema instanceof z.ZodOptional ? schema.unwrap() : schema;
  const [key, ...rest] = path;
  const field = inner instanceof z.ZodObject ? (inner.shape as z.core.$ZodShape)[String(key)] : undefined;
  return field === undefined ? '/' : `/${String(key)}${placeOf(field, rest)}`;
}
