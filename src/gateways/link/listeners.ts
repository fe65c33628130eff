import { once } from 'node:events';
import type { AddressInfo, Server, Socket } from 'node:net';
import type { Target } from '../../platform/network/machine-dialer';

const MAX_CONNECTIONS = 50_000;
const KEEP_ALIVE_MS = 30_000;

export interface Listener {
  readonly port: number;
  /** Closes the listener and its connections. */
  close(): void;
}

export type FaultHandler = (error: unknown) => void;

export async function listen(server: Server, { host, port }: Target): Promise<Listener> {
  const sockets = new Set<Socket>();
  server.maxConnections = MAX_CONNECTIONS;
  server.prependListener('connection', (socket: Socket) => {
    sockets.add(socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS));
    socket.on('error', () => socket.destroy()).once('close', () => sockets.delete(socket));
  });
  await once(server.listen(port, host), 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    close: () => {
      server.close();
      sockets.forEach((socket) => socket.destroy());
    },
  };
}
