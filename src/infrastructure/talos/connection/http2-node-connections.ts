import { LRUCache } from 'lru-cache';
import { status } from '@grpc/grpc-js';
import {
  connect,
  type ClientHttp2Session,
  type ClientHttp2Stream,
  type OutgoingHttpHeaders,
} from 'node:http2';
import { isIP } from 'node:net';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import { GrpcFailure } from '../../../gateways/talos-proxy/grpc-wire';
import { NodeConnections } from '../../../gateways/talos-proxy/node-connections';
import type { TalosMachine } from '../../../modules/talos-access/talos-cluster.repository';
import type { ClusterSecrets } from '../../../reconcile/ports/cluster-secrets';
import { ClientIdentities } from './client-identities';
import { splitEndpoint, dialMachine } from '../../../platform/network/machine-dialer';
import type { ClientIdentity } from './talos-connection';

const CONNECTIONS = 1024;
/** Maximum connection age, far below the certificate's lifetime. */
const AGE_MS = 10 * 60_000;
const CONNECT_MS = 5_000;
/** Timeout that detects a dead machine. */
const SILENCE_MS = 20_000;
const PING_MS = 5_000;
const WINDOW_BYTES = 1024 * 1024;

export interface Http2NodeConnectionsOptions {
  readonly secrets: ClusterSecrets;
  readonly now: () => Date;
}

/** One HTTP/2 connection per machine, shared by all calls. */
export class Http2NodeConnections extends NodeConnections {
  private readonly identities: ClientIdentities;
  private readonly sessions: LRUCache<string, Promise<ClientHttp2Session>>;

  constructor(private readonly options: Http2NodeConnectionsOptions) {
    super();
    this.identities = new ClientIdentities(options.now);
    this.sessions = new LRUCache({
      max: CONNECTIONS,
      ttl: AGE_MS,
      // A graceful close lets open calls finish.
      dispose: (session) => void session.then((one) => one.close()).catch(() => undefined),
    });
  }

  async open(
    machine: TalosMachine,
    closed: readonly string[],
    headers: OutgoingHttpHeaders,
  ): Promise<ClientHttp2Stream> {
    const { endpoint, clusterId } = machine;
    if (endpoint === undefined) {
      throw new Error('the Talos API proxy cannot call platform machines');
    }
    const key = `${clusterId} ${endpoint}`;
    const session = await this.connection(key, endpoint, clusterId, closed);
    try {
      const stream = session.request(headers, { endStream: false });
      watch(session, stream);
      return stream;
    } catch {
      this.sessions.delete(key);
      throw new GrpcFailure(status.UNAVAILABLE, `machine ${machine.hostname} is closing its connections`);
    }
  }

  close(): void {
    this.sessions.clear();
  }

  private connection(
    key: string,
    endpoint: string,
    clusterId: string,
    closed: readonly string[],
  ): Promise<ClientHttp2Session> {
    const known = this.sessions.get(key);
    if (known !== undefined) {
      return known;
    }
    const made = this.connect(endpoint, clusterId, closed);
    this.sessions.set(key, made);
    const forget = (): void => {
      if (this.sessions.get(key) === made) {
        this.sessions.delete(key);
      }
    };
    made.then((session) => session.once('close', forget).once('goaway', forget), forget);
    return made;
  }

  private async connect(
    endpoint: string,
    clusterId: string,
    closed: readonly string[],
  ): Promise<ClientHttp2Session> {
    const bundle = await this.options.secrets.load(clusterId);
    const identity = await this.identities.talosImpersonator(bundle);
    return dial(endpoint, identity, closed);
  }
}

const unreachable = (why: string): GrpcFailure =>
  new GrpcFailure(status.UNAVAILABLE, `the machine cannot be reached: ${why}`);

async function dial(
  endpoint: string,
  { ca, crt, key }: ClientIdentity,
  closed: readonly string[],
): Promise<ClientHttp2Session> {
  const { host, port } = splitEndpoint(endpoint);
  const tcp = await dialMachine({ host, port }, CONNECT_MS).catch((error: unknown) => {
    throw unreachable((error as NodeJS.ErrnoException).code ?? 'no connection');
  });
  const session = connect(`https://${endpoint}`, {
    socket: tcp,
    ca,
    cert: crt,
    key,
    minVersion: 'TLSv1.2',
    // A server name must not be an address (RFC 6066).
    servername: isIP(host) === 0 ? host : '',
    checkServerIdentity: (_: string, certificate: PeerCertificate) =>
      checkServerIdentity(host, certificate) ?? refuseClosed(certificate, closed),
    settings: { enablePush: false, initialWindowSize: WINDOW_BYTES },
  });
  return new Promise((resolve, reject) => {
    const fail = (why: string): void => {
      clearTimeout(timer);
      session.destroy();
      reject(unreachable(why));
    };
    const timer = setTimeout(() => fail('timed out'), CONNECT_MS);
    session.on('error', (error: NodeJS.ErrnoException) => fail(error.code ?? 'connection closed'));
    session.once('connect', (_, socket) => {
      clearTimeout(timer);
      socket.setNoDelay(true).setKeepAlive(true, SILENCE_MS);
      session.setLocalWindowSize(WINDOW_BYTES);
      resolve(session);
    });
  });
}

/** A managed machine's certificate contains its hostname, which tenants cannot change. */
function refuseClosed(certificate: PeerCertificate, closed: readonly string[]): Error | undefined {
  const names = (certificate.subjectaltname ?? '')
    .split(', ')
    .flatMap((name) => (name.startsWith('DNS:') ? [name.slice(4)] : []));
  const labels = new Set([...names, certificate.subject.CN].flat().map((name) => name?.split('.')[0]));
  return closed.some((hostname) => labels.has(hostname.split('.')[0]))
    ? Object.assign(new Error('the address belongs to a platform machine'), { code: 'MANAGED_RESOURCE' })
    : undefined;
}

/** Pings once if a call gets no response. Talos rejects frequent pings. */
function watch(session: ClientHttp2Session, stream: ClientHttp2Stream): void {
  const timer = setTimeout(() => {
    const silent = setTimeout(() => session.destroy(), PING_MS);
    if (session.destroyed || !session.ping(() => clearTimeout(silent))) {
      clearTimeout(silent);
    }
  }, SILENCE_MS).unref();
  const heard = (): void => clearTimeout(timer);
  stream.once('response', heard).once('close', heard);
}
