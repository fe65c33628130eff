import { Module } from '@nestjs/common';
import { InstallationController } from './installation.controller';
import { DescribeInstallationHandler } from './installation.query';
import { JobRunRepository } from './job-run.repository';
import { ListJobsHandler } from './jobs.query';

@Module({
  controllers: [InstallationController],
  providers: [DescribeInstallationHandler, JobRunRepository, ListJobsHandler],
})
export class InstallationModule {}
