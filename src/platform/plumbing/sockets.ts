import { once } from 'node:events';
import {
  connect,
  createServer,
  type AddressInfo,
  type ListenOptions,
  type NetConnectOpts,
  type Server,
} from 'node:net';

/** Starts listening and returns the port. A later failure to accept a connection does not end the process. */
export async function listenOn(server: Server, options: ListenOptions): Promise<number> {
  await once(server.on('error', () => undefined).listen(options), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Listens on the port and frees it again. Port 0 finds a free one. Rejects if this process cannot listen there. */
export async function probePort(port: number, host = '127.0.0.1'): Promise<number> {
  const server = createServer();
  const bound = await listenOn(server, { port, host });
  await once(server.close(), 'close');
  return bound;
}

/** Whether a connection succeeds, within the target's `timeout` if it has one. Nothing is sent. */
export function acceptsConnections(target: NetConnectOpts): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(target);
    const end = (isAccepted: boolean) => (): void => {
      socket.destroy();
      resolve(isAccepted);
    };
    socket.once('connect', end(true)).once('error', end(false)).once('timeout', end(false));
  });
}
