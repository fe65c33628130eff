/**
 * Passes TLS connections through to a control-plane machine. The shared port finds the cluster by SNI; a cluster's own port
 * needs none. The gateway holds no key and sees no plaintext.
 */
import { createServer, connect, type Server, type Socket } from 'node:net';
import { Places } from '../../platform/places';
import { within } from '../../platform/within';
import { ClusterListeners } from './cluster-listeners';
import { EndpointRepository } from './endpoint.repository';
import { joinSockets } from './join-sockets';
import { isTls, MAX_HELLO_BYTES, readServerName } from './read-server-name';

/** For a whole hello, however it trickles in; and to hang up after a refusal. */
const STRANGER_MS = 5_000;
const PRELOAD_PERIOD_MS = 30_000;
const CONNECT_TIMEOUT_MS = 3_000;
/** For whoever reads slowly; by default one read of a socket is more than the other side takes at once. */
const HELD_BYTES = 256 * 1024;
/** Kept open watches are quiet for minutes; dead peers are found by TCP keep-alive. */
const KEEP_ALIVE_MS = 30_000;
/** TLS alert: fatal, unrecognized_name (RFC 6066). */
const UNRECOGNIZED_NAME = Buffer.from([21, 3, 3, 0, 2, 2, 112]);
/** TLS alert: fatal, internal_error: the name is known, and nobody answers behind it or too many ask. */
const INTERNAL_ERROR = Buffer.from([21, 3, 3, 0, 2, 2, 80]);

export interface GatewayOptions {
  readonly host: string;
  readonly port: number;
  readonly maxConnections: number;
  /** To one cluster, so that none takes the door from the others. */
  readonly connectionsPerCluster: number;
  readonly strangerMs?: number;
  readonly warn?: (message: string) => void;
}

export class KubeGateway {
  private server: Server | undefined;
  private readonly open = new Set<Socket>();
  private readonly perCluster: Places;
  private readonly clusterListeners: ClusterListeners;
  /** On all ports together. */
  private clients = 0;
  private preloadedAt: number | undefined;

  constructor(
    private readonly directory: EndpointRepository,
    private readonly options: GatewayOptions,
  ) {
    this.perCluster = new Places(options.connectionsPerCluster);
    this.clusterListeners = new ClusterListeners({
      loadPorts: () => this.loadRoutes(),
      listen: (port, host) => this.listen(port, host),
      warn: (message) => options.warn?.(message),
    });
  }

  /** It has read the routes of all clusters once. It stays ready when the database fails later. */
  get isReady(): boolean {
    return this.preloadedAt !== undefined;
  }

  /** Resolves with the port, once it listens. */
  async start(): Promise<number> {
    this.server = await this.listen(this.options.port);
    await this.clusterListeners.start();
    const address = this.server.address();
    return typeof address === 'object' && address !== null ? address.port : this.options.port;
  }

  /** Stops accepting, gives open connections `drainMs` to finish, and closes the rest. */
  async stop(drainMs = 0): Promise<void> {
    this.server?.close();
    await this.clusterListeners.stop();
    const closed = Promise.all(
      [...this.open].map((socket) => new Promise((resolve) => socket.once('close', resolve))),
    );
    await within(drainMs, closed).catch(() => undefined);
    for (const socket of this.open) {
      socket.destroy();
    }
    await closed;
  }

  private async loadRoutes(): Promise<ReadonlyMap<number, string>> {
    const ports = await this.directory.ports();
    if (this.preloadedAt === undefined || performance.now() - this.preloadedAt >= PRELOAD_PERIOD_MS) {
      await this.directory.preload();
      this.preloadedAt = performance.now();
    }
    return ports;
  }

  private async listen(port: number, endpointHost?: string): Promise<Server> {
    const server = createServer({ highWaterMark: HELD_BYTES }, (socket) => this.accept(socket, endpointHost));
    await new Promise<void>((resolve, reject) => {
      server.on('error', reject);
      server.listen(port, this.options.host, resolve);
    });
    return server;
  }

