/** Keeps a control plane's connections from one scrape to the next, because a handshake costs more than a request. */
import { ComponentConnection, type ComponentTarget } from './component-request';

export class ScrapeConnections {
  private readonly kept = new Map<string, ComponentConnection>();
  private scrapes = 0;

  /** Counts a scrape, and returns the index of the machine whose API server must show that a new client can connect. */
  nextTurn(machines: number): number {
    this.scrapes += 1;
    return this.scrapes % machines;
  }

  to(target: ComponentTarget): ComponentConnection {
    const connection = this.kept.get(addressOf(target)) ?? new ComponentConnection(target);
    this.kept.set(addressOf(target), connection);
    return connection;
  }

  close(target: ComponentTarget): void {
    this.kept.get(addressOf(target))?.destroy();
    this.kept.delete(addressOf(target));
  }
}

const addressOf = ({ host, port }: ComponentTarget): string => `${host} ${port}`;
