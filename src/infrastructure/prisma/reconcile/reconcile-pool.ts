import { Pool } from 'pg';
import { endSilentConnections, POOL_IDLE_MS } from '../../../database/prisma/end-silent-connections';

/**
 * Database connections for leases and the step journal, without ORM overhead or synchronous commit. That is safe:
 * journal and fenced writes do commit synchronously, which also flushes the lease. A lost lease release or wake-up only
 * causes an extra reconcile.
 */
export class ReconcilePool extends Pool {
  constructor(options: { readonly url: string; readonly poolSize: number; readonly silenceMs?: number }) {
    super({
      connectionString: options.url,
      max: options.poolSize,
      idleTimeoutMillis: POOL_IDLE_MS,
      keepAlive: true,
      application_name: 'quorate-reconcile',
      options: '-c synchronous_commit=off',
      onConnect: endSilentConnections(options.silenceMs),
    });
    // Ignore the error of an idle database connection: the pool replaces it at its next use.
    this.on('error', () => undefined);
  }
}
