import { Controller } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { Checked, Route, type Call, type ResponseOf } from '../../../platform/http/route';
import { callerOf } from '../machines/admit-to-machine';
import { GetMachineConfigs, ListReadOnlyPatches } from './configs.query';
import { getMachineConfigs, listReadOnlyPatches } from './configs.schemas';

@Controller()
export class ConfigsController {
  constructor(private readonly queries: QueryBus) {}

  @Route(listReadOnlyPatches)
  async patches(
    @Checked() call: Call<typeof listReadOnlyPatches>,
  ): Promise<ResponseOf<typeof listReadOnlyPatches>> {
    const query = new ListReadOnlyPatches(call.tenant.id, callerOf(call), call.params.cluster);
    return { items: await this.queries.execute(query) };
  }

  @Route(getMachineConfigs)
  machines(@Checked() call: Call<typeof getMachineConfigs>): Promise<ResponseOf<typeof getMachineConfigs>> {
    return this.queries.execute(new GetMachineConfigs(call.tenant.id, call.params.cluster));
  }
}
