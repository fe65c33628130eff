/** The link role's public gRPC port: provisioning, and WireGuard over gRPC. */
import { Server } from '@grpc/grpc-js';
import { LINK_SERVER } from '../../domain/link/link-addresses';
import { DomainError } from '../../domain/shared/errors';
import {
  ProvisionServiceService,
  WireGuardOverGRPCServiceService,
  type ProvisionRequest,
  type ProvisionResponse,
} from '../../generated/proto/talos/link/link';
import type { LinkProvisioning, ProvisionCall } from '../../modules/link/link-provisioning';
import { isUuid } from '../../platform/http/names';
import { unaryHandler } from '../grpc-status';
import type { FaultHandler, Listener } from './listeners';
import type { PacketRelay } from './packet-relay';
import { listenPublicly, type PublicPort } from '../public-grpc-port';

/** The message limit: a WireGuard packet is at most 1,312 bytes, and a provision request a few hundred. */
const MAX_MESSAGE_BYTES = 4096;
/** Requires 32 bytes in canonical base64, so that each key has one encoding. */
const PUBLIC_KEY = /^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/;

export interface ProvisionServerOptions extends PublicPort {
  readonly serverPublicKey: string;
  /** The external host:port of WireGuard. */
  readonly wireGuardAddress: string;
  readonly provisioning: LinkProvisioning;
  readonly relay: PacketRelay;
  readonly onFault: FaultHandler;
}

export function startProvisionServer(options: ProvisionServerOptions): Promise<Listener> {
  const { relay, onFault } = options;
  const server = new Server({
    'grpc.max_concurrent_streams': 16,
    'grpc.max_receive_message_length': MAX_MESSAGE_BYTES,
    'grpc.keepalive_time_ms': 30_000,
    'grpc.max_connection_idle_ms': 30_000,
  });
  server.addService(ProvisionServiceService, {
    provision: unaryHandler<ProvisionRequest, ProvisionResponse>(onFault, ({ request }) =>
      provision(options, request),
    ),
  });
  server.addService(WireGuardOverGRPCServiceService, { createStream: relay.accept.bind(relay) });
  return listenPublicly(server, options);
}

async function provision(
  { provisioning, serverPublicKey, wireGuardAddress }: ProvisionServerOptions,
  request: ProvisionRequest,
): Promise<ProvisionResponse> {
  const { address, relayAddress } = await provisioning.provision(readRequest(request, serverPublicKey));
  return {
    serverEndpoint: [relayAddress ?? wireGuardAddress],
    serverPublicKey,
    nodeAddressPrefix: `${address}/64`,
    serverAddress: LINK_SERVER,
    grpcPeerAddrPort: relayAddress ?? '',
  };
}

function readRequest(request: ProvisionRequest, serverPublicKey: string): ProvisionCall {
  const { nodeUuid, nodePublicKey: publicKey, joinToken, nodeUniqueToken, wireguardOverGrpc } = request;
  if (!isUuid(nodeUuid)) {
    throw new DomainError(
      'invalid',
      'REQUEST_INVALID',
      'the machine has no valid UUID; set one in META key 0x0f',
    );
  }
  if (!PUBLIC_KEY.test(publicKey) || publicKey === serverPublicKey) {
    throw new DomainError('invalid', 'REQUEST_INVALID', 'node_public_key is not a usable WireGuard key');
  }
  return {
    machineId: nodeUuid.toLowerCase(),
    publicKey,
    joinToken,
    identityToken: nodeUniqueToken,
    wantsRelay: wireguardOverGrpc === true,
  };
}
