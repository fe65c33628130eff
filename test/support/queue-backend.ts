import { Redis } from 'ioredis';
import type { Client } from 'pg';

const DEADLOCK_DETECTED = '40P01';

/**
 * The queue that a suite's workers share: PostgreSQL, or with TEST_REDIS_URL a Redis database of its own, since a server of
 * Redis is shared by suites that run side by side.
 */
export function queueBackend(): { readonly QUEUE_URL?: string } {
  const { TEST_REDIS_URL: url, JEST_WORKER_ID: lane = '0' } = process.env;
  return url === undefined ? {} : { QUEUE_URL: `${url}/${lane}` };
}

/** Deletes every job and schedule. On Redis, that includes those of the test files that ran before. */
export async function flushQueue(sql: Client): Promise<void> {
  const { QUEUE_URL: url } = queueBackend();
  if (url === undefined) {
    const flush = (): Promise<unknown> => sql.query('DELETE FROM bullmq.job; DELETE FROM bullmq.scheduler');
    // A running worker locks these rows in another order, and PostgreSQL may end either side of the deadlock.
    await flush().catch((error: unknown) => {
      if ((error as { code?: string }).code !== DEADLOCK_DETECTED) {
        throw error;
      }
      return flush();
    });
  } else {
    const redis = new Redis(url);
    await redis.flushdb().finally(() => redis.disconnect());
  }
}
