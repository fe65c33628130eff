/**
 * Schedules integrity checks. Each backup is read back after a day and then weekly, and one per cluster is test-restored
 * weekly.
 */
import { DAY_MS } from '../shared/units';

export const READ_EVERY_MS = 7 * DAY_MS;
export const FIRST_READ_MS = DAY_MS;
export const DRILL_EVERY_MS = 7 * DAY_MS;
/** Retry delay of a backup check after a worker crash or a transient failure. */
export const AGAIN_MS = 3_600_000;
/** Consecutive failed drills before a warning. */
export const WARN_AFTER_DRILLS = 2;
