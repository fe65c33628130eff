/** Removes a config's secrets from a message that may quote it, such as an error of Talos or of a Kubernetes component. */
import { REDACTED, secretValues } from './redact-config';
import { holdsSecret } from './secret-names';

/** Talos appends a diff against the running config, whose secrets may be different ones. */
const DIFF = /\s+diff:\s[\s\S]*/;
/** Talos prints unknown keys as YAML with their values. A mistyped key may hold a secret under any name. */
const UNKNOWN_KEYS = /(unknown keys found during decoding:)([\s\S]*)/;
/** Go's YAML decoder quotes the first characters of a value of the wrong type. */
const TRUNCATED = /`([^`]{1,10})\.\.\.`/g;
/** Secrets shorter than this would match parts of ordinary words, so they are hidden only between quotes. */
const SHORTEST = 4;
const MAX_LENGTH = 16_384;

export function redactMessage(message: string, config: string): string {
  const values = secretValues(config);
  const fragments = [...new Set(values.flatMap(spellings))].sort((a, b) => b.length - a.length);
  return fragments
    .reduce((text, fragment) => text.replaceAll(fragment, REDACTED), message.replace(DIFF, ''))
    .replace(UNKNOWN_KEYS, (_, intro: string, yaml: string) => `${intro} ${keysOf(yaml)}`)
    .replace(TRUNCATED, (quoted, start: string) =>
      values.some((value) => value.startsWith(start)) ? REDACTED : quoted,
    )
    .slice(-MAX_LENGTH)
    .replace(/[^\s"`]+/g, (word) => (holdsSecret(word) ? REDACTED : word));
}

/** The forms in which a message may quote a secret: whole, Go-quoted, by line, or after `NAME=`. */
function spellings(value: string): readonly string[] {
  if (value.length < SHORTEST) {
    return value === '' ? [] : [`"${value}"`, `\`${value}\``];
  }
  const lines = value.split('\n').map((line) => line.trim());
  const all = [value, JSON.stringify(value).slice(1, -1), ...lines, value.slice(value.indexOf('=') + 1)];
  return all.filter(({ length }) => length >= SHORTEST);
}

const keysOf = (yaml: string): string =>
  [...yaml.matchAll(/^[ -]*([\w./-]+):(?= |$)/gm)].map(([, key]) => key).join(' > ');
