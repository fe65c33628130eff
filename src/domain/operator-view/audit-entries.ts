/**
 * Operators read a tenant's audit log without the tenant's reasons, and without the names in its templates.
 *
 * The hashes of an operator's export cover these results, and the server computes them again to verify that export.
 * The result for an entry that a release has written must therefore never change.
 */
import { isStaff } from '../access/staff-actor';

type Detail = Readonly<Record<string, unknown>>;

const HIDDEN = 'details need a support session';

/** Staff wrote their reasons themselves, also in a support session and with `quorate-admin`. */
export const isOfPlatform = (actor: string): boolean =>
  isStaff(actor) || actor.startsWith('support:') || actor === 'quorate-admin';

/** In the path of a changed field, a name that the tenant chose follows each of these. */
const NAMED_ITEM = /(?<=(?:^|\.)(?:patches|manifests|healthChecks|annotations))\..*/s;

const withoutNames = (paths: readonly unknown[]): string[] => [
  ...new Set(paths.map((path) => String(path).replace(NAMED_ITEM, ''))),
];

export function auditDetailForOperators(actor: string, detail: Detail): Detail {
  const { changed } = detail;
  return {
    ...detail,
    ...('reason' in detail && !isOfPlatform(actor) && { reason: HIDDEN }),
    ...(Array.isArray(changed) && { changed: withoutNames(changed) }),
    // What differed when a cluster was released after a platform restore can name its manifests.
    ...('found' in detail && { found: HIDDEN, steps: [] }),
  };
}
