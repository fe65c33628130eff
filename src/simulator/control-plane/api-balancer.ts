/** A TCP forwarder in the role of KubePrism: a component keeps its leader lease while the local API server restarts. */
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { listenOn } from '../../platform/plumbing/sockets';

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
  return { port: await listenOn(server, { port: 0, host: '127.0.0.1' }), close: () => server.close() };
}
