/** The limits in a quota's form, and the request that changes only those which were edited. */
import type { Schemas } from '../../api/client';

export const AMOUNTS = {
  clusters: 'Clusters',
  machines: 'Machines',
  tokens: 'API tokens',
  serviceAddresses: 'Service addresses',
} as const;
export type Amount = keyof typeof AMOUNTS;
export const AMOUNT_KEYS = Object.keys(AMOUNTS) as Amount[];

/** A size or class without an entry follows its default. */
export interface Limits extends Readonly<Record<Amount, number>> {
  readonly sizes: Schemas['Quota']['sizeLimits'];
  readonly classes: Readonly<Record<string, number>>;
}

interface QuotaChange extends Partial<Record<Amount, number>> {
  sizes: Record<string, number | null | 'default'>;
  classes: Record<string, number | 'default'>;
}

function changedEntries<T>(
  before: Readonly<Record<string, T>>,
  after: Readonly<Record<string, T>>,
): Record<string, T | 'default'> {
  const removed = Object.keys(before).filter((name) => !Object.hasOwn(after, name));
  return {
    ...Object.fromEntries(removed.map((name) => [name, 'default' as const])),
    ...Object.fromEntries(Object.entries(after).filter(([name, limit]) => limit !== before[name])),
  };
}

/** `before` is what the form showed at first, so that the request keeps what somebody else has changed since. */
export function quotaChangeOf(before: Limits, after: Limits): QuotaChange {
  const edited = AMOUNT_KEYS.filter((name) => after[name] !== before[name]);
  return {
    ...Object.fromEntries(edited.map((name) => [name, after[name]])),
    sizes: changedEntries(before.sizes, after.sizes),
    classes: changedEntries(before.classes, after.classes),
  };
}
