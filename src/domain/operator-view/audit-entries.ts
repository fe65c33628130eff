/** Operators read a tenant's audit log without the reasons that the tenant gave. */
import { isStaff } from '../access/staff-actor';
import { NEEDS_SESSION } from './conditions';

type Detail = Readonly<Record<string, unknown>>;

/** Staff in a support session wrote their reasons themselves. */
const isOfPlatform = (actor: string): boolean => isStaff(actor) || actor.startsWith('support:');

export function auditDetailForOperators(actor: string, detail: Detail): Detail {
  return 'reason' in detail && !isOfPlatform(actor) ? { ...detail, reason: NEEDS_SESSION } : detail;
}
