/** The kube-gateway role: the gateway to the tenants' Kubernetes APIs. */
import { Inject, Module, type OnModuleInit } from '@nestjs/common';
import { KubeGateway } from '../gateways/kube/kube-gateway';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { PrismaEndpointRepository } from '../infrastructure/prisma/clusters/prisma-endpoint.repository';
import { Config } from '../platform/config/config';
import { HealthRegistry } from '../platform/health/health-registry';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { createJsonLogger } from '../platform/logging/json-logger';

const MAX_CONNECTIONS = 20_000;
const CONNECTIONS_PER_CLUSTER = 4_000;
/** The drain must fit the 15-second shutdown deadline, most of which other roles in the process need. */
const SHARED_DRAIN_MS = 2_000;

@Module({})
export class KubeGatewayModule implements OnModuleInit {
  constructor(
    @Inject(Config) private readonly config: Config,
    @Inject(Lifecycle) private readonly lifecycle: Lifecycle,
    @Inject(HealthRegistry) private readonly health: HealthRegistry,
    @Inject(SystemPrisma) private readonly prisma: SystemPrisma,
  ) {}

  onModuleInit(): void {
    const { LISTEN_HOST: host, KUBE_GATEWAY_PORT: port } = this.config.values;
    const drainMs = this.config.values.KUBE_GATEWAY_DRAIN_SECONDS * 1000;
    const log = createJsonLogger({ level: this.config.values.LOG_LEVEL });
    const gateway = new KubeGateway(new PrismaEndpointRepository(this.prisma), {
      host,
      port,
      trustedProxies: this.config.values.KUBE_GATEWAY_TRUSTED_PROXIES,
      warn: (message) => log.warn(message),
      maxConnections: MAX_CONNECTIONS,
      connectionsPerCluster: CONNECTIONS_PER_CLUSTER,
    });
    this.health.register('routes', () =>
      gateway.isReady ? Promise.resolve() : Promise.reject(new Error('no routes yet')),
    );
    // A load balancer would otherwise drop every replica during a database outage.
    if (this.config.values.ROLES.length === 1) {
      this.health.tolerate('database');
    }
    this.lifecycle.register({
      name: 'kube-gateway',
      stage: 'gateways',
      start: async () => {
        await gateway.start();
      },
      stop: () =>
        gateway.stop(this.config.values.ROLES.length === 1 ? drainMs : Math.min(drainMs, SHARED_DRAIN_MS)),
    });
  }
}
