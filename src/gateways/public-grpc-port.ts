/** A gRPC port that machines reach from anywhere, with a connection limit for each source. */
import { ServerCredentials, type Server } from '@grpc/grpc-js';
import { createServer } from 'node:net';
import { sourceOf } from '../domain/quota/source-of';
import type { Target } from '../platform/network/machine-dialer';
import type { KeyPair } from '../platform/config/renewing-key-pair';
import { KeyedSemaphore } from '../platform/keyed-semaphore';
import { listen, type Listener } from './link/listeners';

/** The limit is high because a whole site, or a load balancer, can share one address. */
const CONNECTIONS_PER_SOURCE = 5_000;

export interface PublicPort extends Target {
  /** The current certificate and key. Undefined means plaintext, for a trusted network or a TLS-terminating proxy. */
  readonly tls: (() => KeyPair) | undefined;
}

export function listenPublicly(server: Server, { host, port, tls }: PublicPort): Promise<Listener> {
  let served = tls?.();
  let injector = server.createConnectionInjector(credentialsOf(served));
  const sources = new KeyedSemaphore(CONNECTIONS_PER_SOURCE);
  const tcp = createServer((socket) => {
    const current = tls?.();
    if (current !== served) {
      served = current;
      injector = server.createConnectionInjector(credentialsOf(current));
    }
    const release = sources.take(sourceOf(socket.remoteAddress));
    return release === undefined
      ? socket.destroy()
      : injector.injectConnection(socket.once('close', release));
  });
  return listen(tcp, { host, port });
}

const credentialsOf = (pair: KeyPair | undefined): ServerCredentials =>
  pair === undefined
    ? ServerCredentials.createInsecure()
    : ServerCredentials.createSsl(null, [
        { cert_chain: Buffer.from(pair.cert), private_key: Buffer.from(pair.key) },
      ]);
