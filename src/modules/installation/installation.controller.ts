import { Controller } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { Route, type ResponseOf } from '../../platform/http/route';
import { DescribeInstallation } from './installation.query';
import { getInstallation, presentInstallation } from './installation.schemas';
import { ListJobs } from './jobs.query';
import { listJobs } from './jobs.schemas';

@Controller()
export class InstallationController {
  constructor(private readonly queries: QueryBus) {}

  @Route(getInstallation)
  async get(): Promise<ResponseOf<typeof getInstallation>> {
    return presentInstallation(await this.queries.execute(new DescribeInstallation()));
  }

  @Route(listJobs)
  jobs(): Promise<ResponseOf<typeof listJobs>> {
    return this.queries.execute(new ListJobs());
  }
}
