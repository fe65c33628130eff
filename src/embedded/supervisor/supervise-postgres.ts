import { setTimeout as sleep } from 'node:timers/promises';
import { startPostgres, type Postgres, type PostgresOptions } from '../database/postgres';
import { errorMessage, log } from '../messages';
import { isAlive } from '../processes';

const POLL_MS = 500;
const WARN_AFTER_TRIES = 10;

/** Starts PostgreSQL, and restarts it on the same port whenever it exits. */
export async function supervisePostgres(options: PostgresOptions, onRestart: () => void): Promise<Postgres> {
  let running = await startPostgres(options);
  const { url, port, attached } = running;
  const stopping = new AbortController();

  async function restart(): Promise<void> {
    const next = await startPostgres({ ...options, port });
    if (next.port !== port) {
      await next.stop();
      throw new Error(`port ${port} is in use`);
    }
    running = next;
    onRestart();
  }

  async function watch(): Promise<void> {
    const { signal } = stopping;
    let tries = 0;
    while (await sleep(POLL_MS, true, { signal }).catch(() => false)) {
      if (isAlive(running.pid)) {
        tries = 0;
        continue;
      }
      if (tries++ === 0) {
        log('the database exited; restarting');
      }
      await restart().catch((error: unknown) => {
        // The first tries may fail while the old server's backends exit.
        if (tries === WARN_AFTER_TRIES) {
          log(`the database failed to start, retrying: ${errorMessage(error)}`);
        }
      });
    }
  }

  const watching = watch();
  return {
    url,
    port,
    attached,
    get pid() {
      return running.pid;
    },
    async stop() {
      stopping.abort();
      await watching;
      await running.stop();
    },
  };
}
