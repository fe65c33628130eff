import { TEST_TYPE, type Notification } from './notification';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** The wait after each failed attempt. Together they outlast an outage of one day. */
const RETRY_DELAYS_MS = [5_000, MINUTE, 5 * MINUTE, 30 * MINUTE, 2 * HOUR, 5 * HOUR, 8 * HOUR, 10 * HOUR];

/** Returns undefined if the delivery has failed for good. A test is not retried, because a user waits for its result. */
export const retryDelayMs = ({ type }: Pick<Notification, 'type'>, attempts: number): number | undefined =>
  type === TEST_TYPE ? undefined : RETRY_DELAYS_MS[attempts - 1];
