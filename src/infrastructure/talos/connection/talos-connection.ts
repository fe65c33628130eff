import {
  Channel,
  ChannelCredentials,
  type Client,
  InterceptingCall,
  logVerbosity,
  setLogVerbosity,
  status,
  type ChannelOptions,
  type Interceptor,
} from '@grpc/grpc-js';
import { isIP } from 'node:net';
import { checkServerIdentity, createSecureContext, type PeerCertificate, type SecureContext } from 'node:tls';
import { DomainError } from '../../../domain/shared/errors';
import { StateClient } from '../../../generated/proto/talos/cosi/state';
import { ImageServiceClient, LifecycleServiceClient } from '../../../generated/proto/talos/machine/lifecycle';
import { MachineServiceClient } from '../../../generated/proto/talos/machine/machine';
import { drillMode } from '../../../platform/drill-mode';
import { linkProxyFor, splitEndpoint } from '../../../platform/network/machine-dialer';
import type { UnaryMethod } from '../../../platform/plumbing/grpc-unary';

/** Talos's message size limit in both directions. */
export const MESSAGE_BYTES = 32 * 1024 * 1024;
/** The limit of an ordinary response. A tenant's machine can send anything, and parsing it holds up other tenants. */
const RESPONSE_BYTES = 512 * 1024;
/** What each message of a stream counts at least, so that empty ones cannot go on for ever. */
const MIN_MESSAGE_BYTES = 64;
/** The bytes that a machine may send in one round trip. HTTP/2's default of 64 KiB allows 1.25 MiB a second at 50 ms. */
const WINDOW_BYTES = 4 * 1024 * 1024;

/**
 * No keepalive: Talos answers pings more frequent than every five minutes with GOAWAY. The backoff is short, since a
 * machine that comes back should be seen at once; calls have deadlines of their own.
 */
const OPTIONS: ChannelOptions = {
  'grpc.max_receive_message_length': RESPONSE_BYTES,
  'grpc.max_send_message_length': MESSAGE_BYTES,
  'grpc-node.flow_control_window': WINDOW_BYTES,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.min_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 500,
  'grpc.use_local_subchannel_pool': 1,
  'grpc.enable_http_proxy': 0,
  'grpc.enable_channelz': 0,
};

/** PEM values. The key has a standard label that Node can read. */
export interface ClientIdentity {
  readonly ca: string;
  readonly crt: string;
  readonly key: string;
}

const contexts = new WeakMap<ClientIdentity, SecureContext>();

/** TLS contexts are cached per identity, because parsing keys costs more than a call. */
export function contextOf(identity: ClientIdentity): SecureContext {
  const { ca, crt, key } = identity;
  const context =
    contexts.get(identity) ?? createSecureContext({ ca, cert: crt, key, minVersion: 'TLSv1.2' });
  contexts.set(identity, context);
  return context;
}

/** The TLS context is shared, because loading the unused system CAs is slow. */
const unverifiedContext = createSecureContext({ minVersion: 'TLSv1.2' });

const unverified = (): ChannelCredentials =>
  ChannelCredentials.createFromSecureContext(unverifiedContext, {
    rejectUnauthorized: false,
    checkServerIdentity: () => undefined,
  });

interface Route {
  readonly target: string;
  readonly options: ChannelOptions;
}

/** grpc-js takes no socket, but it can use the link dialer as an HTTP CONNECT proxy. */
function routeTo(endpoint: string): Route {
  const proxy = linkProxyFor(splitEndpoint(endpoint).host);
  if (proxy === undefined) {
    return { target: endpoint, options: {} };
  }
  // grpc-js would otherwise log every failed connection attempt as plain text.
  setLogVerbosity(logVerbosity.NONE);
  const options = {
    'grpc.http_connect_target': `dns:${endpoint}`,
    'grpc.http_connect_creds': proxy.credentials,
  };
  return { target: `dns:${proxy.address}`, options };
}

/** Closing a channel lets its running calls go on, so each is cancelled by itself. */
const cancelOn =
  (signal: AbortSignal): Interceptor =>
  (options, next) => {
    signal.throwIfAborted();
    const call = new InterceptingCall(next(options));
    signal.addEventListener('abort', () => call.cancelWithStatus(status.CANCELLED, 'the caller has left'));
    return call;
  };

