/** Operators read a tenant's audit log without the tenant's reasons, and without the names in its templates. */
import { isStaff } from '../access/staff-actor';
import { NEEDS_SESSION } from './conditions';

type Detail = Readonly<Record<string, unknown>>;

/** Staff in a support session wrote their reasons themselves. */
const isOfPlatform = (actor: string): boolean => isStaff(actor) || actor.startsWith('support:');

/** In the path of a changed field, a name that the tenant chose follows each of these. */
const NAMED_ITEM = /(?<=(?:^|\.)(?:patches|manifests|healthChecks|annotations))\..*/s;

const withoutNames = (paths: readonly unknown[]): string[] => [
  ...new Set(paths.map((path) => String(path).replace(NAMED_ITEM, ''))),
];

export function auditDetailForOperators(actor: string, detail: Detail): Detail {
  const { changed } = detail;
  return {
    ...detail,
    ...('reason' in detail && !isOfPlatform(actor) && { reason: NEEDS_SESSION }),
    ...(Array.isArray(changed) && { changed: withoutNames(changed) }),
  };
}
