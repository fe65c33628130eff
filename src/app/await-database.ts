/** Delays a server's start until the database is reachable and migrated, so that it never works on an older schema. */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { checkPooling, checkSchema, checkWritable } from '../infrastructure/prisma/database-checks';
import { ConfigError, type ConfigValues } from '../platform/config/config';
import { createHealthServer, STARTING } from '../platform/health/health-endpoints';
import { HealthRegistry, type HealthCheck } from '../platform/health/health-registry';

const POLL_MS = 2_000;

const failureOf = (check: Promise<void>): Promise<unknown> => check.catch((error: unknown) => error);

/** Roles that read the database while they start. */
const NEED_DATABASE: readonly string[] = ['api', 'providers', 'worker', 'talos-proxy', 'link'];

/** Returns what is wrong with the database, if anything. @throws ConfigError for a pooler that Quorate cannot use. */
async function findProblem(values: ConfigValues): Promise<unknown> {
  const [pooling, schema, readOnly] = await Promise.all([
    failureOf(checkPooling(values)),
    failureOf(checkSchema(values)),
    // A worker writes to its queue while it starts.
    values.ROLES.includes('worker') ? failureOf(checkWritable(values)) : undefined,
  ]);
  if (pooling instanceof ConfigError) {
    throw pooling;
  }
  return schema ?? readOnly ?? pooling;
}

/**
 * Waits, alive but unready, until the database can serve this process. If its roles can start while the database is
 * unreachable, returns a readiness check that retries instead.
 */
export async function awaitDatabase(
  values: ConfigValues,
  warn: (message: string) => void,
): Promise<HealthCheck | undefined> {
  let problem = await findProblem(values);
  if (problem === undefined) {
    return undefined;
  }
  if (!(problem instanceof ConfigError) && !values.ROLES.some((role) => NEED_DATABASE.includes(role))) {
    return untilVerified(values, warn);
  }
  const health = new HealthRegistry();
  health.register('schema', () => Promise.reject(new Error(describe(problem))));
  const server = createHealthServer(
    { health, metrics: async () => '', mayReadMetrics: () => true },
    STARTING,
  );
  await once(server.listen(values.HTTP_PORT, values.LISTEN_HOST), 'listening');
  try {
    for (let warned = ''; problem !== undefined; problem = await findProblem(values)) {
      if (describe(problem) !== warned) {
        warned = describe(problem);
        warn(warned);
      }
      await sleep(POLL_MS);
    }
  } finally {
    server.close().closeAllConnections();
    await once(server, 'close');
  }
  return undefined;
}

function describe(problem: unknown): string {
  if (problem instanceof ConfigError) {
    return `${problem.message} This server stays unready until then.`;
  }
  // A failure to connect to each of several addresses has a code but no message.
  const { message, code } = problem as NodeJS.ErrnoException;
  return `The database is unavailable (${message === '' ? code : message}). This server starts when it returns.`;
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
