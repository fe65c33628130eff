/** The talos-proxy role: the door for talosctl. */
import { Inject, Logger, Module, type OnModuleInit, type Provider } from '@nestjs/common';
import { TalosProxy } from '../gateways/talos-proxy/talos-proxy';
import { SystemPrisma } from '../infrastructure/prisma/prisma-clients';
import {
  PrismaManagedMachineNames,
  PrismaTalosClusterRepository,
} from '../infrastructure/prisma/access/prisma-talos-cluster.repository';
import { PrismaTokenLookupRepository } from '../infrastructure/prisma/access/prisma-token-lookup.repository';
import { Http2NodeConnections } from '../infrastructure/talos/http2-node-connections';
import { Authenticator } from '../modules/access/authenticator';
import { TokenLookupRepository } from '../modules/access/token-lookup.repository';
import { TalosAdmission } from '../modules/talos-access/talos-admission';
import { TalosCallers } from '../modules/talos-access/talos-callers';
import {
  ManagedMachineNames,
  TalosClusterRepository,
} from '../modules/talos-access/talos-cluster.repository';
import { TalosDoorCa } from '../modules/talos-access/talos-door-ca';
import { Config } from '../platform/config/config';
import { Lifecycle } from '../platform/lifecycle/lifecycle';
import { ClusterSecrets } from '../reconcile/ports/cluster-secrets';

const providers: Provider[] = [
  {
    provide: TokenLookupRepository,
    inject: [SystemPrisma],
    useFactory: (prisma: SystemPrisma) => new PrismaTokenLookupRepository(prisma),
  },
  {
    provide: ManagedMachineNames,
    inject: [SystemPrisma],
    useFactory: (prisma: SystemPrisma) => new PrismaManagedMachineNames(prisma),
  },
  { provide: TalosClusterRepository, useClass: PrismaTalosClusterRepository },
  Authenticator,
  TalosCallers,
  TalosAdmission,
];

@Module({ providers })
export class TalosProxyModule implements OnModuleInit {
  private readonly logger = new Logger(TalosProxy.name);

  constructor(
    @Inject(Config) private readonly config: Config,
    @Inject(Lifecycle) private readonly lifecycle: Lifecycle,
    @Inject(TalosDoorCa) private readonly ca: TalosDoorCa,
    @Inject(ClusterSecrets) private readonly secrets: ClusterSecrets,
    @Inject(TalosAdmission) private readonly admission: TalosAdmission,
  ) {}

  onModuleInit(): void {
    const { ca, admission, secrets } = this;
    const { LISTEN_HOST: host, TALOS_PROXY_PORT: port, TALOS_PROXY_ADDRESS: address } = this.config.values;
    const machines = new Http2NodeConnections({ secrets, now: () => new Date() });
    const proxy = new TalosProxy({
      host,
      port,
      admission,
      machines,
      caPem: () => ca.caPem(),
      certificate: () => ca.issueServerCertificate([address.replace(/:\d+$/, '').replace(/^\[|\]$/g, '')]),
      onFault: (what, error) => this.logger.error(`${what} failed`, error),
    });
    this.lifecycle.register({
      name: 'talos-proxy',
      stage: 'gateways',
      start: async () => {
        admission.start();
        await proxy.start();
      },
      stop: async () => {
        await proxy.stop();
        machines.close();
        await admission.stop();
      },
    });
  }
}
