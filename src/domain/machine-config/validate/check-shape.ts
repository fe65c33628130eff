/** Checks each config value's type. One wrong type makes Talos reject the whole config. */
import { isMap, NumberText, textOf, type ConfigValue } from '../config-document';
import type { Finding } from './finding';
import type { FieldShape } from '../schema/field-shape';
import type { TalosContract } from '../../versions/talos-contract';
import { parseAddress, parsePrefix } from '../../shared/ip-address';

export interface ShapeOptions {
  /** Whether all config fields and enum values of the target Talos version are known, so that others can be refused. */
  readonly isComplete: boolean;
  readonly anyCase?: boolean;
  /** Fields that are newer than this minor version count as unknown. */
  readonly upTo: TalosContract;
}

const DURATION = /^[-+]?(?:(?:\d+\.?\d*|\.\d+)(?:ns|us|µs|ms|s|m|h))+$|^0$/;
const SIZE = /^[-+]?[\d,]+(?:\.\d+)? *(?:[kMGTPE]?i?B?|%) *$/i;
/** YAML 1.1 booleans, which Talos accepts in boolean fields. */
const OLD_BOOLEAN = /^(?:[yYnN]|yes|no|on|off)$/;

const WANTED = {
  text: { is: (value: ConfigValue) => isScalar(value), what: 'a string' },
  boolean: {
    is: (value: ConfigValue) =>
      typeof value === 'boolean' || (typeof value === 'string' && OLD_BOOLEAN.test(value)),
    what: 'true or false, without quotes',
  },
  integer: { is: isInteger, what: 'an integer, without quotes' },
  duration: {
    is: (value: ConfigValue) => value === 0 || (typeof value === 'string' && DURATION.test(value)),
    what: 'a duration, such as 90s or 1h30m',
  },
  size: {
    is: (value: ConfigValue) => isInteger(value) || (typeof value === 'string' && SIZE.test(value)),
    what: 'a size, such as 10GiB or 50%',
  },
  flag: {
    is: (value: ConfigValue) => (Array.isArray(value) ? value : [value]).every(isScalar),
    what: 'a string or a list of strings',
  },
  address: {
    is: (value: ConfigValue) => typeof value === 'string' && (value === '' || isAddress(value)),
    what: 'an IP address, such as 192.0.2.1',
  },
  subnet: {
    is: (value: ConfigValue) => typeof value === 'string' && (value === '' || isSubnet(value)),
    what: 'a CIDR, such as 192.0.2.0/24',
  },
} as const;

export const isSubnet = (text: string): boolean => parsePrefix(text) !== undefined;

/** Whether the text is an IP address. An IPv6 address may have a zone, such as `%eth0`. */
export const isAddress = (text: string): boolean =>
  parseAddress(text.includes(':') ? (text.split('%')[0] ?? '') : text) !== undefined;

export function checkShape(
  value: ConfigValue,
  shape: FieldShape | undefined,
  path: readonly string[],
  options: ShapeOptions,
): Finding[] {
  // Talos accepts null in a config field of any type.
  if (value === null || shape === undefined || shape.kind === 'any') {
    return [];
  }
  switch (shape.kind) {
    case 'fields':
      return isMap(value)
        ? Object.entries(value).flatMap(([key, inner]) => {
            const known = shape.fields.get(key);
            const at = [...path, key];
            if (known !== undefined && known.since <= options.upTo) {
              return checkShape(inner, known, at, options);
            }
            return options.isComplete ? [unknownKey(at)] : [];
          })
        : [wrongType(path, 'a mapping')];
    case 'entries':
      return isMap(value)
        ? Object.entries(value).flatMap(([key, inner]) =>
            checkShape(inner, shape.of, [...path, key], options),
          )
        : [wrongType(path, 'a mapping')];
    case 'list':
      return Array.isArray(value)
        ? value.flatMap((inner, i) => checkShape(inner, shape.of, [...path, String(i)], options))
        : [wrongType(path, 'a list')];
    case 'one-of':
      return !options.isComplete || isWord(value, shape.words, options)
        ? []
        : [wrongType(path, `one of ${shape.words.join(', ')}`)];
    default: {
      const { is, what } = WANTED[shape.kind];
      return is(value) ? [] : [wrongType(path, what)];
    }
  }
}

const isWord = (value: ConfigValue, words: readonly string[], { anyCase }: ShapeOptions): boolean =>
  words.some(
    (word) =>
      word === textOf(value) || (anyCase === true && word.toLowerCase() === textOf(value).toLowerCase()),
  );

const isScalar = (value: ConfigValue): boolean => !Array.isArray(value) && !isMap(value);

function isInteger(value: ConfigValue): boolean {
  return typeof value === 'number'
    ? Number.isInteger(value)
    : value instanceof NumberText && /^[-+]?(?:0[obx])?[0-9a-fA-F_]+$/.test(value.text);
}

const unknownKey = (path: readonly string[]): Finding => ({
  path: path.join('.'),
  code: 'CONFIG_KEY_UNKNOWN',
  reason: 'unknown field',
  remedy: 'Remove it or correct its spelling.',
});

const wrongType = (path: readonly string[], expected: string): Finding => ({
  path: path.join('.'),
  code: 'CONFIG_VALUE_INVALID',
  reason: `must be ${expected}`,
  remedy: 'Change the value.',
});
