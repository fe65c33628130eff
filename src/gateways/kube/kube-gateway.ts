/**
 * Passes TLS connections through to a control-plane machine. The shared port finds the cluster by SNI; a cluster's own port
 * needs none. Only for a cluster's access name, which kubeconfigs use, does the gateway end TLS.
 */
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { accessNameOf, endpointHostOf } from '../../domain/access/access-name';
import { isInNetworks, parseNetworks } from '../../domain/network/authorized-networks';
import type { Prefix } from '../../domain/shared/ip-address';
import { KeyedSemaphore } from '../../platform/keyed-semaphore';
import { listenOn } from '../../platform/plumbing/sockets';
import { within } from '../../platform/within';
import type { AccessConnection, AccessSplicer } from './access-splicer';
import { ClientFilter } from './client-filter';
import { ClusterListeners } from './cluster-listeners';
import { EndpointRepository } from './endpoint.repository';
import { dialFirst, joinSockets } from './join-sockets';
import { isTls, readServerName } from './read-server-name';
import { SOCKET_BUFFER_BYTES } from '../../platform/network/machine-dialer';
import { receiveProxyHeader } from './proxy-header';
import { isAgent, receiveHello, upstreamsFor } from './route-hello';
import { AgentSlots } from './agent-slots';
import { FairSlots } from './fair-slots';
import { sourceOf } from '../../domain/quota/source-of';

/** Timeout for the whole ClientHello, for the rest of a handshake with the gateway, and for closing after a refusal. */
const UNAUTHENTICATED_MS = 5_000;
const PRELOAD_PERIOD_MS = 30_000;
/** Kubernetes watches can be idle for minutes, so only TCP keep-alive detects dead peers. */
const KEEP_ALIVE_MS = 30_000;
/** TLS alert: fatal, unrecognized_name (RFC 6066). */
const UNRECOGNIZED_NAME = Buffer.from([21, 3, 3, 0, 2, 2, 112]);
/** TLS alert: fatal, internal_error. The cluster is unreachable or has too many connections. */
const INTERNAL_ERROR = Buffer.from([21, 3, 3, 0, 2, 2, 80]);
/** TLS alert: fatal, access_denied. The client is outside the cluster's authorized networks. */
const ACCESS_DENIED = Buffer.from([21, 3, 3, 0, 2, 2, 49]);

export interface GatewayOptions {
  readonly host: string;
  readonly port: number;
  /** It applies separately to API clients, to those who claim to be konnectivity agents, and to unrouted connections. */
  readonly maxConnections: number;
  /** The limit of one cluster's API clients, and again of its agents, so that no cluster starves the others. */
  readonly connectionsPerCluster: number;
  /** The CIDRs of load balancers. Their connections, and no others, begin with a PROXY protocol header. */
  readonly trustedProxies?: readonly string[];
  readonly unauthenticatedMs?: number;
  readonly warn?: (message: string) => void;
}

export class KubeGateway {
  private server: Server | undefined;
  private readonly open = new Set<Socket>();
  private readonly perCluster: KeyedSemaphore;
  private readonly agents: AgentSlots;
  /** The connections that have no slot of a cluster: their ClientHello is incomplete, or they were refused. */
  private readonly unrouted: FairSlots;
  private readonly clusterListeners: ClusterListeners;
  private readonly filter = new ClientFilter();
  private readonly proxies: readonly Prefix[];
  /** The connections of API clients across all ports. */
  private clients = 0;
  private readonly unauthenticatedMs: number;
  private preloadedAt: number | undefined;

  constructor(
    private readonly directory: EndpointRepository,
    private readonly splicer: Pick<AccessSplicer, 'splice'>,
    private readonly options: GatewayOptions,
  ) {
    this.proxies = parseNetworks(options.trustedProxies ?? []);
    this.unauthenticatedMs = options.unauthenticatedMs ?? UNAUTHENTICATED_MS;
    this.perCluster = new KeyedSemaphore(options.connectionsPerCluster);
    this.agents = new AgentSlots(options.maxConnections, options.connectionsPerCluster);
    this.unrouted = new FairSlots(options.maxConnections);
    this.clusterListeners = new ClusterListeners({
      loadPorts: () => this.loadRoutes(),
      listen: (port, host) => this.listen(port, host),
      warn: (message) => options.warn?.(message),
    });
  }

  /** Ready once all routes have been loaded. A later database outage does not change that. */
  get isReady(): boolean {
    return this.preloadedAt !== undefined;
  }

  /** Starts listening and returns the port. */
  async start(): Promise<number> {
    this.server = await this.listen(this.options.port);
    await this.clusterListeners.start();
    return (this.server.address() as AddressInfo).port;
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
    this.filter.update(await this.directory.allowedClients());
    const ports = await this.directory.ports();
    if (this.preloadedAt === undefined || performance.now() - this.preloadedAt >= PRELOAD_PERIOD_MS) {
      await this.directory.preload();
      this.preloadedAt = performance.now();
    }
    return ports;
  }

