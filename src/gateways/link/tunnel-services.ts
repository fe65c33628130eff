/** The services inside the tunnel. WireGuard authenticates the source address, which identifies the machine. */
import {
  Server,
  ServerCredentials,
  type ServiceDefinition,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import { createServer, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import type { LINK_PORTS } from '../../domain/link/link-addresses';
import {
  EventSinkServiceService,
  type EventSinkServiceServer,
} from '../../generated/proto/talos/link/events';
import { KMSServiceService, type KMSServiceServer } from '../../generated/proto/talos/link/kms';
import {
  SecurityServiceService,
  type SecurityServiceServer,
} from '../../generated/proto/talos/link/security';
import { sealDiskKey, unsealDiskKey } from '../../modules/link/disk-keys';
import type { LinkKeys } from '../../modules/link/link-keys';
import type { LinkPeers } from '../../modules/link/link-peers';
import type { WorkerCertificates } from '../../modules/link/link-ports';
import { CallerRates, linkRefused } from '../../modules/link/link-refusals';
import type { Peer } from '../../modules/link/link.repository';
import type { MachineReports } from '../../modules/link/machine-reports';
import { SOCKET_BUFFER_BYTES, splitEndpoint, type Target } from '../../platform/network/machine-dialer';
import { KeyedSemaphore } from '../../platform/keyed-semaphore';
import { unaryHandler } from '../grpc-status';
import type { EndpointRepository } from '../kube/endpoint.repository';
import { dialFirst, joinSockets } from '../kube/join-sockets';
import { readKernelLog } from './kernel-log-sink';
import { listen, type FaultHandler, type Listener } from './listeners';
import { receiveHello, upstreamsFor } from '../kube/route-hello';

export type TunnelService = keyof typeof LINK_PORTS;
type Handler = (socket: Socket, peer: Peer) => void | Promise<void>;

/** Connection limits per machine. A reboot leaves connections open until TCP keep-alive ends them. */
const CONNECTIONS: Readonly<Record<TunnelService, number>> = {
  kubernetes: 256,
  events: 8,
  kernelLog: 8,
  kms: 16,
  trustd: 8,
};

const HELLO_TIMEOUT_MS = 10_000;

export interface TunnelParts {
  readonly peers: Pick<LinkPeers, 'at'>;
  readonly keys: LinkKeys;
  readonly reports: MachineReports;
  readonly certificates: WorkerCertificates;
  readonly routes: Pick<EndpointRepository, 'resolve'>;
  readonly onFault: FaultHandler;
}

export function startTunnelService(
  service: TunnelService,
  at: Target,
  parts: TunnelParts,
): Promise<Listener> {
  const handle = HANDLERS[service](parts);
  const connections = new KeyedSemaphore(CONNECTIONS[service]);
  const rates = new CallerRates(CONNECTIONS[service] / 4);
  const server = createServer({ highWaterMark: SOCKET_BUFFER_BYTES }, (socket) => {
    const peer = parts.peers.at(socket.remoteAddress);
    const release = peer !== undefined && rates.allows(peer.id) ? connections.take(peer.id) : undefined;
    if (peer === undefined || release === undefined) {
      socket.destroy();
      return;
    }
    Promise.resolve(handle(socket.once('close', release), peer)).catch((error: unknown) => {
      socket.destroy();
      parts.onFault(error);
    });
  });
  return listen(server, at);
}

const HANDLERS: Readonly<Record<TunnelService, (parts: TunnelParts) => Handler>> = {
  kubernetes,
  events,
  kms,
  trustd,
  kernelLog:
    ({ reports }) =>
    (socket, peer) =>
      readKernelLog(socket, (line) => reports.kernelLog(peer, line)),
};

/** TLS passthrough to an API server or konnectivity server of the machine's own cluster. */
function kubernetes({ routes }: TunnelParts): Handler {
  return async (socket, { endpointHost, identified }) => {
    const hello =
      endpointHost === null || !identified ? undefined : await receiveHello(socket, HELLO_TIMEOUT_MS);
    if (endpointHost === null || hello === undefined) {
      socket.destroy();
      return;
    }
    const upstream = await dialFirst(upstreamsFor(hello, await routes.resolve(endpointHost)));
    if (upstream === undefined || socket.destroyed) {
      upstream?.destroy();
      socket.destroy();
    } else {
      upstream.write(hello);
      joinSockets(socket, upstream);
    }
  };
}

function events(parts: TunnelParts): Handler {
  const callerOf = callers(parts, 200);
  return grpcHandler(EventSinkServiceService, {
    publish: unaryHandler(parts.onFault, (call) => {
      parts.reports.event(callerOf(call), call.request.data?.typeUrl ?? '');
      return {};
    }),
  } satisfies EventSinkServiceServer);
}

function kms(parts: TunnelParts): Handler {
  const callerOf = callers(parts, 5);
  const handler = (transform: typeof sealDiskKey): KMSServiceServer['seal'] =>
    unaryHandler(parts.onFault, (call) => ({
      data: transform(parts.keys, callerOf(call), call.request.data),
    }));
  return grpcHandler(KMSServiceService, {
    seal: handler(sealDiskKey),
    unseal: handler(unsealDiskKey),
  } satisfies KMSServiceServer);
}

/** Talos sends no server name, so the certificate is chosen by the source address, before the TLS handshake. */
function trustd(parts: TunnelParts): Handler {
  const callerOf = callers(parts, 1);
  const serve = grpcHandler(SecurityServiceService, {
    certificate: unaryHandler(parts.onFault, async (call) => {
      const { clusterId, address } = callerOf(call);
      if (clusterId === null) {
        throw linkRefused('the machine belongs to no cluster');
      }
      const token = String(call.metadata.get('token')[0]);
      const { ca, crt } = await parts.certificates.sign(
        { clusterId, address, token },
        call.request.csr.toString(),
      );
      return { ca: Buffer.from(ca), crt: Buffer.from(crt) };
    }),
  } satisfies SecurityServiceServer);
  return async (socket, { clusterId }) => {
    const identity = clusterId === null ? undefined : await parts.certificates.serverCertificate(clusterId);
    if (identity === undefined || socket.destroyed) {
      socket.destroy();
      return;
    }
    createTlsServer({ ...identity, ALPNProtocols: ['h2'], handshakeTimeout: 10_000 }, serve)
      .on('tlsClientError', () => socket.destroy())
      .emit('connection', socket);
  };
}

/** Identifies the caller again for each call, because a connection can outlive its machine's membership. */
function callers({ peers }: TunnelParts, perSecond: number): (call: { getPeer(): string }) => Peer {
  const rates = new CallerRates(perSecond);
  return (call) => {
    const peer = peers.at(splitEndpoint(call.getPeer()).host);
    if (peer === undefined) {
      throw linkRefused('the machine was removed');
    }
    rates.admit(peer.id);
    return peer;
  };
}

function grpcHandler(
  definition: ServiceDefinition,
  implementation: UntypedServiceImplementation,
): (socket: Socket) => void {
  const server = new Server({
    'grpc.max_concurrent_streams': 4,
    'grpc.max_receive_message_length': 64 * 1024,
  });
  server.addService(definition, implementation);
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  return (socket) => injector.injectConnection(socket);
}
