import { Client } from 'pg';
import { ChangeSignal } from '../../../modules/watch/change-feed';
import { KEEP_ALIVE } from '../../../database/prisma/end-silent-connections';

const RETRY_MS = 1000;

/** Listens for the outbox relay's notifications. While the connection is down, watches catch up on their heartbeat. */
export class PgChangeSignal extends ChangeSignal {
  private readonly listeners = new Map<() => void, string>();
  private client: Client | undefined;
  private retry: NodeJS.Timeout | undefined;
  private stopped = false;

  constructor(private readonly url: string) {
    super();
  }

  subscribe(tenantId: string, listener: () => void): () => void {
    this.listeners.set(listener, tenantId);
    return () => this.listeners.delete(listener);
  }

  async start(): Promise<void> {
    if (this.stopped) {
      return;
    }
    const client = new Client({
      connectionString: this.url,
      application_name: 'quorate-watch',
      ...KEEP_ALIVE,
    });
    client.on('notification', ({ payload }) => this.notify(payload));
    client.on('error', () => this.reconnect(client));
    client.on('end', () => this.reconnect(client));
    this.client = client;
    try {
      await client.connect();
      await client.query('LISTEN quorate_changes');
      this.notify();
    } catch {
      this.reconnect(client);
    }
  }

  async stop(): Promise<void> {
    this.stopped = true;
    clearTimeout(this.retry);
    await this.client?.end().catch(() => undefined);
  }

  /** Wakes the watches of the tenants whose IDs the payload lists, or of all tenants if it is empty. */
  private notify(payload = ''): void {
    const tenants = payload === '' ? undefined : new Set(payload.split(','));
    for (const [listener, tenantId] of this.listeners) {
      if (tenants?.has(tenantId) !== false) {
        listener();
      }
    }
  }

  private reconnect(client: Client): void {
    if (this.stopped || this.client !== client) {
      return;
    }
    this.client = undefined;
    client.end().catch(() => undefined);
    this.retry = setTimeout(() => void this.start(), RETRY_MS);
  }
}
