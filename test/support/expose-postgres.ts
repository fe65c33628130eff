import { once } from 'node:events';
import { connect, createServer, type Server } from 'node:net';
import { pipeline } from 'node:stream';

/** A Unix socket crosses network namespaces. */
export async function exposePostgres(url: string, directory: string): Promise<Server> {
  const { hostname, port } = new URL(url);
  const server = createServer((socket) =>
    pipeline(socket, connect(Number(port), hostname), socket, () => undefined),
  );
  await once(server.listen(`${directory}/.s.PGSQL.${port}`), 'listening');
  return server;
}
