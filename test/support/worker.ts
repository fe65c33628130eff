/** The worker role in process, with short job intervals. */
import type { Type } from '@nestjs/common';
import { Test, type TestingModule, type TestingModuleBuilder } from '@nestjs/testing';
import { PlatformModule } from '../../src/app/platform.module';
import { WorkerModule } from '../../src/app/worker.module';
import { JobIntervals } from '../../src/infrastructure/bullmq/periodic-jobs';
import { loadConfig } from '../../src/platform/config/config';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { Metrics } from '../../src/platform/metrics/metrics';
import { withShortKeys } from './short-keys';

/** Only the jobs that tests wait for are frequent, because every tick costs CPU. */
const SHORT: Partial<JobIntervals> = {
  sweep: 1_000,
  backups: 250,
  backupCleanup: 1_000,
  fleetUpgrades: 250,
  configUpgrades: 1_000,
};

interface WorkerOptions {
  /** Further modules of the process. */
  readonly modules?: readonly Type[];
  readonly intervals?: Partial<JobIntervals>;
  readonly override?: (builder: TestingModuleBuilder) => TestingModuleBuilder;
}

export async function startWorker(
  env: NodeJS.ProcessEnv,
  { modules = [], intervals, override = (builder) => builder }: WorkerOptions = {},
): Promise<TestingModule> {
  // Standbys get the same nodes as the clusters of the test API.
  const config = loadConfig({ CONTROL_PLANE_NODES: 'registered', COMPONENT_TRIAL_SECONDS: '1', ...env });
  const imports = [PlatformModule.withConfig(config, new Metrics()), WorkerModule, ...modules];
  const worker = await override(withShortKeys(Test.createTestingModule({ imports })))
    .overrideProvider(JobIntervals)
    .useValue(Object.assign(new JobIntervals(), SHORT, intervals))
    .compile();
  await worker.init();
  await worker.get(Lifecycle).start();
  return worker;
}

export async function stopWorker(worker: TestingModule): Promise<void> {
  await worker.get(Lifecycle).stop();
  await worker.close();
}
