/** Removes a config's secrets from a message that may quote it, such as an error of Talos or of a Kubernetes component. */
import { REDACTED, secretValues } from './redact-config';
import { holdsSecret } from './secret-names';

/** Matches the config diff that Talos appends to errors. It shows the running config, which may have other secrets. */
const DIFF = /(?<!\s)\s+diff:\s[\s\S]*/;
/** Matches the unknown keys that Talos prints with their values. A mistyped key may hold a secret under any name. */
const UNKNOWN_KEYS = /(unknown keys found during decoding:)([\s\S]*)/;
/** Matches the first characters of a value, which Go's YAML decoder quotes when the value has the wrong type. */
const TRUNCATED = /`([^`]{1,10})\.\.\.`/g;
/** Secrets shorter than this length would match parts of ordinary words, so they are redacted only between quotes. */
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
