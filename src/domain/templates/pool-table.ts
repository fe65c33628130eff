/** Describes each setting of a pool. Its key, its schema, printing, previews and its effect on machines derive from here. */
import {
  DEFAULT_MAX_SURGE,
  DEFAULT_MAX_UNHEALTHY,
  DEFAULT_PARALLELISM,
  type PoolSettings,
  type RollingStrategy,
} from '../clusters/cluster-spec';
import type { Fields } from '../yaml/fields';
import { given, ofEntries, orDefault, type FieldValues } from './field-value';
import {
  DRAIN_SECONDS,
  MOST_MACHINES,
  readDrainTimeout,
  readMaxSurge,
  readNodeLabels,
  readNodeTaints,
  readRepair,
  REPAIR_SECONDS,
} from './read/read-pool-settings';
import { printDuration, printInterval } from './read/read-seconds';
import { readStrategy } from './read/read-strategy';

type SettingName = keyof PoolSettings;

interface SettingRules<Value> {
  /** Its key in a Workers document. */
  readonly key: string;
  /** Reads and checks the value; undefined if the template sets none. */
  read(fields: Fields, key: string): Value | undefined;
  /** The value as an export has it. */
  print(value: Value): unknown;
  /** The values in force, with their defaults, by their paths in the document. */
  inForce(value: Value | undefined, key: string): FieldValues;
  /** Its JSON Schema, for editors. */
  readonly schema: object;
  /** What its key means without a value. Null if that needs no explanation. */
  readonly whenBlank: string | null;
  /** A change of `machines` is requested work, which waits for no maintenance window. */
  readonly changes: 'nothing' | 'machines';
}

export const ONE_AT_A_TIME = 'machines change one at a time';

const STRATEGY_SCHEMA = { $ref: '#/definitions/strategy' };

const STRATEGY: Omit<SettingRules<RollingStrategy>, 'key'> = {
  read: readStrategy,
  print: ({ isUnset, maxParallelism }) =>
    isUnset ? { type: 'Unset' } : { type: 'Rolling', rolling: { maxParallelism } },
  inForce: (strategy, key) => ({
    [`${key}.rolling.maxParallelism`]: strategy?.isUnset
      ? given('no limit')
      : orDefault(strategy?.maxParallelism, DEFAULT_PARALLELISM),
  }),
  schema: STRATEGY_SCHEMA,
  whenBlank: ONE_AT_A_TIME,
  changes: 'nothing',
};

