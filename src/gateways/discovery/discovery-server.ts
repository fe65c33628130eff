import { Server } from '@grpc/grpc-js';
import { ClusterService } from '../../generated/proto/talos/discovery/discovery';
import type { Listener } from '../link/listeners';
import { listenPublicly, type PublicPort } from '../public-grpc-port';
import type { DiscoveryService } from './discovery-service';

export function startDiscoveryServer(service: DiscoveryService, port: PublicPort): Promise<Listener> {
  const server = new Server({
    'grpc.max_concurrent_streams': 100,
    'grpc.max_receive_message_length': 16 * 1024,
    'grpc.keepalive_time_ms': 60_000,
    'grpc.max_connection_idle_ms': 30_000,
  });
  server.addService(ClusterService, service.handlers());
  return listenPublicly(server, port);
}
