/** The kube-gateway role: the gateway to the tenants' Kubernetes APIs. */
import { Inject, Module, type OnModuleInit } from '@nestjs/common';
import { AccessChecks } from '../gateways/kube/access-checks';
import { AccessSplicer } from '../gateways/kube/access-splicer';
import { KubeGateway } from '../gateways/kube/kube-gateway';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { StoredAccessCa } from '../infrastructure/pki/stored-access-ca';
import { PrismaAccessRepository } from '../infrastructure/prisma/clusters/prisma-access.repository';
import { PrismaEndpointRepository } from '../infrastructure/prisma/clusters/prisma-endpoint.repository';
import { UncheckedCredentials } from '../modules/access/unchecked-credentials';
import { Config } from '../platform/config/config';
import { HealthRegistry } from '../platform/health/health-registry';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { createJsonLogger } from '../platform/logging/json-logger';
import { SecretRepository } from '../reconcile/ports/secret.repository';
import { UNCHECKED_CREDENTIALS } from './compared-credentials';

const MAX_CONNECTIONS = 20_000;
const CONNECTIONS_PER_CLUSTER = 4_000;
/** The drain must fit the 15-second shutdown deadline, most of which other roles in the process need. */
const SHARED_DRAIN_MS = 2_000;

@Module({ providers: [UNCHECKED_CREDENTIALS] })
export class KubeGatewayModule implements OnModuleInit {
  constructor(
    @Inject(Config) private readonly config: Config,
    @Inject(Lifecycle) private readonly lifecycle: Lifecycle,
    @Inject(HealthRegistry) private readonly health: HealthRegistry,
    @Inject(SystemPrisma) private readonly prisma: SystemPrisma,
    @Inject(SecretRepository) private readonly secrets: SecretRepository,
    @Inject(UncheckedCredentials) private readonly credentials: UncheckedCredentials,
  ) {}

  onModuleInit(): void {
    const { LISTEN_HOST: host, KUBE_GATEWAY_PORT: port } = this.config.values;
    const drainMs = this.config.values.KUBE_GATEWAY_DRAIN_SECONDS * 1000;
    const log = createJsonLogger({ level: this.config.values.LOG_LEVEL });
    const warn = (message: string): void => log.warn(message);
    const ca = new StoredAccessCa(this.secrets, () => new Date());
    const checks = new AccessChecks(
      new PrismaAccessRepository(this.prisma, this.secrets, this.credentials),
      ca,
      warn,
    );
    const gateway = new KubeGateway(
      new PrismaEndpointRepository(this.prisma),
      new AccessSplicer(ca, checks, warn),
      {
        host,
        port,
        trustedProxies: this.config.values.KUBE_GATEWAY_TRUSTED_PROXIES,
        warn,
        maxConnections: MAX_CONNECTIONS,
        connectionsPerCluster: CONNECTIONS_PER_CLUSTER,
      },
    );
    this.health.register('routes', () =>
      gateway.isReady && checks.isReady ? Promise.resolve() : Promise.reject(new Error('no routes yet')),
    );
    // A load balancer would otherwise drop every replica during a database outage.
    if (this.config.values.ROLES.length === 1) {
      this.health.tolerate('database');
    }
    this.lifecycle.register({
      name: 'kube-gateway',
      stage: 'gateways',
      start: async () => {
        await checks.start();
        await gateway.start();
      },
      stop: async () => {
        await gateway.stop(
          this.config.values.ROLES.length === 1 ? drainMs : Math.min(drainMs, SHARED_DRAIN_MS),
        );
        // Revocations also apply to the connections that drain.
        checks.stop();
      },
    });
  }
}
