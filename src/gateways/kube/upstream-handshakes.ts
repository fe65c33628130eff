/** Opens verified TLS connections from the gateway to API servers. */
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { connect, createSecureContext, type SecureContext, type TLSSocket } from 'node:tls';
import { LRUCache } from 'lru-cache';
import type { CertificateAndKey } from '../../domain/machine-config/secrets/secrets-bundle';

const CONTEXTS = 2_000;
const HANDSHAKE_MS = 5_000;

export interface UpstreamRequest {
  readonly endpointHost: string;
  readonly trustedCas: string;
  readonly certificate: CertificateAndKey | undefined;
  readonly protocols: string[];
}

export class UpstreamHandshakes {
  private readonly contexts = new LRUCache<string, SecureContext>({ max: CONTEXTS });

  /** @throws Error if the API server does not complete the handshake, or its certificate is not the cluster's. */
  async connect(machine: Socket, request: UpstreamRequest): Promise<TLSSocket> {
    // On a socket that has already closed, a handshake would fail only at its timeout.
    if (!machine.writable) {
      throw new Error('the API server closed the connection');
    }
    const secured = connect({
      socket: machine,
      servername: request.endpointHost,
      secureContext: this.contextFor(request),
      ALPNProtocols: request.protocols,
    });
    secured.on('error', () => secured.destroy());
    const ended = new AbortController();
    secured.once('close', () => ended.abort());
    const timer = setTimeout(() => secured.destroy(new Error('the TLS handshake timed out')), HANDSHAKE_MS);
    await once(secured, 'secureConnect', { signal: ended.signal }).finally(() => clearTimeout(timer));
    return secured;
  }

  private contextFor({ trustedCas, certificate }: UpstreamRequest): SecureContext {
    const key = `${trustedCas}${certificate?.crt ?? ''}`;
    const context =
      this.contexts.get(key) ??
      createSecureContext({
        ca: trustedCas,
        ...(certificate && { cert: certificate.crt, key: certificate.key }),
      });
    this.contexts.set(key, context);
    return context;
  }
}
