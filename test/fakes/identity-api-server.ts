/** A stand-in for a Kubernetes API server that allows anonymous requests, and tells each client who it is. */
import { once } from 'node:events';
import { createSecureServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import { createServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import type { Server, TLSSocket } from 'node:tls';
import type { CertificateAndKey } from '../../src/domain/machine-config/secrets/secrets-bundle';

export interface SeenIdentity {
  readonly user: string;
  readonly groups: readonly string[];
  readonly httpVersion: string;
}

export interface IdentityApiServer {
  readonly endpoint: string;
  /** Applies to new connections. */
  use(serving: CertificateAndKey, clientCas: string): void;
  close(): void;
}

/** As in Kubernetes, a bearer token counts if the certificate does not, and a bad certificate is not anonymous. */
function identityOf({ socket, headers, httpVersion }: Http2ServerRequest): SeenIdentity | undefined {
  const { subject } = (socket as TLSSocket).getPeerCertificate() as { subject?: Record<string, string> };
  if (subject !== undefined && (socket as TLSSocket).authorized) {
    return { user: subject['CN'] ?? '', groups: [subject['O'] ?? []].flat(), httpVersion };
  }
  if (headers.authorization !== undefined) {
    return { user: headers.authorization, groups: [], httpVersion };
  }
  return subject === undefined ? { user: 'system:anonymous', groups: [], httpVersion } : undefined;
}

/** `/echo` returns the request's body for as long as it lasts. Any other path returns the identity. */
function answer(request: Http2ServerRequest, response: Http2ServerResponse): void {
  const identity = identityOf(request);
  if (identity === undefined) {
    response.writeHead(401).end('{}');
  } else if (request.url === '/echo') {
    request.pipe(response.writeHead(200));
  } else {
    response.end(JSON.stringify(identity));
  }
}

export async function startIdentityApiServer({ hasHttp2 = true } = {}): Promise<IdentityApiServer> {
  const options = { requestCert: true, rejectUnauthorized: false, allowHTTP1: true };
  const server: Server = hasHttp2 ? createSecureServer(options) : createServer(options);
  const sockets = new Set<Socket>();
  server.on('request', answer).on('connection', (socket: Socket) => sockets.add(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    endpoint: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    use: ({ crt, key }, ca) => server.setSecureContext({ cert: crt, key, ca }),
    close() {
      server.close();
      sockets.forEach((socket) => socket.destroy());
    },
  };
}
