/** Ends TLS for connections to a cluster's access name. */
import { constants } from 'node:crypto';
import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket } from 'node:tls';
import { LRUCache } from 'lru-cache';
import { DAY_MS } from '../../domain/shared/units';
import type { AccessCa } from './access-ca';

const SERVERS = 2_000;
/** AES-128 is the cheapest with hardware support. The first three are for TLS 1.3. */
const CIPHERS =
  'TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256:ECDHE+AESGCM:ECDHE+CHACHA20';

/** A TLS socket has the addresses of the socket that it wraps. */
const addressesOf = ({ remoteAddress, remotePort, localAddress, localPort }: Socket): string =>
  [remoteAddress, remotePort, localAddress, localPort].join();

export class ClientHandshakes {
  /** They do not listen. Each has a certificate for one name, which lasts much longer than its entry. */
  private readonly servers = new LRUCache<string, Promise<Server>>({ max: SERVERS, ttl: DAY_MS });
  private readonly waiting = new Map<string, (secured: TLSSocket) => void>();

  constructor(private readonly ca: AccessCa) {}

  /** Undefined if the client closes first, or fails the handshake. It need not present a certificate. */
  async accept(
    client: Socket,
    hello: Buffer,
    { name, hasHttp2 }: { readonly name: string; readonly hasHttp2: boolean },
  ): Promise<TLSSocket | undefined> {
    const server = await this.serverFor(name, hasHttp2 ? ['h2', 'http/1.1'] : ['http/1.1']);
    if (client.destroyed) {
      return undefined;
    }
    const addresses = addressesOf(client);
    const secured = await new Promise<TLSSocket | undefined>((resolve) => {
      this.waiting.set(addresses, resolve);
      client.once('close', () => resolve(undefined));
      client.unshift(hello);
      server.emit('connection', client);
    });
    this.waiting.delete(addresses);
    return secured;
  }

  private serverFor(name: string, protocols: string[]): Promise<Server> {
    const key = [name, ...protocols].join();
    const known = this.servers.get(key);
    if (known !== undefined) {
      return known;
    }
    const created = this.create(name, protocols);
    this.servers.set(key, created);
    created.catch(() => this.servers.delete(key));
    return created;
  }

  private async create(name: string, protocols: string[]): Promise<Server> {
    const { certificatePem, keyPem } = await this.ca.issueServerCertificate(name);
    const options = {
      cert: certificatePem,
      key: keyPem,
      ca: await this.ca.caPem(),
      requestCert: true,
      rejectUnauthorized: false,
      ALPNProtocols: protocols,
      ciphers: CIPHERS,
      // No session is resumed, so every connection proves that it has its certificate's key.
      secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
    };
    return createServer(options, (secured) => {
      secured.on('error', () => secured.destroy());
      // A client that has finished sending still gets its response.
      secured.allowHalfOpen = true;
      this.waiting.get(addressesOf(secured))?.(secured);
    });
  }
}
