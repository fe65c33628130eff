/** The composition root: starts the configured roles on the shared platform module. */
import { Module, type DynamicModule, type Type } from '@nestjs/common';
import type { Config } from '../platform/config/config';
import type { Metrics } from '../platform/metrics/metrics';
import { ApiModule } from './api.module';
import { FleetUpgradeWorkerModule } from './fleet-upgrade-worker.module';
import { KubeGatewayModule } from './kube-gateway.module';
import { PlatformModule } from './platform.module';
import { ProvidersRoleModule } from './providers.module';
import { TalosProxyModule } from './talos-proxy.module';
import { WorkerModule } from './worker.module';
import { LinkModule } from './link.module';
import { DiscoveryModule } from './discovery.module';
import { StandbyWorkerModule } from './standby-worker.module';

const ROLE_MODULES = {
  api: ApiModule,
  providers: ProvidersRoleModule,
  worker: [WorkerModule, FleetUpgradeWorkerModule, StandbyWorkerModule],
  'kube-gateway': KubeGatewayModule,
  'talos-proxy': TalosProxyModule,
  link: LinkModule,
  discovery: DiscoveryModule,
} as const;

@Module({})
export class AppModule {
  static forRoles(config: Config, metrics: Metrics): DynamicModule {
    const roles = config.values.ROLES.filter((role) => config.has(role)).flatMap(
      (role): Type | readonly Type[] => ROLE_MODULES[role],
    );
    return { module: AppModule, imports: [PlatformModule.withConfig(config, metrics), ...roles] };
  }
}
