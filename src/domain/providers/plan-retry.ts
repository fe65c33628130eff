/** Retry backoff for a failed request: 5 s doubling to 10 min, and at least the provider's delay. */
import { backoffMs } from '../shared/backoff';
import type { RequestAction } from './request-phases';

export const FIRST_RETRY_MS = 5_000;
export const LAST_RETRY_MS = 600_000;
export const MAX_RETRY_AFTER_MS = 3_600_000;

export interface Failure {
  readonly action: RequestAction;
  /** The attempt number for this action, from 1. */
  readonly attempt: number;
  readonly retryable: boolean;
  /** The provider's requested delay; 0 means the default backoff. */
  readonly retryAfterSeconds: number;
}

/** The retry delay in milliseconds, or undefined to give up. Deprovisioning never gives up. */
export function planRetry({ action, attempt, retryable, retryAfterSeconds }: Failure): number | undefined {
  if (!retryable && action === 'provision') {
    return undefined;
  }
  const backOff = retryable
    ? backoffMs(Math.max(0, attempt - 1), FIRST_RETRY_MS, LAST_RETRY_MS)
    : LAST_RETRY_MS;
  return Math.max(backOff, Math.min(retryAfterSeconds * 1000, MAX_RETRY_AFTER_MS));
}
