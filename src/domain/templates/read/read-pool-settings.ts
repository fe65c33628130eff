/** Reads how a pool's workers are replaced and repaired, and what their Nodes get. */
import type { RepairPolicy } from '../../clusters/cluster-spec';
import { isLabelKey, isLabelValue, TAINT_EFFECTS, taintOf } from '../../kubernetes/labels-and-taints';
import { HOUR_SECONDS } from '../../shared/units';
import { openFields, type Fields } from '../../yaml/fields';
import { readTexts } from './read-metadata';
import { readSeconds } from './read-seconds';

/** An outage takes two minutes to be confirmed. */
export const REPAIR_SECONDS = { min: 120, max: 24 * HOUR_SECONDS, default: 300 };
export const DRAIN_SECONDS = { min: 30, max: 6 * HOUR_SECONDS, default: 300 };
export const MOST_MACHINES = 1000;

export const readMaxSurge = (fields: Fields, key: string): number | undefined =>
  readCount(fields, key, 0, 'Use a whole number, such as 1.');

export const readDrainTimeout = (fields: Fields, key: string): number | undefined =>
  fields.has(key) ? Math.round(readSeconds(fields, key, DRAIN_SECONDS)) : undefined;

export const readNodeLabels = (fields: Fields): Record<string, string> | undefined =>
  readEntries(fields, 'nodeLabels', (value) => (isLabelValue(value) ? undefined : VALUE));

export const readNodeTaints = (fields: Fields): Record<string, string> | undefined =>
  readEntries(fields, 'nodeTaints', findTaintFault);

function readCount(fields: Fields, key: string, least: number, remedy: string): number | undefined {
  const text = fields.text(key);
  const count = /^\d{1,4}$/.test(text ?? '') ? Number(text) : -1;
  if (text !== undefined && (count < least || count > MOST_MACHINES)) {
    fields.refuse(
      key,
      'MACHINE_COUNT',
      `${key} must be ${least} to ${MOST_MACHINES}, not "${text.slice(0, 40)}".`,
      remedy,
    );
    return undefined;
  }
  return text === undefined ? undefined : count;
}

export function readRepair(pool: Fields): RepairPolicy | undefined {
  const spot = pool.get('repair');
  const fields = spot && openFields(spot, { keys: ['enabled', 'after', 'maxUnhealthy'] }, pool.report);
  if (fields === undefined) {
    return undefined;
  }
  const percent = /^(100|[1-9]\d?)%$/.exec(fields.text('maxUnhealthy') ?? '')?.[1];
  const remedy = 'Use a whole number, or a share such as 40%. To repair nothing, set enabled: false.';
  const maxUnhealthy =
    percent === undefined ? readCount(fields, 'maxUnhealthy', 1, remedy) : (`${Number(percent)}%` as const);
  const policy: RepairPolicy = {
    ...(fields.flag('enabled') === false && { enabled: false }),
    ...(fields.has('after') && { afterSeconds: Math.round(readSeconds(fields, 'after', REPAIR_SECONDS)) }),
    ...(maxUnhealthy !== undefined && { maxUnhealthy }),
  };
  return Object.keys(policy).length === 0 ? undefined : policy;
}

type Fault = readonly [reason: string, remedy: string];

const CHARACTERS =
  'Use at most 63 letters, digits, dashes, underscores and dots, with a letter or digit at each end';
const KEY: Fault = [
  'Kubernetes does not accept this key.',
  `${CHARACTERS}, after an optional prefix such as example.com/.`,
];
const VALUE: Fault = ['Kubernetes does not accept this value.', `${CHARACTERS}.`];
const RESERVED: Fault = ['Kubernetes or Quorate sets this key itself.', 'Use a key of your own.'];

const RESERVED_KEY =
  /^(quorate\.dev\/|node\.(cloudprovider\.)?kubernetes\.io\/(?!instance-type$|exclude-from-)|(beta\.)?kubernetes\.io\/(hostname|os|arch)$|node-role\.kubernetes\.io\/(control-plane|master)$)/;

function findTaintFault(text: string): Fault | undefined {
  const { value, effect } = taintOf(['', text]);
  if (!TAINT_EFFECTS.includes(effect)) {
    return [
      'A taint needs an effect.',
      `Write VALUE:EFFECT or EFFECT, with one of ${TAINT_EFFECTS.join(', ')}.`,
    ];
  }
  return isLabelValue(value) ? undefined : VALUE;
}

const EXAMPLES = { nodeLabels: 'tier: batch', nodeTaints: 'dedicated: "batch:NoSchedule"' } as const;

function readEntries(
  pool: Fields,
  field: keyof typeof EXAMPLES,
  findFault: (value: string) => Fault | undefined,
): Record<string, string> | undefined {
  const spot = pool.get(field);
  if (spot?.node.kind === 'list') {
    pool.refuse(
      field,
      'WRONG_TYPE',
      'Expected a mapping, not a list.',
      `Write ${field}: {${EXAMPLES[field]}}.`,
    );
    return undefined;
  }
  const entries = readTexts(pool, field);
  const keys = spot?.node.kind === 'map' ? spot.node.entries.map(({ key }) => key.text) : undefined;
  const fields = spot && keys && openFields(spot, { keys }, pool.report);
  for (const [key, value] of Object.entries(entries)) {
    const ofKey = isLabelKey(key) ? undefined : KEY;
    const fault = RESERVED_KEY.test(key) ? RESERVED : (ofKey ?? findFault(value));
    if (fault !== undefined) {
      fields?.refuse(key, field === 'nodeLabels' ? 'NODE_LABEL' : 'NODE_TAINT', ...fault);
    }
  }
  return Object.keys(entries).length === 0 ? undefined : entries;
}
