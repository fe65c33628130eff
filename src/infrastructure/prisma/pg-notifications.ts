import { Client } from 'pg';
import { KEEP_ALIVE } from '../../database/prisma/end-silent-connections';

const RETRY_MS = 1000;

/** Runs PostgreSQL's LISTEN on one channel with one connection. Each listener subscribes to one payload value. */
export class PgNotifications {
  private readonly listeners = new Map<string, Set<() => void>>();
  private client: Client | undefined;
  private retry: NodeJS.Timeout | undefined;
  private stopped = false;

  constructor(
    private readonly url: string,
    private readonly channel: string,
    private readonly applicationName = channel.replaceAll('_', '-'),
  ) {}

  subscribe(payload: string, listener: () => void): () => void {
    const listeners = this.listeners.get(payload) ?? new Set();
    this.listeners.set(payload, listeners.add(listener));
    return () => {
      listeners.delete(listener);
      if (listeners.size === 0) {
        this.listeners.delete(payload);
      }
    };
  }

  async start(): Promise<void> {
    if (this.stopped) {
      return;
    }
    const client = new Client({
      connectionString: this.url,
      application_name: this.applicationName,
      ...KEEP_ALIVE,
    });
    this.client = client;
    const again = (): void => {
      if (!this.stopped && this.client === client) {
        this.client = undefined;
        client.end().catch(() => undefined);
        this.retry = setTimeout(() => void this.start(), RETRY_MS);
      }
    };
    client.on('notification', ({ payload = '' }) => this.deliver(payload));
    client.on('error', again);
    client.on('end', again);
    await client
      .connect()
      .then(() => client.query(`LISTEN ${this.channel}`))
      // Wake all listeners, because notifications sent while disconnected are lost.
      .then(() => this.wakeAll())
      .catch(again);
  }

  async stop(): Promise<void> {
    this.stopped = true;
    clearTimeout(this.retry);
    await this.client?.end().catch(() => undefined);
  }

  protected deliver(payload: string): void {
    this.listeners.get(payload)?.forEach((notify) => notify());
  }

  protected wakeAll(): void {
    this.listeners.forEach((listeners) => listeners.forEach((notify) => notify()));
  }
}
