/** The composition root: starts the configured roles on the shared platform module. */
import { Module, type DynamicModule, type Type } from '@nestjs/common';
import type { Config, Role } from '../platform/config/config';
import { drillMode } from '../platform/drill-mode';
import type { Metrics } from '../platform/metrics/metrics';
import type * as api from './api.module';
import type * as discovery from './discovery.module';
import type * as expiry from './expiry-worker.module';
import type * as fleetUpgrades from './fleet-upgrade-worker.module';
import type * as kubeGateway from './kube-gateway.module';
import type * as link from './link.module';
import { PlatformModule } from './platform.module';
import type * as providers from './providers.module';
import type * as standbys from './standby-worker.module';
import type * as talosProxy from './talos-proxy.module';
import type * as worker from './worker.module';

/** A process loads only the code of its own roles, to save memory. */
const ROLE_MODULES: Readonly<Record<Role, () => Type[]>> = {
  api: () => [(require('./api.module') as typeof api).ApiModule],
  providers: () => [(require('./providers.module') as typeof providers).ProvidersRoleModule],
  worker: () => [
    (require('./worker.module') as typeof worker).WorkerModule,
    (require('./fleet-upgrade-worker.module') as typeof fleetUpgrades).FleetUpgradeWorkerModule,
    (require('./expiry-worker.module') as typeof expiry).ExpiryWorkerModule,
    (require('./standby-worker.module') as typeof standbys).StandbyWorkerModule,
  ],
  'kube-gateway': () => [(require('./kube-gateway.module') as typeof kubeGateway).KubeGatewayModule],
  'talos-proxy': () => [(require('./talos-proxy.module') as typeof talosProxy).TalosProxyModule],
  link: () => [(require('./link.module') as typeof link).LinkModule],
  discovery: () => [(require('./discovery.module') as typeof discovery).DiscoveryModule],
};

@Module({})
export class AppModule {
  static forRoles(config: Config, metrics: Metrics): DynamicModule {
    // Every other role acts on machines, or serves them and their agents, so a recovery drill leaves it out.
    const runs = (role: Role): boolean => config.has(role) && (role === 'api' || !drillMode.isOn);
    const roles = config.values.ROLES.filter(runs).flatMap((role) => ROLE_MODULES[role]());
    return { module: AppModule, imports: [PlatformModule.withConfig(config, metrics), ...roles] };
  }
}
