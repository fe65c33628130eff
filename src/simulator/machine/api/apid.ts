/**
 * A machine's gRPC listener. TLS is terminated before grpc-js, so that certificates can change without a restart and invalid
 * clients fail in the handshake.
 */
import { ServerCredentials, type Server } from '@grpc/grpc-js';
import { createServer, type PeerCertificate, type Server as TlsServer, type TLSSocket } from 'node:tls';
import { listenOn } from '../../../platform/plumbing/sockets';
import type { KeyPairPem } from '../../pki/certificates';

export const DRAIN_MS = 250;
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2';

export interface ProxyKeys extends KeyPairPem {
  /** The CAs of client certificates; absent in maintenance mode, which asks for none. */
  readonly clientCas?: readonly string[];
}

interface Listener {
  readonly tls: TlsServer;
  /** Each start needs a new injector, because draining closes all its connections after a delay. */
  readonly injector: ReturnType<Server['createConnectionInjector']>;
}

export class Apid {
  private listener: Listener | undefined;
  private readonly sockets = new Set<TLSSocket>();
  /** Certificates are cached by client `address:port`, because reading one costs more than serving a call. */
  private readonly certificates = new Map<string, PeerCertificate>();

  constructor(
    readonly port: number,
    private readonly server: Server,
  ) {}

  certificateOf(peer: string): PeerCertificate | undefined {
    return this.certificates.get(peer);
  }

  async open(keys: ProxyKeys): Promise<void> {
    await this.close('kill');
    const injector = this.server.createConnectionInjector(ServerCredentials.createInsecure());
    const tls = createServer(
      {
        ...secureContext(keys),
        requestCert: keys.clientCas !== undefined,
        rejectUnauthorized: keys.clientCas !== undefined,
        ALPNProtocols: ['h2'],
        minVersion: 'TLSv1.2',
      },
      (socket) => this.accept(socket, injector, keys.clientCas !== undefined),
    );
    tls.on('tlsClientError', () => undefined);
    await listenOn(tls, { port: this.port, host: '127.0.0.1' });
    this.listener = { tls, injector };
  }

  /** Uses the new keys for new connections. Open ones are unaffected. */
  renew(keys: ProxyKeys): void {
    this.listener?.tls.setSecureContext(secureContext(keys));
  }

  /** A graceful close briefly waits for calls in progress. */
  async close(how: 'graceful' | 'kill'): Promise<void> {
    const { listener } = this;
    this.listener = undefined;
    if (listener === undefined) {
      return;
    }
    const { tls, injector } = listener;
    const closed = new Promise<void>((resolve) => tls.close(() => resolve()));
    if (how === 'graceful') {
      // Yield, so that the response to the shutdown call is written first.
      await new Promise((resolve) => setImmediate(resolve));
      injector.drain(DRAIN_MS);
      await Promise.race([closed, new Promise((resolve) => setTimeout(resolve, DRAIN_MS).unref())]);
    }
    for (const socket of this.sockets) {
      socket.destroy();
    }
    this.sockets.clear();
    await closed;
    injector.destroy();
  }

  async dispose(): Promise<void> {
    await this.close('kill');
    this.server.forceShutdown();
  }

  private accept(socket: TLSSocket, injector: Listener['injector'], withClientCertificate: boolean): void {
    socket.on('error', () => undefined);
    const certificate = socket.getPeerCertificate();
    if (withClientCertificate && !isClientOnly(certificate)) {
      return void socket.destroy();
    }
    this.sockets.add(socket);
    const peer = `${socket.remoteAddress ?? ''}:${socket.remotePort ?? ''}`;
    this.certificates.set(peer, certificate);
    socket.once('close', () => {
      this.sockets.delete(socket);
      this.certificates.delete(peer);
    });
    injector.injectConnection(socket);
  }
}

/** Talos refuses a certificate with any extended key usage besides client authentication. */
function isClientOnly({ ext_key_usage: usages }: PeerCertificate): boolean {
  return usages?.length === 1 && usages[0] === CLIENT_AUTH;
}

function secureContext(keys: ProxyKeys): { cert: string; key: string; ca?: string[] } {
  return {
    cert: keys.certPem,
    key: keys.keyPem,
    ...(keys.clientCas === undefined ? {} : { ca: [...keys.clientCas] }),
  };
}