/** In the order of an export. */
const POOL_SETTINGS: { readonly [Name in SettingName]-?: SettingRules<NonNullable<PoolSettings[Name]>> } = {
  updateStrategy: { ...STRATEGY, key: 'updateStrategy' },
  deleteStrategy: {
    ...STRATEGY,
    key: 'deleteStrategy',
    schema: {
      allOf: [STRATEGY_SCHEMA],
      description: 'How many workers are removed at once: 1 by default, and all with type Unset.',
    },
    whenBlank: null,
  },
  upgradeStrategy: { ...STRATEGY, key: 'upgradeStrategy' },
  drainTimeoutSeconds: {
    key: 'drainTimeout',
    read: readDrainTimeout,
    print: printInterval,
    inForce: (seconds, key) => ({
      [key]: orDefault(
        seconds && printDuration(seconds),
        `${printDuration(DRAIN_SECONDS.default)}, or as long as a budget holds`,
      ),
    }),
    schema: {
      type: 'string',
      description:
        'How long the drain of one worker may take: 30s to 6h; 5m by default. If set, a scale-down or repair then overrides disruption budgets, unless the worker holds data.',
    },
    whenBlank: 'a drain may take 5m',
    changes: 'nothing',
  },
  maxSurge: {
    key: 'maxSurge',
    read: readMaxSurge,
    print: (count) => count,
    inForce: (count, key) => ({ [key]: orDefault(count, DEFAULT_MAX_SURGE) }),
    schema: {
      type: 'integer',
      description: `How many new workers may join before old ones leave; ${DEFAULT_MAX_SURGE} by default.`,
      minimum: 0,
      maximum: MOST_MACHINES,
    },
    whenBlank: 'one new worker joins before an old one leaves',
    changes: 'nothing',
  },
  repair: {
    key: 'repair',
    read: readRepair,
    print: ({ enabled, afterSeconds, maxUnhealthy }) => ({
      ...(enabled !== undefined && { enabled }),
      ...(afterSeconds !== undefined && { after: printInterval(afterSeconds) }),
      ...(maxUnhealthy !== undefined && { maxUnhealthy }),
    }),
    inForce: ({ enabled, afterSeconds, maxUnhealthy } = {}) => ({
      'repair.enabled': orDefault(enabled, true),
      'repair.after': orDefault(
        afterSeconds && printDuration(afterSeconds),
        printDuration(REPAIR_SECONDS.default),
      ),
      'repair.maxUnhealthy': orDefault(maxUnhealthy, DEFAULT_MAX_UNHEALTHY),
    }),
    schema: {
      type: 'object',
      properties: {
        enabled: {
          type: 'boolean',
          description: 'With false, unhealthy workers are neither repaired nor replaced.',
        },
        after: {
          type: 'string',
          description: 'How long a worker may be unhealthy: 2m to 24h; 5m by default.',
        },
        maxUnhealthy: {
          type: ['integer', 'string'],
          description: `No worker is replaced while more are unhealthy; ${DEFAULT_MAX_UNHEALTHY} by default.`,
        },
      },
      additionalProperties: false,
    },
    whenBlank: 'unhealthy workers are repaired and replaced',
    changes: 'nothing',
  },
  nodeLabels: {
    key: 'nodeLabels',
    read: readNodeLabels,
    print: (labels) => labels,
    inForce: (labels, key) => ofEntries(key, labels),
    schema: { type: 'object', description: "Labels of the pool's Nodes." },
    whenBlank: null,
    changes: 'nothing',
  },
  nodeTaints: {
    key: 'nodeTaints',
    read: readNodeTaints,
    print: (taints) => taints,
    inForce: (taints, key) => ofEntries(key, taints),
    schema: { type: 'object', description: "Taints of the pool's Nodes: VALUE:EFFECT or EFFECT, by key." },
    whenBlank: null,
    changes: 'nothing',
  },
};

/** The compiler cannot tell that a row is only ever given the value of its own setting. */
export const POOL_ROWS: readonly (SettingRules<unknown> & { readonly name: SettingName })[] = (
  Object.keys(POOL_SETTINGS) as SettingName[]
).map((name) => ({ ...POOL_SETTINGS[name], name }));

const withoutAbsent = (entries: readonly (readonly [string, unknown])[]): Record<string, unknown> =>
  Object.fromEntries(entries.filter(([, value]) => value !== undefined));

export const readPoolSettings = (fields: Fields): PoolSettings =>
  withoutAbsent(POOL_ROWS.map((row) => [row.name, row.read(fields, row.key)]));

export const printPoolSettings = (settings: PoolSettings): Record<string, unknown> =>
  Object.fromEntries(
    POOL_ROWS.filter(({ name }) => settings[name] !== undefined).map((row) => [
      row.key,
      row.print(settings[row.name]),
    ]),
  );

export const listPoolSettings = (settings: PoolSettings): FieldValues =>
  Object.fromEntries(POOL_ROWS.flatMap((row) => Object.entries(row.inForce(settings[row.name], row.key))));

/** The settings that a set has, without its other fields. */
export const pickPoolSettings = (
  settings: PoolSettings,
  matches: (rules: SettingRules<unknown>) => boolean = () => true,
): PoolSettings => withoutAbsent(POOL_ROWS.filter(matches).map(({ name }) => [name, settings[name]]));
