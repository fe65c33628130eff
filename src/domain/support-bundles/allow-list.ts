/** An allow-list names each field that a bundle may have, with the rule for its value. All other fields are left out. */
import type { Placeholders } from './placeholders';

/** Returns what the bundle has in place of a value, or undefined to leave it out. */
export type Rule = (value: unknown, placeholders: Placeholders) => unknown;

type Item<T> = T extends readonly (infer I)[] ? I : T;
type KeyOf<T> = T extends object ? keyof T : never;
type FieldOf<T, K> = T extends object ? (K extends keyof T ? T[K] : never) : never;

/** Allows some of a type's fields. The entry of a list applies to each item. */
export type SomeFields<T> = {
  readonly [K in KeyOf<Item<T>>]?: Rule | SomeFields<FieldOf<Item<T>, K>>;
};

/** The compiler demands a rule for each field of the type. */
export type AllFields<T> = {
  readonly [K in KeyOf<Item<T>>]: Rule | AllFields<FieldOf<Item<T>, K>>;
};

export type AllowList = Rule | { readonly [field: string]: AllowList | undefined };

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

export function applyAllowList(list: AllowList, value: unknown, placeholders: Placeholders): unknown {
  if (value === undefined || value === null) {
    return value;
  }
  if (Array.isArray(value)) {
    return value.map((item) => applyAllowList(list, item, placeholders));
  }
  if (typeof list === 'function') {
    return list(value, placeholders);
  }
  if (!isObject(value)) {
    return undefined;
  }
  const entries = Object.entries(value).flatMap(([field, inner]) => {
    const entry = Object.hasOwn(list, field) ? list[field] : undefined;
    const allowed = entry && applyAllowList(entry, inner, placeholders);
    return allowed === undefined ? [] : [[field, allowed] as const];
  });
  return Object.fromEntries(entries);
}

/** Makes a rule for a string. Empty strings, numbers and booleans stay, and objects are left out. */
export const forText =
  (replace: (text: string, placeholders: Placeholders) => unknown): Rule =>
  (value, placeholders) => {
    if (typeof value === 'string') {
      return value === '' ? '' : replace(value, placeholders);
    }
    return typeof value === 'number' || typeof value === 'boolean' ? value : undefined;
  };

/** A name, label, ID or hash. */
export const NAME = forText((text, placeholders) => placeholders.name(text));
export const ADDRESS = forText((text, placeholders) => placeholders.address(text));
/** A message or a user's reason. Even Quorate's own messages may quote a tenant, a machine or a provider. */
export const MESSAGE = forText((text, placeholders) => placeholders.message(text));
export const OMIT: Rule = () => undefined;

/** Keeps a string that matches, and treats any other as a name. */
export const matching = (pattern: RegExp): Rule =>
  forText((text, placeholders) => (pattern.test(text) ? text : placeholders.name(text)));

/** Keeps the listed strings, and treats any other as a name. */
export const oneOf = (words: readonly string[]): Rule =>
  forText((text, placeholders) => (words.includes(text) ? text : placeholders.name(text)));

/** Only for a field whose values Quorate defines, such as a state or a reason code. */
export const WORD = matching(/^[A-Za-z][A-Za-z0-9_ -]{0,63}$/);
export const VERSION = matching(/^v?\d{1,3}\.\d{1,3}(\.\d{1,3})?(-(alpha|beta|rc)\.\d{1,3})?$/);

const TIME = matching(/^\d{4}-\d\d-\d\d(T[\d:.]{8,18}(Z|[+-]\d\d:\d\d))?$/);

/** A number, a boolean or a time. A Date is tagged, because the snapshot also has times that are strings. */
export const VALUE: Rule = (value, placeholders) =>
  value instanceof Date ? { $date: value.toISOString() } : TIME(value, placeholders);

/** Parses JSON, with the dates that `VALUE` has tagged. */
export const parseWithDates = (json: string): unknown =>
  JSON.parse(json, (_key, value: unknown) =>
    isObject(value) && typeof value['$date'] === 'string' ? new Date(value['$date']) : value,
  );

/** An object whose keys are data, such as labels. */
export const mapOf =
  (keys: Rule, values: AllowList): Rule =>
  (value, placeholders) =>
    isObject(value)
      ? Object.fromEntries(
          Object.entries(value).map(([key, inner]) => [
            String(keys(key, placeholders)),
            applyAllowList(values, inner, placeholders),
          ]),
        )
      : undefined;

/** A string of several parts. The pattern matches one part, and must match every character that is not a separator. */
export const partsOf = (part: RegExp, rule: Rule): Rule =>
  forText((text, placeholders) => text.replace(part, (found) => String(rule(found, placeholders))));
