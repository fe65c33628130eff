/** Machines listen on loopback. A simulator on another address, as in a container, forwards their ports from there. */
import { forwardPort } from './link/forward-port';
import type { MachineRecord } from './machine/machine-record';

const LOOPBACK = '127.0.0.1';
const NOT_PUBLISHED = /^(localhost|127(\.\d+){3}|0\.0\.0\.0|::1?)$/;

export class PublishedPorts {
  /** The address at which other programs reach the machines. */
  readonly host: string;
  private readonly open = new Map<string, AbortController>();

  /** @param host the simulator's own address. One that stands for all addresses names no place to connect to. */
  constructor(host: string = LOOPBACK) {
    this.host = NOT_PUBLISHED.test(host) ? LOOPBACK : host;
  }

  async publish({ ref, ports }: MachineRecord): Promise<void> {
    if (this.host === LOOPBACK) {
      return;
    }
    const lifetime = new AbortController();
    this.open.set(ref, lifetime);
    for (const port of [ports.talos, ports.kubernetes]) {
      await forwardPort({ host: this.host, port }, { host: LOOPBACK, port }, lifetime.signal);
    }
  }

  withdraw(ref: string): void {
    this.open.get(ref)?.abort();
    this.open.delete(ref);
  }
}
