/** Fleet upgrades use the same commands as tenants do, so a worker loads those handlers. It serves none of their routes. */
import { Module } from '@nestjs/common';
import { PeriodicJobs } from '../infrastructure/bullmq/periodic-jobs';
import { HttpKubernetesFeed } from '../infrastructure/image-factory/http-kubernetes-feed';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { ExclusiveRuns } from '../infrastructure/prisma/reconcile/exclusive-runs';
import { PrismaReleaseFeed } from '../infrastructure/prisma/releases/prisma-release-feed';
import { KUBERNETES_FEED } from '../modules/releases/ports/release-feed';
import { StoredPlatformConfigs } from '../infrastructure/prisma/secrets/stored-platform-configs';
import { ConfigUpgrades } from '../modules/fleet-upgrades/config-upgrades';
import { FleetUpgradesModule } from '../modules/fleet-upgrades/fleet-upgrades.module';
import { FleetUpgradeRunner } from '../modules/fleet-upgrades/run-fleet-upgrades';
import { MaintenanceModule } from '../modules/maintenance/maintenance.module';
import { PatchUpgrades } from '../modules/maintenance/patch-upgrades';
import { UpgradeResets } from '../modules/maintenance/upgrade-resets';
import { RefreshReleases } from '../modules/releases/refresh-releases';
import { UpgradesModule } from '../modules/upgrades/upgrades.module';
import { Config } from '../platform/config/config';
import { outboundProxy } from '../platform/network/proxy/http-proxy';
import { ApiAdaptersModule } from './api-adapters.module';
import { JobsModule } from './jobs.module';

@Module({
  imports: [JobsModule, ApiAdaptersModule, UpgradesModule, MaintenanceModule, FleetUpgradesModule],
})
export class FleetUpgradeWorkerModule {
  constructor(
    jobs: PeriodicJobs,
    runner: FleetUpgradeRunner,
    patches: PatchUpgrades,
    config: Config,
    prisma: SystemPrisma,
    configs: ConfigUpgrades,
    stored: StoredPlatformConfigs,
    exclusive: ExclusiveRuns,
    resets: UpgradeResets,
  ) {
    jobs.register('fleetUpgrades', (signal) => runner.poll(new Date(), signal));
    jobs.register('patchUpgrades', () => patches.plan(new Date()));
    jobs.register('upgradeResets', (signal) => resets.run(signal));
    jobs.register('configUpgrades', () =>
      exclusive.run('configUpgrades', async () => {
        await stored.declare();
        await configs.plan(new Date());
      }),
    );
    jobs.register('supportWarnings', () => patches.warnOfSupport(new Date()));
    const url = config.values.KUBERNETES_RELEASES_URL;
    if (url !== undefined) {
      const refresh = new RefreshReleases({
        url: KUBERNETES_FEED + url,
        factory: new HttpKubernetesFeed({ url, proxy: outboundProxy(config.values) }),
        select: (versions) => versions,
        feed: new PrismaReleaseFeed(prisma),
        now: () => new Date(),
        jitter: Math.random,
      });
      jobs.register('kubernetesReleases', (signal) => refresh.runIfDue(signal));
    }
  }
}
