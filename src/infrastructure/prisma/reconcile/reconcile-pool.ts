import { Pool } from 'pg';
import { endSilentConnections, POOL_IDLE_MS } from '../end-silent-connections';

/**
 * Plain quorate_system connections for leases and the journal, without ORM overhead or synchronous commit. That is
 * safe: journal and fenced writes do commit synchronously, which also flushes the lease. A lost release or hint only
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
    // An idle connection that drops is replaced at its next use.
    this.on('error', () => undefined);
  }
}
