/** Exponential backoff. */

/** `firstMs`, doubled that many times, and at most `maxMs`. */
export const backoffMs = (doublings: number, firstMs: number, maxMs = Infinity): number =>
  Math.min(firstMs * 2 ** doublings, maxMs);

/** Between half and all of the delay, so that clients do not retry in step. `random` is in [0, 1). */
export const withJitter = (delayMs: number, random: number): number => delayMs / 2 + (delayMs / 2) * random;
