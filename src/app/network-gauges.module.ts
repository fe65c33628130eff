/** Gauges that workers read from the database, so that alerts fire even when no gateway or link process is scraped. */
import { Module } from '@nestjs/common';
import { sizeOf } from '../domain/clusters/gateway-ports';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { LinkReplicaRepository } from '../modules/link/link-replica.repository';
import { GatewayPortRepository } from '../modules/templates/gateway-port.repository';
import { Config } from '../platform/config/config';
import { Metrics, type Reading } from '../platform/metrics/metrics';

const byState = (counts: Readonly<Record<string, number>>): Reading[] =>
  Object.entries(counts).map(([state, value]) => ({ labels: { state }, value }));

@Module({})
export class NetworkGaugesModule {
  constructor({ values }: Config, metrics: Metrics, prisma: SystemPrisma) {
    const { KUBE_GATEWAY_CLUSTER_PORTS: range, LINK_URL } = values;
    const ports = new GatewayPortRepository(prisma);
    metrics.readGauges('gateway_ports', 'Gateway ports for clusters, by state.', ['state'], async () => {
      const assigned = await ports.countAssigned(range);
      return byState({ assigned, free: sizeOf(range) - assigned });
    });
    const replicas = new LinkReplicaRepository(prisma);
    metrics.readGauges('link_replicas', 'Running replicas of the link role, by state.', ['state'], async () =>
      LINK_URL === undefined ? [] : byState(await replicas.countRunning()),
    );
  }
}
