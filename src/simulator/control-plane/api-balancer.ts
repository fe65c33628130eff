/** A TCP forwarder in the role of KubePrism: a component keeps its leader lease while the local API server restarts. */
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';

export async function startApiBalancer(
  pickPort: () => number | undefined,
): Promise<{ port: number; close(): void }> {
  const server = createServer({ noDelay: true }, (client) => {
    const port = pickPort();
    if (port === undefined) {
      client.destroy();
    } else {
      pipeline(client, connect({ host: '127.0.0.1', port, noDelay: true }), client, () => client.destroy());
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { port: (server.address() as AddressInfo).port, close: () => server.close() };
}
