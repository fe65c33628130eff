import type { Field } from './operations';

/** `constructor` is a valid name, and a property of every object. */
const EVERYWHERE = ['constructor', '__proto__', "'; --", '0000-01-01T00:00:00Z'];
const IN_URLS = [
  ...EVERYWHERE,
  '%00',
  'a%00b',
  '%ff',
  '%E0%A4%A',
  '..%2f..',
  '%25%30%30',
  'x'.repeat(400),
  '%F0%9F%92%A9',
];
const IN_BODIES = [...EVERYWHERE, '\0', 'a\0b', '\ud800', 'x'.repeat(100_000), '\u202e', '\n- [*a', ''];
const INTEGERS: readonly string[] = [2 ** 31, Number.MAX_SAFE_INTEGER, -1].map(String);

/** A cut at any length splits a surrogate pair in one of the last two. */
function longest(length: number): string[] {
  const pairs = '💩'.repeat(Math.floor((length - 1) / 2));
  return ['9'.repeat(length), `${pairs}x`, `x${pairs}`];
}

/** The hostile values of a field. Those for a URL are already encoded. */
export function textsFor({ part, schema }: Field): readonly string[] {
  if (part !== 'body') {
    return schema.type === 'integer' ? [...IN_URLS, ...INTEGERS] : IN_URLS;
  }
  return [...IN_BODIES, ...(schema.maxLength === undefined ? [] : longest(schema.maxLength))];
}

/** Hostile texts after a valid value, which pass a check of its beginning. A valid URL ends with a slash, so it keeps its host. */
export const textsAfter = (valid: unknown): readonly string[] =>
  typeof valid === 'string' ? IN_BODIES.map((text) => `${valid} ${text}`) : [];