  /** A cluster's own port waits for the ClientHello too, so that KubePrism's health checks reach no API server. */
  private accept(client: Socket, endpointHost: string | undefined): void {
    if (this.clients >= this.options.maxConnections) {
      client.destroy();
      return;
    }
    this.clients += 1;
    this.open.add(client);
    client.once('close', () => {
      this.clients -= 1;
      this.open.delete(client);
    });
    client.on('error', () => client.destroy());
    const isNamed = this.cutSoon(client);
    let received = Buffer.alloc(0);
    const onData = (chunk: Buffer): void => {
      received = Buffer.concat([received, chunk]);
      const name = readServerName(received);
      if (name.kind === 'more' && received.length < MAX_HELLO_BYTES) {
        return;
      }
      client.off('data', onData);
      client.pause();
      isNamed();
      if (endpointHost !== undefined && isTls(received)) {
        void this.route(client, endpointHost, received);
      } else if (name.kind === 'name') {
        void this.route(client, name.host, received);
      } else if (isTls(received)) {
        this.refuse(client, UNRECOGNIZED_NAME); // kubectl --server forgets the name of the cluster
      } else {
        client.destroy();
      }
    };
    client.on('data', onData);
  }

  private async route(client: Socket, host: string, hello: Buffer): Promise<void> {
    const candidates = await this.directory.resolve(host).catch(() => undefined);
    if (client.destroyed) {
      return; // Its close has been: a place that is taken now would never be given back.
    }
    if (candidates?.length === 0) {
      this.refuse(client, UNRECOGNIZED_NAME);
      return;
    }
    const leave = this.perCluster.take(host);
    if (leave === undefined) {
      this.refuse(client, INTERNAL_ERROR);
      return;
    }
    client.once('close', leave);
    for (const candidate of candidates ?? []) {
      const upstream = await dial(candidate);
      if (upstream !== undefined) {
        this.join(client, upstream, hello);
        return;
      }
    }
    this.refuse(client, INTERNAL_ERROR);
  }

  private refuse(client: Socket, alert: Buffer): void {
    client.end(alert);
    this.cutSoon(client);
  }

  /** Nobody has asked who it is: it keeps no place for long. Answers how to let it stay. */
  private cutSoon(client: Socket): () => void {
    const cut = setTimeout(() => client.destroy(), this.options.strangerMs ?? STRANGER_MS);
    const stay = (): void => clearTimeout(cut);
    client.once('close', stay);
    return stay;
  }

  private join(client: Socket, upstream: Socket, hello: Buffer): void {
    this.open.add(upstream);
    upstream.once('close', () => this.open.delete(upstream));
    if (client.destroyed) {
      upstream.destroy();
      return;
    }
    for (const socket of [client, upstream]) {
      socket.setNoDelay(true);
      socket.setKeepAlive(true, KEEP_ALIVE_MS);
    }
    upstream.write(hello);
    joinSockets(client, upstream);
  }
}

/** A connection, or undefined: the next machine is tried. */
function dial(endpoint: string): Promise<Socket | undefined> {
  const split = endpoint.lastIndexOf(':');
  const host = endpoint.slice(0, split).replace(/^\[|\]$/g, '');
  return new Promise((resolve) => {
    const options = { highWaterMark: HELD_BYTES, host, port: Number(endpoint.slice(split + 1)) };
    const socket = connect(options);
    const give = (result: Socket | undefined): void => {
      socket.setTimeout(0);
      if (result === undefined) {
        socket.destroy();
      }
      resolve(result);
    };
    socket.setTimeout(CONNECT_TIMEOUT_MS, () => {
      give(undefined);
    });
    socket.once('connect', () => {
      give(socket);
    });
    socket.on('error', () => {
      give(undefined);
    });
  });
}
