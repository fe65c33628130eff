import type { Socket } from 'node:net';
import type { Client, ClientBase } from 'pg';

/** A database connection that only listens needs TCP keepalive to notice a dead peer. The kernel default is two hours. */
export const KEEP_ALIVE = { keepAlive: true, keepAliveInitialDelayMillis: 30_000 } as const;

/** A database connection without traffic for this long is closed. No statement takes that long. */
const SILENCE_MS = 60_000;

/** Keep idle database connections as long as possible: a new one costs a PostgreSQL process and its prepared statements. */
export const POOL_IDLE_MS = 50_000;

/**
 * A pool's `onConnect` hook that closes unresponsive database connections. After a failover the kernel would wait about
 * 15 minutes for the old host.
 */
export const endSilentConnections =
  (silenceMs = SILENCE_MS) =>
  (client: ClientBase): void => {
    const stream = (client as Client).connection.stream as Socket;
    stream.setTimeout(silenceMs, () =>
      stream.destroy(new Error('Connection terminated: the database is not responding')),
    );
  };
