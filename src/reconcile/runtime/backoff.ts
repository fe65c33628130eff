/** Delays between reconciles: exponential backoff after failures, slow resync, and polling while waiting. */
import { backoffMs, withJitter } from '../../domain/shared/backoff';

/** Returns a random number in [0, 1). Injected, so that tests and simulations are deterministic. */
export type Jitter = () => number;

const FIRST_MS = 1_000;
const LIMIT_MS = 300_000;

/** The pause after a failed reconcile. */
export function failurePauseMs(failures: number, jitter: Jitter): number {
  return Math.round(withJitter(backoffMs(failures, FIRST_MS, LIMIT_MS), jitter()));
}

/** Well below the gap between two probes that counts as unobserved time. */
const LONGEST_LAG_PAUSE_MS = 30_000;

/** The pause after a reconcile in which the worker lagged. It about doubles while that lasts. */
export function lagPauseMs(previousMs: number, jitter: Jitter): number {
  const grown = previousMs > LONGEST_LAG_PAUSE_MS ? 0 : previousMs * (1.5 + jitter());
  return Math.round(Math.min(LONGEST_LAG_PAUSE_MS, Math.max(FIRST_MS, grown)));
}

/**
 * Fallback resync of settled objects, in case a change sent no hint. Normally the hint is written in the same
 * transaction as the change. With 2,000 idle clusters this costs one reconcile every 2 s.
 */
export const SLOW_RESYNC_MS = 3_600_000;

/** 80% to 120% of the resync period, to spread out clusters that were created together. */
export function slowResyncMs(jitter: Jitter): number {
  return Math.round(SLOW_RESYNC_MS * (0.8 + 0.4 * jitter()));
}

export interface Wait {
  readonly soonestMs: number;
  readonly longestMs: number;
  /** The previous poll interval. */
  readonly previousMs: number;
  /** The reconcile changed the status or executed a step. */
  readonly hasChanged: boolean;
}

/**
 * Poll interval of a waiting object: about a tenth of the time since its last change. Each interval grows by a random 0
 * to 20%, to spread out objects that started together.
 */
export function pollIntervalMs(
  { soonestMs, longestMs, previousMs, hasChanged }: Wait,
  jitter: Jitter,
): number {
  const grown = hasChanged ? 0 : previousMs * (1 + 0.2 * jitter());
  return Math.round(Math.min(longestMs, Math.max(soonestMs, grown)));
}
