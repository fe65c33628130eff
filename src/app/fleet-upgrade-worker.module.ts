/** Fleet upgrades use the same commands as tenants do, so a worker loads those handlers. It serves none of their routes. */
import { Module } from '@nestjs/common';
import { PeriodicJobs } from '../infrastructure/bullmq/periodic-jobs';
import { FleetUpgradeRunner } from '../modules/fleet-upgrades/run-fleet-upgrades';
import { UpgradesModule } from '../modules/upgrades/upgrades.module';
import { ApiPortsModule } from './api-ports.module';
import { JobsModule } from './jobs.module';

@Module({ imports: [JobsModule, ApiPortsModule, UpgradesModule], providers: [FleetUpgradeRunner] })
export class FleetUpgradeWorkerModule {
  constructor(jobs: PeriodicJobs, runner: FleetUpgradeRunner) {
    jobs.register('fleetUpgrades', (signal) => runner.poll(new Date(), signal));
  }
}
