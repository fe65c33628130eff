import { HOUR_MS, MINUTE_MS } from '../shared/units';
import { TEST_TYPE, type Notification } from './notification';

/** The wait after each failed attempt. Together they outlast an outage of one day. */
const RETRY_DELAYS_MS = [
  5_000,
  MINUTE_MS,
  5 * MINUTE_MS,
  30 * MINUTE_MS,
  2 * HOUR_MS,
  5 * HOUR_MS,
  8 * HOUR_MS,
  10 * HOUR_MS,
];

/** Returns undefined if the delivery has failed for good. A test is not retried, because a user waits for its result. */
export const retryDelayMs = ({ type }: Pick<Notification, 'type'>, attempts: number): number | undefined =>
  type === TEST_TYPE ? undefined : RETRY_DELAYS_MS[attempts - 1];

/**
 * How long a new notification waits for the earlier ones of its cluster. A request in progress and a last attempt at the
 * oldest one can follow, and together they stay under a minute.
 */
export const ORDER_WAIT_MS = 30_000;

/** The status by which a receiver says that it wants no more requests. */
export const GONE = 410;
