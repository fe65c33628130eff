import { Controller } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { Checked, Route, type Call } from '../../platform/http/route';
import { GetServiceAddresses } from './get-service-addresses.query';
import { getServiceAddresses, type ServiceAddresses } from './service-addresses.schemas';

@Controller()
export class ServiceAddressesController {
  constructor(private readonly queries: QueryBus) {}

  @Route(getServiceAddresses)
  get(@Checked() call: Call<typeof getServiceAddresses>): Promise<ServiceAddresses> {
    return this.queries.execute(new GetServiceAddresses(call.tenant.id, call.params.cluster));
  }
}
