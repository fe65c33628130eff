/** Describes a JSON Schema as a Markdown table of fields, and by an example. */
import { alternativesOf, nameOfRef, valuesOf, type OpenApi, type Schema } from './openapi';

/** The limits of the types themselves, which say nothing about a field. */
const LARGEST = 2 ** 31 - 1;

export interface Field {
  readonly name: string;
  readonly schema: Schema;
  readonly isRequired: boolean;
}

/** Keeps `code`, and escapes all else that Markdown would take for markup. */
export const plainText = (text: string): string =>
  text
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/`[^`]+`|[\\`<>&*_[\]|~]/g, (found) =>
      found.length > 1 ? found.replaceAll('|', '\\|') : `\\${found}`,
    );

const literal = (value: unknown): string => plainText(`\`${JSON.stringify(value)}\``);

export function typeOf(schema: Schema): string {
  if (schema.$ref !== undefined) {
    const name = nameOfRef(schema.$ref);
    return `[${name}](#${name.toLowerCase()}-object)`;
  }
  const choices = schema.const === undefined ? schema.enum : [schema.const];
  const values = valuesOf(schema);
  if (choices !== undefined) {
    return choices.map(literal).join(', ');
  }
  if (schema.items !== undefined) {
    return `list of ${typeOf(schema.items)}`;
  }
  if (values !== undefined && schema.properties === undefined) {
    return `map of ${typeOf(values)}`;
  }
  const alternatives = alternativesOf(schema)?.map(typeOf) ?? [schema.format ?? schema.type ?? 'any'];
  return [...new Set(alternatives)].join(' or ');
}

/** Lists nested fields under their paths, such as `quota.clusters` and `items[].name`. Named schemas are not entered. */
export function fieldsOf(schema: Schema, path = ''): Field[] {
  const values = valuesOf(schema);
  return [
    ...Object.entries(schema.properties ?? {}).flatMap(([key, inner]) => {
      const name = path === '' ? key : `${path}.${key}`;
      return [
        { name, schema: inner, isRequired: schema.required?.includes(key) === true },
        ...fieldsOf(inner, name),
      ];
    }),
    ...(schema.items === undefined ? [] : fieldsOf(schema.items, `${path}[]`)),
    ...(values === undefined ? [] : fieldsOf(values, `${path}.*`)),
    ...(alternativesOf(schema) ?? []).flatMap((one) => fieldsOf(one, path)),
  ];
}

function rulesOf({ minimum, maximum = LARGEST, maxLength, default: byDefault }: Schema): string[] {
  return [
    ...(maximum < LARGEST ? [`From ${minimum ?? 0} to ${maximum}.`] : []),
    ...(maxLength === undefined ? [] : [`At most ${maxLength} characters.`]),
    ...(byDefault === undefined ? [] : [`Default: ${literal(byDefault)}.`]),
  ];
}

/** A request's table marks the required fields and gives their rules. Any other marks those that can be absent. */
export function tableOf(title: string, fields: readonly Field[], isRequest: boolean): string {
  const rows = fields.map(({ name, schema, isRequired }) => {
    const mark = isRequest ? isRequired && '**Required.**' : !isRequired && 'Can be absent.';
    const description = schema.description ?? alternativesOf(schema)?.[0]?.description ?? '';
    const notes = [mark, plainText(description), ...(isRequest ? rulesOf(schema) : [])].filter(Boolean);
    return `| \`${name}\` | ${typeOf(schema)} | ${notes.join(' ')} |`;
  });
  return rows.length === 0
    ? ''
    : [`| ${title} | Type | Description |`, '|-|-|-|', ...new Set(rows)].join('\n');
}

/** The smallest value of a schema. A text is its field's name in capitals, for the reader to replace. */
export function exampleOf(schema: Schema, document: OpenApi, name = ''): unknown {
  const inner =
    schema.$ref === undefined
      ? alternativesOf(schema)?.[0]
      : document.components.schemas[nameOfRef(schema.$ref)];
  if (inner !== undefined) {
    return exampleOf(inner, document, name);
  }
  const example = (one: Schema = {}, key = name): unknown => exampleOf(one, document, key);
  const byType: Readonly<Record<string, () => unknown>> = {
    object: () =>
      Object.fromEntries((schema.required ?? []).map((key) => [key, example(schema.properties?.[key], key)])),
    array: () => [example(schema.items)],
    integer: () => Math.max(1, schema.minimum ?? 1),
    number: () => Math.max(1, schema.minimum ?? 1),
    boolean: () => true,
  };
  return schema.const ?? schema.enum?.[0] ?? byType[schema.type ?? '']?.() ?? placeholderOf(name);
}

export const placeholderOf = (name: string): string =>
  name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase();
