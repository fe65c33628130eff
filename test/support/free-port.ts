/** The one way in which tests and benchmarks choose a port before anything listens on it. */
import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';
import { isBlockedPort } from '../../src/domain/shared/blocked-ports';

/**
 * Each Jest worker and each job of .ci/run has its own block, below the simulator's ports. Any outgoing connection could
 * take an ephemeral port before the program under test binds it.
 */
const BLOCK = 500;
const INDEX = Number(process.env['JEST_WORKER_ID'] ?? 0) + Number(process.env['TEST_JOB_SLOT'] ?? 0);
const FIRST = 11_000 + (INDEX % 10) * BLOCK;
let offset = randomInt(BLOCK);

/** Listens on a port until the server is closed or this process ends. Returns undefined if the port is in use. */
export function holdPort(port: number): Promise<Server | undefined> {
  return new Promise((answer) => {
    const server = createServer();
    server.once('error', () => answer(undefined));
    server.listen(port, '127.0.0.1', () => answer(server.unref()));
  });
}

/** Whether the port was free a moment ago, and `fetch` connects to it. */
async function isUsable(port: number): Promise<boolean> {
  const server = isBlockedPort(port) ? undefined : await holdPort(port);
  return server !== undefined && new Promise((resolve) => server.ref().close(() => resolve(true)));
}

export async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < BLOCK; attempt += 1) {
    const port = FIRST + (offset++ % BLOCK);
    if (await isUsable(port)) {
      return port;
    }
  }
  throw new Error(`no port from ${FIRST} to ${FIRST + BLOCK - 1} is free`);
}

/** Finds a `QUORATE_PORT` below the ephemeral range, so that outgoing connections do not take its ports. */
export async function freeBasePort(): Promise<number> {
  for (let attempt = 0; attempt < 50; attempt++) {
    // Stay above the ports of simulated machines, which may be assigned long before anything listens on them.
    const base = 32_000 + randomInt(76) * 10;
    const free = await Promise.all(Array.from({ length: 7 }, (_, i) => isUsable(base + i)));
    // Hold the block's unused last port, because other suites look before the block is in use.
    if (free.every(Boolean) && (await holdPort(base + 9)) !== undefined) {
      return base;
    }
  }
  throw new Error('no seven neighboring ports are free');
}

/** Ten ports of an installation's own, below those of simulated machines. The default would overlap other installations. */
export const clusterPorts = (base: number): string => `${base - 20_000}-${base - 19_991}`;
