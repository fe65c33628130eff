/** The filters of lists. A value that cannot match is refused, because an empty list would be a false all-clear. */
import { z } from 'zod';

/** What a filter's value must name. `FilterInterceptor` checks that, because it can need the database. */
export type FilterTarget =
  | 'cluster'
  | 'backup-cluster'
  | 'provider'
  | 'tenant'
  | 'fleet-cluster'
  | 'platform-provider'
  | 'failure-domain'
  | 'wait-reason'
  | 'audit-actor'
  | 'audit-action'
  | 'audit-object'
  | 'support-session'
  | 'talos-version'
  | 'kubernetes-version';

export const FILTER_TARGETS = z.registry<{ readonly target: FilterTarget }>();

export function withTarget<T extends z.ZodType>(target: FilterTarget, filter: T): T {
  FILTER_TARGETS.add(filter, { target });
  return filter;
}

/** A filter whose value is the name of something that exists. */
export function nameFilter(target: FilterTarget, description?: string): z.ZodOptional<z.ZodString> {
  const filter = z.string().min(1).max(253).optional();
  return withTarget(target, description === undefined ? filter : filter.describe(description));
}

export const CommaSeparated = z
  .string()
  .max(200)
  .transform((text) => text.split(','));