  private async listen(port: number, endpointHost?: string): Promise<Server> {
    const server = createServer(
      { highWaterMark: SOCKET_BUFFER_BYTES },
      (socket) => void this.accept(socket, endpointHost),
    );
    await listenOn(server, { port, host: this.options.host });
    return server;
  }

  /** A cluster's own port waits for the ClientHello too, so that KubePrism's health checks reach no API server. */
  private async accept(client: Socket, endpointHost: string | undefined): Promise<void> {
    this.open.add(client);
    client.once('close', () => this.open.delete(client));
    client.on('error', () => client.destroy());
    const source = await this.receiveSource(client);
    const hello = source === undefined ? undefined : await receiveHello(client, this.unauthenticatedMs);
    if (source === undefined || hello === undefined || !isTls(hello)) {
      client.destroy();
      return;
    }
    await this.admit(client, hello, source, endpointHost);
  }

  /** The client's address, once it has a slot for unrouted connections. Until its header, a proxy counts as the source. */
  private async receiveSource(client: Socket): Promise<string | undefined> {
    const { remoteAddress = '' } = client;
    if (!this.unrouted.take(sourceOf(remoteAddress), client)) {
      return undefined;
    }
    if (!isInNetworks(remoteAddress, this.proxies)) {
      return remoteAddress;
    }
    const source = await receiveProxyHeader(client, this.unauthenticatedMs);
    this.unrouted.release(client);
    return source !== undefined && !client.destroyed && this.unrouted.take(sourceOf(source), client)
      ? source
      : undefined;
  }

  private async admit(client: Socket, hello: Buffer, source: string, endpointHost?: string): Promise<void> {
    const name = readServerName(hello);
    const host = endpointHost ?? (name.kind === 'name' ? endpointHostOf(name.host) : undefined);
    if (host === undefined) {
      this.refuse(client, UNRECOGNIZED_NAME); // kubectl --server drops the cluster's TLS server name
    } else if (isAgent(hello) || this.filter.admit(client, host, source)) {
      // Agents may be behind NAT. They reach only the konnectivity server, which authenticates them.
      await this.route(client, host, hello, source);
    } else {
      this.refuse(client, this.isReady ? ACCESS_DENIED : INTERNAL_ERROR);
    }
  }

  private async route(client: Socket, host: string, hello: Buffer, source: string): Promise<void> {
    const candidates = await this.directory.resolve(host).catch(() => undefined);
    if (client.destroyed) {
      return; // The client has closed, so a slot taken now would leak.
    }
    if (candidates?.length === 0) {
      this.refuse(client, UNRECOGNIZED_NAME);
      return;
    }
    const hasSlot = isAgent(hello)
      ? this.agents.take(host, sourceOf(source), client)
      : this.takeClientSlot(client, host);
    if (!hasSlot) {
      this.refuse(client, INTERNAL_ERROR);
      return;
    }
    this.unrouted.release(client);
    // Anyone can claim to be an agent, and a cluster may have no konnectivity server, so an agent starts no probe.
    const onFailure = isAgent(hello) ? undefined : (): void => void this.directory.requestProbe(host);
    const dial = (): Promise<Socket | undefined> =>
      dialFirst(upstreamsFor(hello, candidates ?? []), onFailure);
    const machine = await dial();
    if (machine === undefined) {
      this.refuse(client, INTERNAL_ERROR);
    } else {
      await this.join({
        client,
        hello,
        endpointHost: host,
        machine,
        dialAnother: dial,
        handshakeMs: this.unauthenticatedMs,
      });
    }
  }

  private takeClientSlot(client: Socket, host: string): boolean {
    const leave = this.clients < this.options.maxConnections ? this.perCluster.take(host) : undefined;
    if (leave !== undefined) {
      this.clients += 1;
      client.once('close', () => {
        this.clients -= 1;
        leave();
      });
    }
    return leave !== undefined;
  }

  private refuse(client: Socket, alert: Buffer): void {
    client.end(alert);
    const timer = setTimeout(() => client.destroy(), this.unauthenticatedMs);
    client.once('close', () => clearTimeout(timer));
  }

  private async join(connection: AccessConnection): Promise<void> {
    const { client, hello, endpointHost, machine } = connection;
    if (client.destroyed) {
      machine.destroy();
      return;
    }
    this.open.add(machine);
    machine.once('close', () => this.open.delete(machine));
    for (const socket of [client, machine]) {
      socket.setNoDelay(true);
      socket.setKeepAlive(true, KEEP_ALIVE_MS);
    }
    const name = readServerName(hello);
    // An agent is exempt from authorized networks, so it must reach nothing but the konnectivity server.
    if (!isAgent(hello) && name.kind === 'name' && name.host === accessNameOf(endpointHost)) {
      await this.splicer.splice(connection);
    } else {
      machine.write(hello);
      joinSockets(client, machine);
    }
  }
}
