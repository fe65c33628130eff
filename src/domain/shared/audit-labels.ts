/** An audit entry in words, for the console and the CLI. */
import { displayLabel, labelOfField } from './display-labels';

export const AUDIT_ID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;

type Names = Readonly<Record<string, string>>;
type Detail = Readonly<Record<string, unknown>>;

const SHORT_ID = 8;

/** Replaces each ID by its name. One without a name keeps its end, because IDs of one moment begin alike. */
export const withNames = (text: string, names: Names): string =>
  text.replaceAll(AUDIT_ID, (id) => names[id] ?? `…${id.slice(-SHORT_ID)}`);

/** These only connect an entry with other records. */
const REFERENCES: ReadonlySet<string> = new Set(['operation', 'session', 'sourceId', 'agentId', 'check']);
/** People wrote these, so they stay as they are. */
const FREE_TEXTS: ReadonlySet<string> = new Set(['reason', 'displayName', 'found']);
/** The values of these are names of the API. */
const API_NAMES: ReadonlySet<string> = new Set(['overrode', 'accepted', 'steps']);

const LABELS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    accessTtlSeconds: 'Access lasts',
    allowUnprotected: 'Allowed without a backup',
    code: 'Cause',
    count: 'Count',
    expiresAt: 'Expires',
    former: 'Before',
    generation: 'Revision',
    ttlSeconds: 'Lifetime',
    unseen: 'Not checked',
  }),
);

/** For these, null means that there is no limit. */
const NULLS: ReadonlyMap<string, string> = new Map([
  ['clusters', 'all'],
  ['expiresAt', 'never'],
  ['until', 'withdrawn'],
]);

const SPANS = [
  ['d', 86_400],
  ['h', 3600],
  ['min', 60],
] as const;
const SIZES = [
  ['GiB', 2 ** 30],
  ['MiB', 2 ** 20],
] as const;

/** In the largest unit that gives a whole number. */
function inUnit(count: number, units: readonly (readonly [string, number])[], smallest: string): string {
  const [unit, size] = units.find(([, one]) => count > 0 && count % one === 0) ?? [smallest, 1];
  return `${count / size} ${unit}`;
}

function describeNumber(key: string, count: number): string {
  if (key.endsWith('Seconds')) {
    return inUnit(count, SPANS, 's');
  }
  return key.endsWith('Bytes') ? inUnit(count, SIZES, 'B') : String(count);
}

/** In the path of a changed field, a name that the tenant chose follows each of these. */
const OWN_NAME =
  /(?<=(?:^|\.)(?:patches|manifests|healthChecks|annotations|labels|nodeLabels|nodeTaints))\.(.*)/s;

/** Turns `features.auditLog` into `features › audit log`. */
function describePath(path: string): string {
  const [fields = '', ...own] = path.split(OWN_NAME, 2);
  return [...fields.split('.').map((field) => labelOfField(field).toLowerCase()), ...own].join(' › ');
}

function describeText(key: string, text: string, names: Names): string {
  if (key === 'code') {
    return text.toLowerCase().replaceAll('_', ' ');
  }
  if (key === 'changed') {
    return describePath(text);
  }
  if (API_NAMES.has(key)) {
    return displayLabel(text);
  }
  return FREE_TEXTS.has(key) ? text : withNames(text, names);
}

function describeValue(key: string, value: unknown, names: Names): string {
  if (typeof value === 'string') {
    return describeText(key, value, names);
  }
  if (typeof value === 'number') {
    return describeNumber(key, value);
  }
  if (typeof value === 'boolean') {
    return value ? 'yes' : 'no';
  }
  if (Array.isArray(value)) {
    return value.map((item) => describeValue(key, item, names)).join(', ') || 'none';
  }
  return value === null ? (NULLS.get(key) ?? 'none') : describeRecord(key, value as Detail, names);
}

function describeRecord(key: string, record: Detail, names: Names): string {
  const parts =
    key === 'labels'
      ? Object.entries(record).map(([name, value]) =>
          typeof value === 'string' ? `${name}=${value}` : `${name} removed`,
        )
      : describeDetail(record, names).map(({ label, text }) => `${label} ${text}`);
  return parts.join(', ') || 'none';
}

export interface DetailLine {
  readonly label: string;
  readonly text: string;
}

function isShown(key: string, detail: Detail): boolean {
  const value = detail[key];
  const isSingleDenial = key === 'count' && 'code' in detail && value === 1;
  // A new cluster has no changed fields.
  const isUnchanged = key === 'changed' && Array.isArray(value) && value.length === 0;
  return !REFERENCES.has(key) && !isSingleDenial && !isUnchanged;
}

export function describeDetail(detail: Detail, names: Names): DetailLine[] {
  return Object.entries(detail)
    .filter(([key]) => isShown(key, detail))
    .map(([key, value]) => ({
      // The value has the unit.
      label: LABELS.get(key) ?? labelOfField(key.replace(/(Seconds|Bytes)$/, '')),
      text: describeValue(key, value, names),
    }));
}
