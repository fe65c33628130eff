/**
 * A TCP balancer that picks upstreams as Talos's KubePrism does: the health check only connects, upstreams are sorted into
 * tiers by the time that took, and connections go round the fastest tier.
 */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';

const TIER_LIMITS_MS = [0.1, 1, 10, 100, Infinity];

/** Infinity: the check failed. */
async function tierOf(port: number): Promise<number> {
  const startedAt = performance.now();
  const socket = connect(port, '127.0.0.1');
  try {
    await once(socket, 'connect');
    const elapsedMs = performance.now() - startedAt;
    return TIER_LIMITS_MS.findIndex((limit) => elapsedMs < limit);
  } catch {
    return Infinity;
  } finally {
    socket.destroy();
  }
}

/** Upstreams are ports on the loopback interface. They are checked before each connection, not every 20 seconds. */
export async function startKubePrism(upstreams: readonly number[]): Promise<{ port: number; close(): void }> {
  let connections = 0;
  const server = createServer((client) => {
    client.on('error', () => client.destroy());
    void Promise.all(upstreams.map(tierOf)).then((tiers) => {
      const fastest = upstreams.filter((_, index) => tiers[index] === Math.min(...tiers));
      const upstream = connect(fastest[connections++ % fastest.length] ?? 0, '127.0.0.1');
      upstream.on('error', () => client.destroy());
      client.once('close', () => upstream.destroy());
      client.pipe(upstream).pipe(client);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { port: (server.address() as AddressInfo).port, close: () => server.close() };
}
