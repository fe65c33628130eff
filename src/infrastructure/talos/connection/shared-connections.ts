/** One Talos API connection per machine and identity, shared by reconciles, idle checks and metrics collection. */
import { type ClientIdentity, TalosConnection } from './talos-connection';

/** The idle timeout spans two idle checks, so that a healthy machine needs no new handshake. */
const IDLE_MS = 150_000;

const byIdentity = new Map<ClientIdentity, Map<string, SharedConnection>>();

class SharedConnection {
  private readonly connection: TalosConnection;
  private readonly idle: NodeJS.Timeout;
  private users = 0;
  private isRetired = false;

  constructor(
    private readonly endpoint: string,
    private readonly identity: ClientIdentity,
  ) {
    this.connection = TalosConnection.authenticated(endpoint, identity);
    this.idle = setTimeout(() => this.retire(), IDLE_MS).unref();
  }

  async use<T>(work: ConnectionWork<T>): Promise<T> {
    this.users += 1;
    this.idle.refresh();
    try {
      return await work(this.connection, () => this.retire());
    } finally {
      this.users -= 1;
      this.closeIfUnused();
    }
  }

  /** Later callers get a new connection. Current ones keep this one until they finish. */
  retire(): void {
    if (this.isRetired) {
      return;
    }
    this.isRetired = true;
    clearTimeout(this.idle);
    const siblings = byIdentity.get(this.identity);
    siblings?.delete(this.endpoint);
    if (siblings?.size === 0) {
      byIdentity.delete(this.identity);
    }
    this.closeIfUnused();
  }

  private closeIfUnused(): void {
    if (this.isRetired && this.users === 0) {
      this.connection.close();
    }
  }
}

/** Call `discard` if the machine did not answer: a connection from before a reboot can stay silent for minutes. */
type ConnectionWork<T> = (connection: TalosConnection, discard: () => void) => Promise<T>;

export function withConnection<T>(
  endpoint: string,
  identity: ClientIdentity,
  work: ConnectionWork<T>,
): Promise<T> {
  const connections = byIdentity.get(identity) ?? new Map<string, SharedConnection>();
  const shared = connections.get(endpoint) ?? new SharedConnection(endpoint, identity);
  byIdentity.set(identity, connections.set(endpoint, shared));
  return shared.use(work);
}

export function closeConnections(): void {
  byIdentity.forEach((connections) => connections.forEach((shared) => shared.retire()));
}
