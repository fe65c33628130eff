import { Client } from 'pg';
import { KEEP_ALIVE } from '../../../database/prisma/end-silent-connections';

/** PostgreSQL frees the lock of a hung worker after this time, and that of a dead one when its connection closes. */
const HUNG_MS = 30 * 60_000;

/** Guards jobs that have no row to claim. */
export class ExclusiveRuns {
  constructor(private readonly url: string) {}

  /** Does nothing if another worker is running the job. */
  async run(job: string, work: (session: Client) => Promise<void>): Promise<void> {
    const options = `-c idle_session_timeout=${HUNG_MS}`;
    const session = new Client({
      connectionString: this.url,
      application_name: 'quorate-job',
      connectionTimeoutMillis: 10_000,
      options,
      ...KEEP_ALIVE,
    });
    await session.on('error', () => undefined).connect();
    try {
      const lock = 'SELECT WHERE pg_try_advisory_lock(hashtextextended($1, 0))';
      if ((await session.query(lock, [`quorate:${job}`])).rowCount === 1) {
        await work(session);
      }
    } finally {
      await session.end();
    }
  }
}
