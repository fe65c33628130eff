/** The discovery role: the service through which a cluster's machines find each other. */
import { Inject, Logger, Module, type OnModuleInit } from '@nestjs/common';
import { startDiscoveryServer } from '../gateways/discovery/discovery-server';
import { DiscoveryService } from '../gateways/discovery/discovery-service';
import { SWEEP_PERIOD_MS } from '../domain/discovery/serving-time';
import type { Listener } from '../gateways/link/listeners';
import {
  DISCOVERY_CHANNEL,
  PrismaAffiliateRepository,
} from '../infrastructure/prisma/discovery/prisma-affiliate.repository';
import { PgNotifications } from '../infrastructure/prisma/pg-notifications';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { Config, sessionUrls } from '../platform/config/config';
import { renewingKeyPair } from '../platform/config/renewing-key-pair';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { ClusterSecrets } from '../reconcile/ports/cluster-secrets';

@Module({})
export class DiscoveryModule implements OnModuleInit {
  private readonly logger = new Logger('Discovery');
  private listener: Listener | undefined;
  private sweeper: NodeJS.Timeout | undefined;

  constructor(
    @Inject(Config) private readonly config: Config,
    @Inject(Lifecycle) private readonly lifecycle: Lifecycle,
    @Inject(SystemPrisma) private readonly prisma: SystemPrisma,
    @Inject(ClusterSecrets) private readonly secrets: ClusterSecrets,
  ) {}

  onModuleInit(): void {
    const { values } = this.config;
    const { DISCOVERY_PORT: port } = values;
    const host = values.DISCOVERY_LISTEN_HOST ?? values.LISTEN_HOST;
    const onFault = (error: unknown): void =>
      this.logger.error('cannot read or write discovery records', error);
    const changes = new PgNotifications(sessionUrls(values).system, DISCOVERY_CHANNEL);
    const now = (): Date => new Date();
    const affiliates = new PrismaAffiliateRepository(this.prisma, now);
    const service = new DiscoveryService({
      affiliates,
      changes,
      onFault,
      now,
      secrets: this.secrets,
      trustedProxies: values.TRUSTED_PROXIES,
    });
    this.lifecycle.register({
      name: 'discovery',
      stage: 'gateways',
      start: async () => {
        await changes.start();
        this.listener = await startDiscoveryServer(service, {
          host,
          port,
          tls: renewingKeyPair(this.config, 'DISCOVERY'),
        });
        this.sweeper = setInterval(() => void service.sweep().catch(onFault), SWEEP_PERIOD_MS);
      },
      stop: async () => {
        clearInterval(this.sweeper);
        this.listener?.close();
        await changes.stop();
      },
    });
  }
}
