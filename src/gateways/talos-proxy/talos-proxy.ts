/**
 * The talosctl endpoint. It proxies gRPC as apid does, to the caller's own machines, without decoding messages. `admission`
 * authorizes each call.
 */
import {
  createSecureServer,
  type Http2SecureServer,
  type IncomingHttpHeaders,
  type OutgoingHttpHeaders,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import { listenOn } from '../../platform/plumbing/sockets';
import { ServerCertificate, type ServerIdentity } from '../server-certificate';
import { DomainError } from '../../domain/shared/errors';
import type { TalosRole } from '../../domain/talos-access/check-talos-call';
import { PROBLEM_CODES } from '../../platform/http/problem-codes';
import { CONFIRM_MS } from '../../modules/access/lost-access';
import type { CertificateWithKey } from '../../modules/providers/agents/provider-ca';
import type { TalosAdmission } from '../../modules/talos-access/talos-admission';
import type { TalosMachine } from '../../modules/talos-access/talos-cluster.repository';
import { toServiceError } from '../grpc-status';
import { callSeveral } from './call-several';
import { forwardCall } from './forward-call';
import { GrpcResponse } from './grpc-response';
import { GrpcFailure, timeoutOf } from './grpc-wire';
import type { NodeConnections } from './node-connections';
import { OpenCalls, type OpenCall } from './open-calls';
import { OpenConnections } from './open-connections';
import { firstOf, readCredential, readVisitor, valuesOf, type Visitor } from './read-credential';
import { isKubernetesRequest, type KubernetesReads } from './kubernetes-reads';
import { LinkTokenMask } from './link-token-mask';

export interface TalosProxyOptions {
  readonly host: string;
  readonly port: number;
  readonly admission: TalosAdmission;
  readonly machines: NodeConnections;
  /** If absent, the proxy serves only the Talos API. */
  readonly kubernetes?: KubernetesReads;
  readonly caPem: () => Promise<string>;
  readonly certificate: () => Promise<CertificateWithKey>;
  readonly onFault: (what: string, error: unknown) => void;
  readonly maxConnections?: number;
}

const MAX_CONNECTIONS = 5_000;
const CALLS_PER_TENANT = 200;
const CONNECTIONS_PER_TENANT = 500;
const CALLS_PER_CONNECTION = 100;
const HANDSHAKE_MS = 10_000;
/** Streams can be idle for hours; keepalive frees the slots of dead clients. */
const KEEP_ALIVE_MS = 30_000;
const IDLE_MS = 10 * 60_000;
const DRAIN_MS = 2_000;
const WINDOW_BYTES = 1024 * 1024;

/** Hop-by-hop headers, and those that the proxy sets itself. */
const NOT_FORWARDED = new Set(
  'authorization connection context cookie host http2-settings keep-alive node nodes proxy-connection proxyfrom runtime talos-role te transfer-encoding upgrade'.split(
    ' ',
  ),
);

const contextOf = ({
  caPem: ca,
  certificatePem: cert,
  keyPem: key,
}: ServerIdentity): SecureContextOptions => ({ ca, cert, key });

export class TalosProxy {
  private server: Http2SecureServer | undefined;
  private confirming: NodeJS.Timeout | undefined;
  private readonly certificate: ServerCertificate;
  private readonly sessions = new Map<ServerHttp2Session, Visitor | undefined>();
  private readonly sockets = new Set<TLSSocket>();
  private readonly calls: OpenCalls;
  private readonly connections = new OpenConnections({ perTenant: CONNECTIONS_PER_TENANT });

  constructor(private readonly options: TalosProxyOptions) {
    this.certificate = new ServerCertificate(options);
    this.calls = new OpenCalls({
      perTenant: CALLS_PER_TENANT,
      confirm: (credential, tokenId) => options.admission.confirm(credential, tokenId),
      refuse: (answer, error) => this.refuse(answer, error),
    });
  }

  /** Starts listening and returns the port. */
  async start(): Promise<number> {
    const { host, port } = this.options;
    const server = createSecureServer({
      ...contextOf(await this.certificate.issue()),
      requestCert: true,
      // Token callers have no certificate; each call is authenticated.
      rejectUnauthorized: false,
      minVersion: 'TLSv1.2',
      handshakeTimeout: HANDSHAKE_MS,
      keepAlive: true,
      keepAliveInitialDelay: KEEP_ALIVE_MS,
      // A call may name a hundred machines, each in a header of its own.
      maxHeaderListPairs: 256,
      settings: { maxConcurrentStreams: CALLS_PER_CONNECTION, initialWindowSize: WINDOW_BYTES },
    });
    server.maxConnections = this.options.maxConnections ?? MAX_CONNECTIONS;
    server.on('secureConnection', (socket: TLSSocket) => {
      this.sockets.add(socket);
      socket.once('close', () => this.sockets.delete(socket));
    });
    server.on('session', (session) => this.greet(session));
    server.on('stream', (stream, headers) => void this.route(stream, headers));
    server.on('sessionError', () => undefined);
    this.server = server;
    this.certificate.keepRenewed((identity) => server.setSecureContext(contextOf(identity)));
    this.confirming = setInterval(() => {
      this.calls.confirmAll();
      this.connections.confirmAll();
    }, CONFIRM_MS).unref();
    return listenOn(server, { port, host });
  }

  /** Lets unary calls finish and ends streams, whose clients reconnect to another replica. */
  async stop(): Promise<void> {
    const { server } = this;
    if (server === undefined) {
      return;
    }
    this.certificate.stop();
    clearInterval(this.confirming);
    const closed = new Promise<void>((resolve) => server.close(() => resolve()));
    this.sessions.forEach((_, session) => session.close());
    // Destroy the sockets too: a closing HTTP/2 session waits for the client, even when destroyed.
    const force = setTimeout(() => this.sockets.forEach((socket) => socket.destroy()), DRAIN_MS);
    await closed;
    clearTimeout(force);
  }

  private greet(session: ServerHttp2Session): void {
    this.sessions.set(session, readVisitor(session));
    session.once('close', () => this.sessions.delete(session));
    session.on('error', () => undefined);
    // The settings raise only each stream's window, and the connection's would limit an upload.
    session.setLocalWindowSize(WINDOW_BYTES);
    this.connections.greet(session);
    session.setTimeout(IDLE_MS, () => {
      if (!this.calls.areOn(session)) {
        session.close();
      }
    });
  }

  private route(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): Promise<void> {
    const { kubernetes } = this.options;
    if (kubernetes === undefined || !isKubernetesRequest(headers)) {
      return this.serve(new GrpcResponse(stream), headers);
    }
    const session = stream.session as ServerHttp2Session;
    const credential = readCredential(this.sessions.get(session), headers, Date.now());
    return kubernetes.serve(stream, headers, credential, (tenantId, confirm) =>
      this.connections.enter(session, tenantId, confirm),
    );
  }

  private async serve(answer: GrpcResponse, headers: IncomingHttpHeaders): Promise<void> {
    const { session } = answer.stream;
    const visitor = session && this.sessions.get(session as ServerHttp2Session);
    const credential = readCredential(visitor, headers, Date.now());
    try {
      if (credential === undefined) {
        throw new DomainError(
          'unauthenticated',
          'TALOSCONFIG_INVALID',
          'this talosconfig is invalid, expired or revoked',
          {
            help: 'Create a new one: quorate cluster talosconfig NAME.',
          },
        );
      }
      await this.admit({ credential, answer }, headers);
    } catch (error) {
      this.refuse(answer, error);
    }
  }

  private async admit(call: Omit<OpenCall, 'tokenId'>, headers: IncomingHttpHeaders): Promise<void> {
    const { answer } = call;
    const { admission, machines } = this.options;
    const method = headers[':path'] ?? '';
    const { caller, route } = await admission.admit(call.credential, {
      cluster: firstOf(headers['context']),
      method,
      node: valuesOf(headers['node']),
      nodes: valuesOf(headers['nodes']),
    });
    const { tenantId, tokenId } = caller.principal;
    if (answer.stream.session) {
      this.connections.enter(answer.stream.session, tenantId, () =>
        admission.confirm(call.credential, tokenId),
      );
    }
    this.calls.enter({ ...call, tokenId }, tenantId, timeoutOf(firstOf(headers['grpc-timeout'])));
    const closed = caller.cluster.nodes.filter(({ managed }) => managed).map(({ hostname }) => hostname);
    const sent = forwarded(headers, route.role);
    const open = (machine: TalosMachine) =>
      machines.open(machine, closed, machine.mayBeLinked ? uncompressed(sent) : sent);
    if (route.kind === 'one') {
      forwardCall(answer, await open(route.node), maskFor(route.node));
    } else {
      // Merging needs uncompressed responses.
      delete sent['grpc-accept-encoding'];
      const targets = route.targets.map(({ name, node }) => ({
        name,
        open: () => open(node),
        mask: maskFor(node),
      }));
      await callSeveral({ answer, streams: route.streams, targets });
    }
  }

  private refuse(answer: GrpcResponse, error: unknown): void {
    if (error instanceof GrpcFailure) {
      answer.fail(error.code, error.message);
      return;
    }
    const { code, details } = toServiceError(error);
    if (error instanceof DomainError) {
      const { title, help } = PROBLEM_CODES[error.code] ?? {};
      answer.fail(code, [details || title, error.options.help ?? help].join('. '));
    } else {
      this.options.onFault('Talos API call', error);
      answer.fail(code, details);
    }
  }
}

const maskFor = ({ mayBeLinked }: TalosMachine): LinkTokenMask | undefined =>
  mayBeLinked ? new LinkTokenMask() : undefined;

/** Talos compresses the response to a compressed request, which would hide tokens from the mask. */
const uncompressed = (headers: OutgoingHttpHeaders): OutgoingHttpHeaders => ({
  ...headers,
  'grpc-encoding': 'identity',
  'grpc-accept-encoding': 'identity',
});

/** Forwards the caller's metadata, except routing and identity headers. */
function forwarded(headers: IncomingHttpHeaders, role: TalosRole): OutgoingHttpHeaders {
  const kept = Object.entries(headers).filter(([name]) => !name.startsWith(':') && !NOT_FORWARDED.has(name));
  return {
    ':method': 'POST',
    ':path': headers[':path'],
    ...Object.fromEntries(kept),
    te: 'trailers',
    'talos-role': role,
    // Makes apid handle the call itself instead of proxying it.
    proxyfrom: 'quorate',
  };
}
