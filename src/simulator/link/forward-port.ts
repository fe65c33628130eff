import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type ListenOptions, type NetConnectOpts } from 'node:net';
import { pipeline } from 'node:stream';

/** Forwards connections until `signal` aborts. Open ones end with either side. Returns the address that it listens on. */
export async function forwardPort(
  from: ListenOptions,
  to: NetConnectOpts,
  signal?: AbortSignal,
): Promise<AddressInfo | string | null> {
  const server = createServer({ noDelay: true }, (client) => {
    pipeline(client, connect(to).setNoDelay().setKeepAlive(true, 15_000), client, () => client.destroy());
  });
  await once(server.listen({ ...from, signal }), 'listening', { signal });
  return server.address();
}

/** Forwards one loopback port to each destination, however often it is asked for. */
export class LoopbackRoutes {
  private readonly ports = new Map<string, number>();

  async portFor(to: NetConnectOpts, signal: AbortSignal): Promise<number> {
    const key = JSON.stringify(to);
    const port =
      this.ports.get(key) ??
      ((await forwardPort({ host: '127.0.0.1', port: 0 }, to, signal)) as AddressInfo).port;
    this.ports.set(key, port);
    return port;
  }
}