export class TalosConnection {
  readonly machine: MachineServiceClient;
  readonly state: StateClient;
  /** ImageService is available from Talos 1.13. */
  readonly images: ImageServiceClient;
  readonly lifecycle: LifecycleServiceClient;
  private readonly channel: Channel;

  private constructor(
    private readonly endpoint: string,
    private readonly credentials: ChannelCredentials,
    private readonly route: Route = routeTo(endpoint),
    signal?: AbortSignal,
  ) {
    drillMode.refuse('contact a machine');
    const { target, options } = route;
    const { host } = splitEndpoint(endpoint);
    // SNI must not be an IP address (RFC 6066); the identity check below uses the dialed address instead.
    const serverName: ChannelOptions = isIP(host) === 0 ? {} : { 'grpc.ssl_target_name_override': 'talos' };
    this.channel = new Channel(target, credentials, { ...OPTIONS, ...serverName, ...options });
    const shared = { channelOverride: this.channel, ...(signal && { interceptors: [cancelOn(signal)] }) };
    this.machine = new MachineServiceClient(endpoint, credentials, shared);
    this.state = new StateClient(endpoint, credentials, shared);
    this.images = new ImageServiceClient(endpoint, credentials, shared);
    this.lifecycle = new LifecycleServiceClient(endpoint, credentials, shared);
  }

  /**
   * Connects with mutual TLS. The server's certificate must come from the cluster's CA and name the dialed address.
   * `signal` cancels all calls.
   */
  static authenticated(endpoint: string, identity: ClientIdentity, signal?: AbortSignal): TalosConnection {
    const { host } = splitEndpoint(endpoint);
    const credentials = ChannelCredentials.createFromSecureContext(contextOf(identity), {
      checkServerIdentity: (_: string, certificate: PeerCertificate) =>
        checkServerIdentity(host, certificate),
    });
    return new TalosConnection(endpoint, credentials, routeTo(endpoint), signal);
  }

  /** Connects to a machine in maintenance mode, whose self-signed certificate cannot be verified. */
  static unauthenticated(endpoint: string): TalosConnection {
    return new TalosConnection(endpoint, unverified());
  }

  /** Connects to a machine in maintenance mode from the link role. It is untrusted, so responses must be small. */
  static inTunnel(endpoint: string): TalosConnection {
    const options = { 'grpc.max_receive_message_length': 256 * 1024 };
    return new TalosConnection(endpoint, unverified(), { target: endpoint, options });
  }

  /** A second connection for the rare calls that return whole configs or manifests. gRPC's limit is per connection. */
  withLargeResponses<T>(work: (connection: TalosConnection) => Promise<T>): Promise<T> {
    const options = { ...this.route.options, 'grpc.max_receive_message_length': MESSAGE_BYTES };
    return new TalosConnection(this.endpoint, this.credentials, { ...this.route, options }).closeAfter(work);
  }

  async closeAfter<T>(work: (connection: TalosConnection) => Promise<T>): Promise<T> {
    try {
      return await work(this);
    } finally {
      this.close();
    }
  }

  close(): void {
    this.channel.close();
  }
}

/** Reads a response stream to its end, or cancels it once it exceeds `maxBytes`. */
export async function collect<Req, Res>(
  client: Client,
  { path, requestSerialize, responseDeserialize }: UnaryMethod<Req, Res>,
  request: Req,
  {
    deadline,
    maxBytes = RESPONSE_BYTES,
  }: { readonly deadline: number; readonly maxBytes?: number | undefined },
): Promise<Res[]> {
  const asBytes = (bytes: Buffer): Buffer => bytes;
  const stream = client.makeServerStreamRequest(path, requestSerialize, asBytes, request, { deadline });
  const messages: Buffer[] = [];
  let size = 0;
  // Every probe reads several streams, and listeners cost much less than an async iterator.
  await new Promise((resolve, reject) => {
    stream.on('end', resolve).on('error', reject);
    stream.on('data', (bytes: Buffer) => {
      size += Math.max(bytes.length, MIN_MESSAGE_BYTES);
      if (size <= maxBytes) {
        messages.push(bytes);
        return;
      }
      reject(
        new DomainError('refused', 'MACHINE_REFUSED', `the machine's response exceeds ${maxBytes} bytes`),
      );
      stream.destroy().cancel();
    });
  });
  return messages.map((bytes) => responseDeserialize(bytes));
}
