/** A cluster expires by the same deletion as a tenant requests, so a worker loads the module of clusters. */
import { Module } from '@nestjs/common';
import { PeriodicJobs } from '../infrastructure/bullmq/periodic-jobs';
import { ClustersModule } from '../modules/clusters/clusters.module';
import { ClusterExpiries } from '../modules/clusters/expiry/cluster-expiries';
import { ApiAdaptersModule } from './api-adapters.module';
import { JobsModule } from './jobs.module';

@Module({ imports: [JobsModule, ApiAdaptersModule, ClustersModule] })
export class ExpiryWorkerModule {
  constructor(jobs: PeriodicJobs, expiries: ClusterExpiries) {
    jobs.register('expiries', (signal) => expiries.run(signal));
  }
}
