import { createServer, type Server } from 'node:net';
import { randomInt } from 'node:crypto';
import type { MachinePorts } from './machine/machine-record';

export interface PortRange {
  readonly first: number;
  readonly last: number;
}

const LOWEST = 16_000;
const BLOCK = 250;
const BLOCKS = 64;
const HIGHEST = LOWEST + BLOCKS * BLOCK - 1;

/** The first port of a port's block. */
const blockOf = (port: number): number => port - ((port - LOWEST) % BLOCK);

export class PortChooser {
  private readonly taken = new Set<number>();
  private next = LOWEST + randomInt(BLOCKS) * BLOCK;
  /** The listener on the first port of each block, or undefined if another program has that port. */
  private readonly blocks = new Map<number, Promise<Server | undefined>>();

  /** @param reserved ports that other programs bind later, such as the gateway's port for each cluster. */
  constructor(private readonly reserved: readonly PortRange[] = []) {}

  private isReserved(port: number): boolean {
    return this.reserved.some(({ first, last }) => port >= first && port <= last);
  }

  /**
   * Machines bind some ports late, so other simulators could take them. Each simulator therefore uses only blocks whose
   * first port it holds.
   */
  private async mayUse(block: number): Promise<boolean> {
    if (this.isReserved(block)) {
      return true;
    }
    if (!this.blocks.has(block)) {
      this.keepOnly(new Set([...this.taken].map(blockOf)));
      this.blocks.set(
        block,
        listen(block).then((server) => server?.unref()),
      );
    }
    return (await this.blocks.get(block)) !== undefined;
  }

  private keepOnly(used: ReadonlySet<number>): void {
    for (const [block, held] of this.blocks) {
      if (!used.has(block)) {
        this.blocks.delete(block);
        void held.then((server) => server?.close());
      }
    }
  }

  close(): void {
    this.keepOnly(new Set());
  }

  /** Takes the ports of a saved machine again, with their blocks. */
  async reserve(ports: MachinePorts): Promise<void> {
    for (const port of numbersOf(ports)) {
      this.taken.add(port);
    }
    await Promise.all(numbersOf(ports).map((port) => this.mayUse(blockOf(port))));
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
    for (let attempt = 0; attempt < BLOCKS * BLOCK; attempt += 1) {
      const port = this.next;
      this.next = port >= HIGHEST ? LOWEST : port + 1;
      if (port === blockOf(port) || this.taken.has(port) || this.isReserved(port)) {
        continue;
      }
      this.taken.add(port);
      const probe = (await this.mayUse(blockOf(port))) ? await listen(port) : undefined;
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
