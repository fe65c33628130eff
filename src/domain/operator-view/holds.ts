/** Operators read who set a pause or a mark, and why, only if it was one of them. */
import { isOperatorPause } from '../access/pause-owner';
import { isStaff } from '../access/staff-actor';
import type { Hold } from '../shared/hold';
import { NEEDS_SESSION } from './conditions';

export const THE_TENANT = 'the tenant';

export function holdForOperators<H extends Pick<Hold, 'by' | 'reason'>>(hold: H): H {
  const isOwn = isOperatorPause(hold) || isStaff(hold.by);
  return isOwn ? hold : { ...hold, by: THE_TENANT, reason: NEEDS_SESSION };
}
