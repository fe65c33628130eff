/** One streamed HTTPS request to a control-plane component of a machine, on a connection of its own. */
import { request, type IncomingMessage } from 'node:http';
import { pipeline, type Readable } from 'node:stream';
import { checkServerIdentity, connect, type PeerCertificate } from 'node:tls';
import { createGunzip } from 'node:zlib';
import { dialMachine, splitEndpoint, type Target } from '../../platform/network/machine-dialer';
import { type ClientIdentity, contextOf } from '../talos/connection/talos-connection';
import { talosHas } from '../../domain/version/talos-capabilities';

export interface ComponentTarget extends Target {
  /** A name that Talos puts into the component's certificate on every machine. Absent if the certificate is self-signed. */
  readonly servername?: string;
  readonly identity: ClientIdentity;
}

export interface ComponentRequest {
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: object;
  /** Aborting also ends the response body. */
  readonly signal: AbortSignal;
  /** Resumes the previous TLS session if possible, which is cheaper but yields no server certificate. */
  readonly resume?: boolean;
}

export interface ComponentResponse {
  readonly status: number;
  readonly contentType: string;
  /** The server's verified certificate. Undefined for a resumed session. */
  readonly certificate: PeerCertificate | undefined;
  /** The decompressed body. The caller must read or destroy it. */
  readonly body: Readable;
}

const CONNECT_MS = 4_000;
const CHUNK_BYTES = 64 * 1024;
const ETCD_CLIENT_PORT = 2379;
/** From Talos 1.14, etcd's client port serves only gRPC, and HTTP has this port. */
const ETCD_HTTP_PORT = 2383;
const CONTROLLER_PORTS = { 'kube-controller-manager': 10_257, 'kube-scheduler': 10_259 } as const;

/** The latest TLS session with each server. Node.js reports only those of verified servers. */
const tlsSessions = new WeakMap<ClientIdentity, Map<string, Buffer>>();

export const apiServerAt = (endpoint: string, identity: ClientIdentity): ComponentTarget => ({
  ...splitEndpoint(endpoint),
  servername: 'kubernetes',
  identity,
});

/**
 * The scheduler and the controller manager sign their own certificates, so they cannot be verified. They do verify the
 * client, so another cluster's component at the same address serves nothing.
 */
export const controllerAt = (
  talosEndpoint: string,
  component: keyof typeof CONTROLLER_PORTS,
  identity: ClientIdentity,
): ComponentTarget => ({
  host: splitEndpoint(talosEndpoint).host,
  port: CONTROLLER_PORTS[component],
  identity,
});

/** etcd's address. The machine reports only the port; the host is the one that its provider registered. */
export function etcdAt(
  talosEndpoint: string,
  {
    clientPort,
    talosVersion = '',
  }: { readonly clientPort?: number | undefined; readonly talosVersion?: string | undefined },
  identity: ClientIdentity,
): ComponentTarget {
  if (clientPort === undefined) {
    throw new Error('the etcd client port is unknown');
  }
  const hasHttpPort = clientPort === ETCD_CLIENT_PORT && talosHas('etcdHttpPort', talosVersion);
  return {
    host: splitEndpoint(talosEndpoint).host,
    port: hasHttpPort ? ETCD_HTTP_PORT : clientPort,
    servername: 'localhost',
    identity,
  };
}

export async function requestComponent(
  target: ComponentTarget,
  { path, headers, body, signal, resume }: ComponentRequest,
): Promise<ComponentResponse> {
  signal.throwIfAborted();
  const { servername, identity } = target;
  const secureContext = contextOf(identity);
  const sessions = tlsSessions.get(identity) ?? new Map<string, Buffer>();
  const server = `${servername ?? ''} ${target.host} ${target.port}`;
  tlsSessions.set(identity, sessions);
  let certificate: PeerCertificate | undefined;
  const socket = connect({
    socket: await dialMachine(target, CONNECT_MS),
    servername,
    secureContext,
    session: resume === true ? sessions.get(server) : undefined,
    rejectUnauthorized: servername !== undefined,
    checkServerIdentity: (name, shown) => {
      certificate = shown;
      return checkServerIdentity(name, shown);
    },
  });
  socket.on('error', () => {
    sessions.delete(server);
    socket.destroy();
  });
  if (resume === true) {
    socket.once('session', (session) => sessions.set(server, session));
  }
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const method = body === undefined ? 'GET' : 'POST';
    const sent = { ...headers, host: servername ?? 'localhost', 'accept-encoding': 'gzip' };
    request({ method, path, headers: sent, signal, createConnection: () => socket }, resolve)
      .on('error', reject)
      .end(body && JSON.stringify(body));
  }).catch((error: unknown) => {
    socket.destroy();
    throw error;
  });
  response.once('close', () => socket.destroy());
  return {
    status: response.statusCode ?? 0,
    contentType: response.headers['content-type'] ?? 'text/plain',
    certificate,
    // The reader gets pipeline errors from the returned stream.
    body:
      response.headers['content-encoding'] === 'gzip'
        ? pipeline(response, createGunzip({ chunkSize: CHUNK_BYTES }), () => undefined)
        : response,
  };
}

export async function requestMetrics(
  target: ComponentTarget,
  signal: AbortSignal,
): Promise<ComponentResponse> {
  const response = await requestComponent(target, {
    path: '/metrics',
    headers: { accept: 'text/plain' },
    signal,
    resume: true,
  });
  if (response.status !== 200) {
    response.body.destroy();
    throw new Error(`/metrics returned ${response.status}`);
  }
  return response;
}
