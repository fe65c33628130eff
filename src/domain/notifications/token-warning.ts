import { formatTime } from '../shared/format-time';
import { DAY_MS } from '../shared/units';

export const TOKEN_EXPIRING = 'TokenExpiring';

/** How long before a token's expiry its tenant is warned. A token that was issued for no longer than this gets no warning. */
export const TOKEN_WARNING_MS = 7 * DAY_MS;

export const describeExpiry = (name: string, expiresAt: Date): string =>
  `The API token ${name} expires at ${formatTime(expiresAt)}. A rotation keeps the expiry, so create a new token before then.`;
