/** Delays a server's start until migrations have run, so that it never works on an older schema. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { checkPooling, checkSchema } from '../infrastructure/prisma/database-checks';
import { ConfigError, type ConfigValues } from '../platform/config/config';
import { createHealthServer } from '../platform/health/health-endpoints';
import { HealthRegistry, type HealthCheck } from '../platform/health/health-registry';

const POLL_MS = 2_000;

const failureOf = (check: Promise<void>): Promise<unknown> => check.catch((error: unknown) => error);

/**
 * Checks the database at startup. If it is unreachable, returns a readiness check that retries. @throws ConfigError if
 * the database is behind a pooler that Quorate cannot use.
 */
export async function awaitDatabase(
  values: ConfigValues,
  warn: (message: string) => void,
): Promise<HealthCheck | undefined> {
  const [pooling, schema] = await Promise.all([
    failureOf(checkPooling(values)),
    failureOf(checkSchema(values)),
  ]);
  if (pooling instanceof ConfigError) {
    throw pooling;
  }
  if (!(schema instanceof ConfigError)) {
    return (pooling ?? schema) === undefined ? undefined : untilVerified(values, warn);
  }
  warn(`${schema.message} This server stays unready until then.`);
  const health = new HealthRegistry();
  health.register('schema', () => Promise.reject(schema));
  const server = createHealthServer({ health, metrics: async () => '', mayReadMetrics: () => true });
  await once(server.listen(values.HTTP_PORT, values.LISTEN_HOST), 'listening');
  while ((await failureOf(checkSchema(values))) !== undefined) {
    await sleep(POLL_MS);
  }
  server.close().closeAllConnections();
  await once(server, 'close');
  return undefined;
}

function untilVerified(values: ConfigValues, warn: (message: string) => void): HealthCheck {
  let verified: Promise<unknown> | undefined;
  return () =>
    (verified ??= Promise.all([checkPooling(values), checkSchema(values)]).catch((error: unknown) => {
      verified = undefined;
      if (error instanceof ConfigError) {
        warn(error.message);
      }
      throw error;
    }));
}
