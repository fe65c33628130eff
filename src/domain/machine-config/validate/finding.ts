/** What a rule finds wrong in a config, and the readers that the rules share. */
import { isMap, valueAt, type ConfigMap, type ConfigValue } from '../config-document';

export interface Finding {
  readonly path: string;
  readonly code: string;
  readonly reason: string;
  readonly remedy: string;
}

export const invalid = (path: string, reason: string, remedy: string): Finding => ({
  path,
  code: 'CONFIG_VALUE_INVALID',
  reason,
  remedy,
});

export const isFilled = (value: ConfigValue | undefined): boolean =>
  value !== undefined && value !== null && value !== '';

/** An entry that is not a mapping becomes an empty one, so that list indexes in errors stay correct. */
export const listOf = (value: ConfigValue | undefined): readonly ConfigMap[] =>
  Array.isArray(value) ? value.map((item) => (isMap(item) ? item : {})) : [];

export const listAt = (document: ConfigMap, path: string): readonly ConfigMap[] =>
  listOf(valueAt(document, path));
