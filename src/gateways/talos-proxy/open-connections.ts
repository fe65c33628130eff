/** Limits connections: by time for unauthenticated clients, by count for tenants. `open-calls.ts` limits calls. */
import type { Http2Session } from 'node:http2';
import { DomainError } from '../../domain/shared/errors';
import { KeyedSemaphore } from '../../platform/keyed-semaphore';

/** Time allowed until the first authenticated call. */
const UNAUTHENTICATED_MS = 30_000;

export interface OpenConnectionsOptions {
  readonly perTenant: number;
  readonly unauthenticatedMs?: number;
}

export class OpenConnections {
  /** Sessions without an authenticated call yet. */
  private readonly unauthenticated = new Map<Http2Session, NodeJS.Timeout>();
  private readonly places: KeyedSemaphore;

  constructor(private readonly options: OpenConnectionsOptions) {
    this.places = new KeyedSemaphore(options.perTenant);
  }

  /** Closes an unauthenticated session at a fixed deadline, because pings defeat an idle timeout. */
  greet(session: Http2Session): void {
    const cut = setTimeout(() => session.destroy(), this.options.unauthenticatedMs ?? UNAUTHENTICATED_MS);
    this.unauthenticated.set(session, cut);
    session.once('close', () => this.forget(session));
  }

  /** Counts a connection against its tenant's limit. Throws TALOS_CALL_LIMIT. */
  enter(session: Http2Session, tenantId: string): void {
    if (!this.unauthenticated.has(session)) {
      return;
    }
    const leave = this.places.take(tenantId);
    if (leave === undefined) {
      const message = `this tenant has reached its limit of ${this.options.perTenant} open connections`;
      throw new DomainError('limited', 'TALOS_CALL_LIMIT', message, { help: 'Close some of them first.' });
    }
    this.forget(session);
    session.once('close', leave);
  }

  private forget(session: Http2Session): void {
    clearTimeout(this.unauthenticated.get(session));
    this.unauthenticated.delete(session);
  }
}
