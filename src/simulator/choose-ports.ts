import { createServer, type Server } from 'node:net';
import { randomInt } from 'node:crypto';
import type { MachinePorts } from './machine/machine-record';

export interface PortRange {
  readonly first: number;
  readonly last: number;
}

const LOWEST = 16_000;
const HIGHEST = 31_999;
const ATTEMPTS = 2_000;
/** The port range is split into 64 blocks of this size. */
const PART = 250;
const PARTS = 64;

export class PortChooser {
  private readonly taken = new Set<number>();
  private next = randomInt(LOWEST, HIGHEST);
  private begun: Promise<void> | undefined;
  private held: Server | undefined;

  /** @param reserved ports that other programs bind later, such as the gateway's port for each cluster. */
  constructor(private readonly reserved: readonly PortRange[] = []) {}

  private isReserved(port: number): boolean {
    return this.reserved.some(({ first, last }) => port >= first && port <= last);
  }

  /**
   * Machines bind some ports late, so other simulators could take them. Each simulator therefore reserves a block by holding
   * its first port.
   */
  private async begin(): Promise<void> {
    for (let attempt = 0; attempt < PARTS && this.held === undefined; attempt += 1) {
      const first = LOWEST + randomInt(PARTS) * PART;
      this.held = this.isReserved(first) ? undefined : await listen(first);
      if (this.held !== undefined) {
        this.held.unref();
        this.next = first + 1;
      }
    }
  }

  close(): void {
    this.held?.close();
  }

  reserve(ports: MachinePorts): void {
    for (const port of numbersOf(ports)) {
      this.taken.add(port);
    }
  }

  release(ports: MachinePorts): void {
    for (const port of numbersOf(ports)) {
      this.taken.delete(port);
    }
  }

  async chooseForMachine(): Promise<MachinePorts> {
    return {
      talos: await this.choose(),
      kubernetes: await this.choose(),
      etcdClient: await this.choose(),
      etcdPeer: await this.choose(),
    };
  }

  releaseOne(port: number): void {
    this.taken.delete(port);
  }

  async choose(): Promise<number> {
    await (this.begun ??= this.begin());
    for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
      const port = this.next;
      this.next = port >= HIGHEST ? LOWEST : port + 1;
      if (this.taken.has(port) || this.isReserved(port)) {
        continue;
      }
      this.taken.add(port);
      const probe = await listen(port);
      if (probe !== undefined) {
        await new Promise((resolve) => probe.close(resolve));
        return port;
      }
      this.taken.delete(port);
    }
    throw new Error('no free ports are left for simulated machines');
  }
}

/** Returns undefined if the port is in use. */
function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}

function numbersOf(ports: MachinePorts): number[] {
  return [ports.talos, ports.kubernetes, ports.etcdClient, ports.etcdPeer, ports.etcdTls ?? []].flat();
}
