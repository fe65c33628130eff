import { MINUTE_MS } from '../shared/units';

/** A larger difference between the servers' clocks must not postpone a backup further. */
const MAX_SKEW_MS = MINUTE_MS;

/** When a backup counts as requested. Another server's clock may be ahead, and its earlier backup must not pass for the new one. */
export function backupRequestTime(now: Date, newestTakenAt: Date | undefined): Date {
  const aheadMs = newestTakenAt === undefined ? -1 : newestTakenAt.getTime() - now.getTime();
  return aheadMs >= 0 && aheadMs < MAX_SKEW_MS ? new Date(now.getTime() + aheadMs + 1) : now;
}
