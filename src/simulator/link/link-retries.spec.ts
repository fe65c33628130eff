import { getEventListeners, once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { KernelLog } from '../machine/kernel-log';
import type { Machine } from '../machine/machine-environment';
import { LoopbackRoutes } from './forward-port';
import { sendReports } from './link-reports';

let life: AbortController;
beforeEach(() => {
  life = new AbortController();
});
afterEach(() => life.abort());

async function closedPort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}

test('a refused connection for the kernel log leaves only the pause before the next attempt waiting', async () => {
  const argument = `talos.logging.kernel=tcp://127.0.0.1:${await closedPort()}`;
  const logged = await new Promise((log) => {
    const machine = {
      alive: life.signal,
      record: { kernelArgs: [argument] },
      kernelLog: new KernelLog(),
      log,
    };
    sendReports(machine as unknown as Machine).catch(() => undefined);
  });
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(logged).toContain('ECONNREFUSED');
  expect(getEventListeners(life.signal, 'abort')).toHaveLength(1);
});

test('repeated calls to one service use one forwarded port', async () => {
  const routes = new LoopbackRoutes();
  const portFor = (port: number) => routes.portFor({ host: '127.0.0.1', port }, life.signal);
  const first = await portFor(4050);
  expect(await portFor(4050)).toBe(first);
  expect(await portFor(4051)).not.toBe(first);
});
