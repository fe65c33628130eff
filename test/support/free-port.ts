import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

/**
 * Each Jest worker and each job of .ci/run has its own block, below the simulator's ports. Any outgoing connection could
 * take an ephemeral port before the program under test binds it.
 */
const BLOCK = 500;
const INDEX = Number(process.env['JEST_WORKER_ID'] ?? 0) + Number(process.env['TEST_JOB_SLOT'] ?? 0);
const FIRST = 11_000 + (INDEX % 10) * BLOCK;
let offset = randomInt(BLOCK);

const isFree = (port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });

/** Free a moment ago. */
export async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < BLOCK; attempt += 1) {
    const port = FIRST + (offset++ % BLOCK);
    if (await isFree(port)) {
      return port;
    }
  }
  throw new Error(`no port from ${FIRST} to ${FIRST + BLOCK - 1} is free`);
}
