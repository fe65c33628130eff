/** Limits connections: by time for unauthenticated clients, by count for tenants. `open-calls.ts` limits calls. */
import type { Http2Session } from 'node:http2';
import { DomainError } from '../../domain/shared/errors';
import { isRefusal } from '../../modules/access/lost-access';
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
  /** For each other session, a check that rejects once its first caller has lost access. */
  private readonly admitted = new Map<Http2Session, () => Promise<void>>();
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
  enter(session: Http2Session, tenantId: string, confirm: () => Promise<void>): void {
    if (!this.unauthenticated.has(session)) {
      return;
    }
    const leave = this.places.take(tenantId);
    if (leave === undefined) {
      const message = `this tenant has reached its limit of ${this.options.perTenant} open connections`;
      throw new DomainError('limited', 'TALOS_CALL_LIMIT', message, { help: 'Close some of them first.' });
    }
    this.forget(session);
    this.admitted.set(session, confirm);
    session.once('close', () => {
      this.admitted.delete(session);
      leave();
    });
  }

  /** Closes the connections of those who have lost access, so that they cannot use up their tenant's limit. */
  confirmAll(): void {
    for (const [session, confirm] of this.admitted) {
      confirm().catch((error: unknown) => isRefusal(error) && session.close());
    }
  }

  private forget(session: Http2Session): void {
    clearTimeout(this.unauthenticated.get(session));
    this.unauthenticated.delete(session);
  }
}
