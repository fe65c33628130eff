import { MINUTE_MS } from './units';

/** How far the clocks of Quorate's processes and database may differ. A record from further ahead comes from a wrong clock. */
export const CLOCK_SKEW_MS = 5 * MINUTE_MS;

export const isFromFuture = (time: number, now: number): boolean => time > now + CLOCK_SKEW_MS;
