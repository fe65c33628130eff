import { HOUR_MS } from './units';

/** A longer `Retry-After` would also hold back the tests of a corrected webhook. */
const LONGEST_PAUSE_MS = HOUR_MS;

/** Reads a `Retry-After` header, which has seconds or a date. Returns undefined if it asks for no pause. */
export function pauseAskedBy(retryAfter: string | undefined, now: Date): number | undefined {
  const text = retryAfter ?? '';
  const ms = /^\d+$/.test(text) ? Number(text) * 1000 : Date.parse(text) - now.getTime();
  return ms > 0 ? Math.min(ms, LONGEST_PAUSE_MS) : undefined;
}
