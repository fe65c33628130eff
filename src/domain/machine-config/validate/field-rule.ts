/** A notation for validation rules that apply to the values at one path of a config document. */
import { identityOf, isMap, NumberText, textOf, type ConfigMap, type ConfigValue } from '../config-document';
import type { TalosContract } from '../../versions/talos-contract';
import type { Finding } from './finding';

export interface RuleContext {
  readonly document: ConfigMap;
  /** The v1alpha1 document of the machine config that is being validated. */
  readonly main: ConfigMap;
  readonly contract: TalosContract;
}

/** Validates one config value. Returns an error message, or a falsy value if the value is valid. */
export type Check<T> = (value: T, context: RuleContext) => string | false | undefined;

/**
 * A validation rule and the fields it applies to. The pattern is `Kind:path`, without a kind for v1alpha1. A kind or
 * path segment can be `*`, or alternatives separated by `|`. Absent and null values are not checked.
 */
export type FieldRule = readonly [pattern: string, check: Check<ConfigValue>, remedy?: string];

export const textIn = (value: ConfigValue | undefined): string =>
  value === undefined || value === null ? '' : textOf(value);
export const itemsIn = (value: ConfigValue | undefined): ConfigValue[] => (Array.isArray(value) ? value : []);
export const mapIn = (value: ConfigValue | undefined): ConfigMap => (isMap(value) ? value : {});
export const numberIn = (value: ConfigValue | undefined): number =>
  value instanceof NumberText
    ? Number(value.text.replaceAll('_', '').replace(/^0(?=[0-7]+$)/, '0o'))
    : Number(textIn(value));
/** Whether a value is present and not empty. */
export const isGiven = (value: ConfigValue | undefined): boolean =>
  isMap(value)
    ? Object.values(value).some(isGiven)
    : Array.isArray(value)
      ? value.length > 0
      : textIn(value) !== '';

export const ofMap =
  (check: Check<ConfigMap>): Check<ConfigValue> =>
  (value, context) =>
    isMap(value) && check(value, context);

export const mustBe =
  (what: string, holds: RegExp | ((text: string) => boolean)): Check<ConfigValue> =>
  (value) =>
    !(holds instanceof RegExp ? holds.test(textOf(value)) : holds(textOf(value))) && `must be ${what}`;

export const unlessEmpty =
  (check: Check<ConfigValue>): Check<ConfigValue> =>
  (value, context) =>
    value !== '' && check(value, context);

export const oneOf = (words: string): Check<ConfigValue> =>
  unlessEmpty(mustBe(`one of ${words.replaceAll(' ', ', ')}`, (text) => words.split(' ').includes(text)));

export const between =
  (min: number, max: number): Check<ConfigValue> =>
  (value) =>
    (numberIn(value) < min || numberIn(value) > max) && `must be between ${min} and ${max}`;

export const needs = (...keys: string[]): Check<ConfigValue> =>
  ofMap((map) => !keys.every((key) => isGiven(map[key])) && `needs ${keys.join(' and ')}`);

export const atMostOne = (...keys: string[]): Check<ConfigValue> =>
  ofMap(
    (map) => keys.filter((key) => isGiven(map[key])).length > 1 && `can have only one of ${keys.join(', ')}`,
  );

export function compileRules(
  rules: readonly FieldRule[],
  code = 'CONFIG_VALUE_INVALID',
): (context: RuleContext) => Finding[] {
  const compiled = rules.map(([pattern, check, remedy = 'Change or remove the value.']) => {
    const [path = '', kinds = ''] = pattern.split(':').reverse();
    return {
      check,
      remedy,
      kinds: kinds.split('|'),
      steps: path === '' ? [] : path.split('.').map((step) => step.split('|')),
    };
  });
  return (context) => {
    const { kind } = identityOf(context.document);
    const findings: Finding[] = [];
    for (const { kinds, steps, check, remedy } of compiled) {
      if (kinds.includes(kind) || (kinds[0] === '*' && kind !== '')) {
        visit(context.document, steps, kind, (value, path) => {
          const reason = check(value, context);
          findings.push(...(typeof reason === 'string' ? [{ path, code, reason, remedy }] : []));
        });
      }
    }
    return findings;
  };
}

function visit(
  value: ConfigValue | undefined,
  steps: readonly string[][],
  path: string,
  act: (value: ConfigValue, path: string) => void,
): void {
  const [keys] = steps;
  if (value === undefined || value === null) {
    return;
  }
  if (keys === undefined) {
    return act(value, path);
  }
  const children = Array.isArray(value) ? Object.fromEntries(value.entries()) : mapIn(value);
  for (const key of keys[0] === '*' ? Object.keys(children) : keys.filter((one) => one in children)) {
    visit(children[key], steps.slice(1), path === '' ? key : `${path}.${key}`, act);
  }
}
