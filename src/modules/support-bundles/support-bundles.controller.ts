import { Controller } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { Checked, Route, type Call } from '../../platform/http/route';
import { GetClusterBundle } from './cluster-bundle.query';
import { GetInstallationBundle } from './installation-bundle.query';
import {
  getClusterSupportBundle,
  getInstallationSupportBundle,
  type SupportBundle,
} from './support-bundles.schemas';

@Controller()
export class SupportBundlesController {
  constructor(private readonly queries: QueryBus) {}

  @Route(getClusterSupportBundle)
  cluster(@Checked() call: Call<typeof getClusterSupportBundle>): Promise<SupportBundle> {
    return this.queries.execute(new GetClusterBundle(call, call.params.cluster));
  }

  @Route(getInstallationSupportBundle)
  installation(@Checked() call: Call<typeof getInstallationSupportBundle>): Promise<SupportBundle> {
    return this.queries.execute(new GetInstallationBundle(call));
  }
}
