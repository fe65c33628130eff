/** Who may keep a connection: an unauthenticated client for a moment, a tenant so many. Calls are counted apart, in `open-calls.ts`. */
import type { Http2Session } from 'node:http2';
import { DomainError } from '../../domain/shared/errors';
import { Places } from '../../platform/places';

/** Clients connect in order to call. */
const UNAUTHENTICATED_MS = 30_000;

export interface OpenConnectionsOptions {
  readonly perTenant: number;
  readonly unauthenticatedMs?: number;
}

export class OpenConnections {
  /** No call of theirs was let in yet. */
  private readonly unauthenticated = new Map<Http2Session, NodeJS.Timeout>();
  private readonly places: Places;

  constructor(private readonly options: OpenConnectionsOptions) {
    this.places = new Places(options.perTenant);
  }

  /** Pings keep a connection from being idle, so whoever is let in nowhere is cut off by the clock. */
  greet(session: Http2Session): void {
    const cut = setTimeout(() => session.destroy(), this.options.unauthenticatedMs ?? UNAUTHENTICATED_MS);
    this.unauthenticated.set(session, cut);
    session.once('close', () => this.forget(session));
  }

  /** Throws TALOS_CALL_LIMIT. */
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
