/** A gRPC port that machines reach from anywhere, with a connection limit for each source. */
import { ServerCredentials, type Server } from '@grpc/grpc-js';
import { createServer } from 'node:net';
import { sourceOf } from '../domain/quota/source-of';
import type { Target } from '../platform/network/machine-dialer';
import { KeyedSemaphore } from '../platform/keyed-semaphore';
import { listen, type Listener } from './link/listeners';

/** The limit is high because a whole site, or a load balancer, can share one address. */
const CONNECTIONS_PER_SOURCE = 5_000;

export interface PublicPort extends Target {
  /** A PEM certificate and key. Undefined means plaintext, for a trusted network or a TLS-terminating proxy. */
  readonly tls: { readonly cert: string; readonly key: string } | undefined;
}

export function listenPublicly(server: Server, { host, port, tls }: PublicPort): Promise<Listener> {
  const injector = server.createConnectionInjector(
    tls === undefined
      ? ServerCredentials.createInsecure()
      : ServerCredentials.createSsl(null, [
          { cert_chain: Buffer.from(tls.cert), private_key: Buffer.from(tls.key) },
        ]),
  );
  const sources = new KeyedSemaphore(CONNECTIONS_PER_SOURCE);
  const tcp = createServer((socket) => {
    const release = sources.take(sourceOf(socket.remoteAddress));
    return release === undefined
      ? socket.destroy()
      : injector.injectConnection(socket.once('close', release));
  });
  return listen(tcp, { host, port });
}
