/** The routes and their fields, from the generated OpenAPI document. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AccessKey } from '../../../src/domain/access/access-matrix';

export interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly maxLength?: number;
  readonly maximum?: number;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly propertyNames?: Schema;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
}

export interface Field {
  readonly part: 'params' | 'query' | 'body';
  /** `*` stands for the first entry of a list or a map. */
  readonly path: readonly string[];
  /** The field is the key of that entry, and not its value. */
  readonly isKey?: boolean;
  readonly schema: Schema;
}

export interface Operation {
  readonly id: string;
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  /** Undefined for a public route. */
  readonly access: AccessKey | undefined;
  readonly fields: readonly Field[];
}

interface Described {
  readonly operationId: string;
  readonly 'x-access'?: AccessKey;
  readonly parameters: readonly { name: string; in: string; schema: Schema }[];
  readonly requestBody?: { readonly content: Readonly<Record<string, { readonly schema: Schema }>> };
}

const document = JSON.parse(
  readFileSync(join(__dirname, '../../../docs/reference/openapi.json'), 'utf8'),
) as {
  paths: Record<string, Record<string, Described>>;
  components: { schemas: Record<string, Schema> };
};

function bodyFields(schema: Schema, path: readonly string[]): Field[] {
  if (schema.$ref !== undefined) {
    return bodyFields(document.components.schemas[schema.$ref.split('/').at(-1)!]!, path);
  }
  if (schema.anyOf !== undefined) {
    return schema.anyOf.filter(({ type }) => type !== 'null').flatMap((one) => bodyFields(one, path));
  }
  const { properties = {}, propertyNames, items = schema.additionalProperties } = schema;
  const entry = [...path, '*'];
  return [
    { part: 'body', path, schema },
    ...Object.entries(properties).flatMap(([name, one]) => bodyFields(one, [...path, name])),
    ...(propertyNames ? [{ part: 'body', path: entry, isKey: true, schema: propertyNames } as const] : []),
    ...(typeof items === 'object' ? bodyFields(items, entry) : []),
  ];
}

const fieldsOf = ({ parameters, requestBody }: Described): Field[] => [
  ...parameters
    .filter((one) => one.in !== 'header')
    .map((one): Field => ({
      part: one.in === 'path' ? 'params' : 'query',
      path: [one.name],
      schema: one.schema,
    })),
  ...bodyFields(requestBody?.content['application/json']?.schema ?? {}, []).filter(
    ({ path }) => path.length > 0,
  ),
];

export const OPERATIONS: readonly Operation[] = Object.entries(document.paths).flatMap(([path, methods]) =>
  Object.entries(methods).map(([method, described]) => ({
    id: described.operationId,
    method: method.toUpperCase() as Operation['method'],
    path: path.replace('/api/v1/', ''),
    access: described['x-access'],
    fields: fieldsOf(described),
  })),
);

export const nameOf = ({ part, path, isKey }: Field): string =>
  `${isKey ? 'the key of ' : ''}${part}.${path.join('.')}`;

/** Undefined if the value lacks the field. */
export function valueAt(value: unknown, [step, ...rest]: readonly string[]): unknown {
  if (step === undefined || value === undefined) {
    return value;
  }
  const entries = value as Record<string, unknown>;
  return valueAt(step === '*' ? Object.values(entries)[0] : entries[step], rest);
}

/** Returns a copy with the text in the field. */
export function withText(value: unknown, field: Field, text: string): unknown {
  const [step, ...path] = field.path;
  if (step === undefined) {
    return text;
  }
  const inner = valueAt(value, [step]);
  if (field.isKey && path.length === 0) {
    return Object.fromEntries([[text, inner]]);
  }
  const changed = withText(inner, { ...field, path }, text);
  const entries = value as object;
  return Array.isArray(value)
    ? [changed]
    : { ...entries, [step === '*' ? Object.keys(entries)[0]! : step]: changed };
}
