/** A stand-in for the public discovery service, which the previous release relies on. Records never expire. */
import { Server, ServerCredentials } from '@grpc/grpc-js';
import { EventEmitter } from 'node:events';
import { promisify } from 'node:util';
import {
  ClusterService,
  type Affiliate,
  type ClusterServer,
  type WatchResponse,
} from '../../../src/generated/proto/talos/discovery/discovery';

export async function startPublicDiscovery(port: number): Promise<Server> {
  const records = new Map<string, Affiliate[]>();
  const changes = new EventEmitter();
  const list = (clusterId: string): Affiliate[] => records.get(clusterId) ?? [];
  const change = (clusterId: string, id: string, data?: Buffer): object => {
    const affiliate = { id, data: data ?? Buffer.alloc(0), endpoints: [] };
    const others = list(clusterId).filter((other) => other.id !== id);
    records.set(clusterId, data === undefined ? others : [...others, affiliate]);
    changes.emit(clusterId, { affiliates: [affiliate], deleted: data === undefined });
    return {};
  };
  const handlers: ClusterServer = {
    hello: (_, done) => done(null, { clientIp: Buffer.from([127, 0, 0, 1]) }),
    affiliateUpdate: ({ request }, done) =>
      done(null, change(request.clusterId, request.affiliateId, request.affiliateData)),
    affiliateDelete: ({ request }, done) => done(null, change(request.clusterId, request.affiliateId)),
    list: ({ request }, done) => done(null, { affiliates: list(request.clusterId) }),
    watch(call) {
      const { clusterId } = call.request;
      const send = (response: WatchResponse): void => void call.write(response);
      send({ affiliates: list(clusterId), deleted: false });
      changes.on(clusterId, send);
      call.on('cancelled', () => changes.off(clusterId, send));
    },
  };
  const server = new Server();
  server.addService(ClusterService, handlers);
  await promisify(server.bindAsync.bind(server))(`127.0.0.1:${port}`, ServerCredentials.createInsecure());
  return server;
}
