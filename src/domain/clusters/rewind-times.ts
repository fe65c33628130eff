/**
 * Moves the times at which things happened out of the future, after the clock was set back. The planner would otherwise
 * wait for them, and take an old backup for the newest. Their order stays, and every wait starts again in full.
 */
import { isFromFuture } from '../shared/clock-skew';

/** The names of times in the past. Those of times to come, such as `postponedUntil` and `issueAfter`, end differently. */
const PAST = /^(?:at|since)$|(?:At|Since|Time|_at|_since)$/;
const ISO_TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/;

/** Returns a copy of JSON records in which the future times are the last milliseconds before `now`. */
export function rewindTimes<T>(records: T, now: Date): T {
  const text = JSON.stringify(records);
  const futureOf = (key: string, value: unknown): number | undefined => {
    const time =
      typeof value === 'string' && PAST.test(key) && ISO_TIME.test(value) ? Date.parse(value) : NaN;
    return isFromFuture(time, now.getTime()) ? time : undefined;
  };
  const found = new Set<number>();
  JSON.parse(text, (key, value: unknown) => {
    const time = futureOf(key, value);
    if (time !== undefined) {
      found.add(time);
    }
    return value;
  });
  const latestFirst = [...found].sort((a, b) => b - a);
  return JSON.parse(text, (key, value: unknown) => {
    const time = futureOf(key, value);
    return time === undefined ? value : new Date(now.getTime() - latestFirst.indexOf(time)).toISOString();
  }) as T;
}
