/** The provider gateway: gRPC over TLS, with client certificates checked on each call. */
import { experimental, Server, type ServerCredentials } from '@grpc/grpc-js';
import { createServer, type Server as NetServer } from 'node:net';
import { listenOn } from '../../platform/plumbing/sockets';
import { within } from '../../platform/within';
import { ServerCertificate, type ServerCertificateSource } from '../server-certificate';
import { ProviderServiceService } from '../../generated/proto/quorate/provider/v1/provider';
import type { CertificateWithKey } from '../../modules/providers/agents/provider-ca';
import { createProviderService, type ProviderServiceParts } from './provider-service';
import {
  CloudProviderService,
  type CloudProviderServer,
} from '../../generated/proto/autoscaler/externalgrpc';

/** Each agent uses one connection. Excess connections are closed, and retry on another replica. */
const MAX_CONNECTIONS = 10_000;
/** Idle connections can be closed, because a working agent always has a poll open. */
const IDLE_MS = 2 * 60_000;
const MAX_MESSAGE_BYTES = 4 * 1024 * 1024;
/** After this drain time, unfinished calls are cancelled and agents retry on another replica. */
const DRAIN_MS = 2_000;

export interface ProviderGatewayOptions
  extends Omit<ProviderServiceParts, 'closing'>, ServerCertificateSource {
  readonly host: string;
  readonly port: number;
  /** The service that clusters' autoscalers call on the same port. */
  readonly autoscaler?: CloudProviderServer;
  readonly maxConnections?: number;
}

export class ProviderGateway {
  private server: Server | undefined;
  private tcpServer: NetServer | undefined;
  private readonly certificate: ServerCertificate;
  private readonly closing = new AbortController();

  constructor(private readonly options: ProviderGatewayOptions) {
    this.certificate = new ServerCertificate(options);
  }

  /** Starts listening and returns the port. */
  async start(): Promise<number> {
    const { host, port } = this.options;
    const first = await this.certificate.issue();
    const identity = new RenewedIdentity(Buffer.from(first.caPem), first);
    this.certificate.keepRenewed((next) => identity.replace(next));
    const server = new Server({
      // An agent needs streams only for its polls and a few requests; more is a bug or an attack.
      'grpc.max_concurrent_streams': 100,
      'grpc.max_receive_message_length': MAX_MESSAGE_BYTES,
      'grpc.keepalive_time_ms': 30_000,
      'grpc.keepalive_timeout_ms': 10_000,
      'grpc.keepalive_permit_without_calls': 1,
      'grpc.max_connection_idle_ms': IDLE_MS,
      'grpc.enable_channelz': 0,
    });
    server.addService(
      ProviderServiceService,
      createProviderService({ ...this.options, closing: this.closing.signal }),
    );
    if (this.options.autoscaler !== undefined) {
      server.addService(CloudProviderService, this.options.autoscaler);
    }
    this.server = server;
    // Use our own listener, because the one in grpc-js has no connection limit.
    const injector = server.createConnectionInjector(askForCertificates(identity));
    const tcpServer = createServer((socket) => injector.injectConnection(socket));
    tcpServer.maxConnections = this.options.maxConnections ?? MAX_CONNECTIONS;
    this.tcpServer = tcpServer;
    // All agents reconnect at once after a restart, which overflows the default backlog of 511.
    return listenOn(tcpServer, { port, host, backlog: MAX_CONNECTIONS });
  }

  async stop(): Promise<void> {
    const { server } = this;
    if (server === undefined) {
      return;
    }
    this.closing.abort();
    this.certificate.stop();
    this.tcpServer?.close();
    const drained = new Promise((resolve) => server.tryShutdown(resolve));
    await within(DRAIN_MS, drained).catch(() => server.forceShutdown());
  }
}

class RenewedIdentity implements experimental.CertificateProvider {
  private readonly listeners = new Set<experimental.IdentityCertificateUpdateListener>();

  constructor(
    private readonly caCertificate: Buffer,
    private current: CertificateWithKey,
  ) {}

  replace(next: CertificateWithKey): void {
    this.current = next;
    this.listeners.forEach((listener) => this.notify(listener));
  }

  addCaCertificateListener(listener: experimental.CaCertificateUpdateListener): void {
    // Defer the notification, because grpc-js adds its own watcher only after this call.
    setImmediate(() => listener({ caCertificate: this.caCertificate }));
  }

  removeCaCertificateListener(): void {
    // The CA never changes.
  }

  addIdentityCertificateListener(listener: experimental.IdentityCertificateUpdateListener): void {
    this.listeners.add(listener);
    setImmediate(() => this.notify(listener));
  }

  removeIdentityCertificateListener(listener: experimental.IdentityCertificateUpdateListener): void {
    this.listeners.delete(listener);
  }

  private notify(listener: experimental.IdentityCertificateUpdateListener): void {
    const { certificatePem, keyPem } = this.current;
    listener({ certificate: Buffer.from(certificatePem), privateKey: Buffer.from(keyPem) });
  }
}

/** Makes client certificates optional. grpc-js supports that only for credentials from a certificate provider. */
const askForCertificates = (identity: RenewedIdentity): ServerCredentials =>
  experimental.createCertificateProviderServerCredentials(identity, identity, false);
