/** Connects queues to Redis if a URL is set, and otherwise to the database's `bullmq` schema. */
import {
  assertSchemaCompatibility,
  createPostgresBackend,
  createRedisBackend,
  LATEST_SCHEMA_VERSION,
  runMigrations,
  SchemaMigrationRequiredError,
  type BackendFactory,
} from 'bullmq';
import { Pool, type PoolClient } from 'pg';
import { KEEP_ALIVE, POOL_IDLE_MS } from '../../database/prisma/end-silent-connections';
import { drillMode } from '../../platform/drill-mode';
import { redisOptions } from './redis-url';

export interface QueueConnectionOptions {
  /** A Redis or Sentinel URL; undefined uses PostgreSQL. */
  readonly queueUrl: string | undefined;
  /** The database URL for the role quorate_system. */
  readonly systemUrl: string;
  /** The number of PostgreSQL connections, including those of listening workers. */
  readonly poolSize: number;
}

export interface QueueConnection {
  readonly backend: BackendFactory;
  /** The producers' connection, which fails at once if the queue is down. */
  readonly producer: object;
  /** The workers' connection, which waits until the queue is back. */
  readonly worker: object;
  close(): Promise<void>;
}

/** A recovery drill never uses Redis, which it may share with the original. */
export function connectQueues(options: QueueConnectionOptions): Promise<QueueConnection> {
  return options.queueUrl === undefined || drillMode.isOn
    ? onPostgres(options)
    : Promise.resolve(onRedis(options.queueUrl));
}

async function onPostgres({ systemUrl, poolSize }: QueueConnectionOptions): Promise<QueueConnection> {
  // One pool for all queues and workers, instead of BullMQ's one each. Jobs are only hints, so commits need not be
  // synchronous.
  const pool = new Pool({
    connectionString: systemUrl,
    max: poolSize,
    idleTimeoutMillis: POOL_IDLE_MS,
    ...KEEP_ALIVE,
    application_name: 'quorate-queue',
    options: '-c search_path=bullmq -c synchronous_commit=off',
  });
  pool.on('error', () => undefined);
  await migrateQueues(pool);
  const backend = createPostgresBackend as unknown as BackendFactory;
  return { backend, producer: pool, worker: pool, close: () => pool.end() };
}

/**
 * BullMQ runs CREATE SCHEMA IF NOT EXISTS, which needs the CREATE privilege even if the schema exists. Our migration creates
 * it, so the role needs no such privilege.
 */
async function migrateQueues(pool: Pool): Promise<void> {
  const client = await pool.connect();
  const query = (text: string, values?: unknown[]) =>
    client.query(text.startsWith('CREATE SCHEMA IF NOT EXISTS') ? 'SELECT' : text, values);
  try {
    // Even with nothing to apply, it alters its table of migrations, and so would wait for a running pg_dump.
    if (!(await isMigrated(client))) {
      await runMigrations({ query }, 'bullmq');
    }
  } finally {
    client.release();
  }
}

async function isMigrated(client: PoolClient): Promise<boolean> {
  try {
    return (await assertSchemaCompatibility(client, 'bullmq')) >= LATEST_SCHEMA_VERSION;
  } catch (error) {
    if (error instanceof SchemaMigrationRequiredError) {
      return false;
    }
    throw error;
  }
}

function onRedis(queueUrl: string): QueueConnection {
  const base = redisOptions(queueUrl);
  return {
    backend: createRedisBackend,
    producer: { ...base, enableOfflineQueue: false, maxRetriesPerRequest: 1 },
    worker: { ...base, maxRetriesPerRequest: null },
    close: () => Promise.resolve(),
  };
}
