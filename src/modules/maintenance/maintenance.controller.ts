import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { Checked, Route, type Call } from '../../platform/http/route';
import { callerOf } from '../clusters/machines/admit-to-machine';
import { invocationOf } from '../../platform/http/invocation-of';
import { GetMaintenance } from './get-maintenance.query';
import { PostponeMaintenance, StartMaintenance } from './maintenance.command';
import {
  getMaintenance,
  overrideMaintenanceWindow,
  postponeMaintenance,
  presentMaintenance,
  releaseMaintenance,
  startMaintenance,
  type MaintenanceView,
} from './maintenance.schemas';
import { ReleaseHold } from './release-hold.command';

@Controller()
export class MaintenanceController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Route(getMaintenance)
  get(@Checked() call: Call<typeof getMaintenance>): Promise<MaintenanceView> {
    return this.show(call);
  }

  @Route(startMaintenance)
  async start(@Checked() call: Call<typeof startMaintenance>): Promise<MaintenanceView> {
    await this.commands.execute(new StartMaintenance(invocationOf(call), call.params.cluster));
    return this.show(call);
  }

  @Route(postponeMaintenance)
  async postpone(@Checked() call: Call<typeof postponeMaintenance>): Promise<MaintenanceView> {
    await this.commands.execute(new PostponeMaintenance(invocationOf(call), call.params.cluster));
    return this.show(call);
  }

  @Route(releaseMaintenance)
  async release(@Checked() call: Call<typeof releaseMaintenance>): Promise<MaintenanceView> {
    await this.commands.execute(new ReleaseHold(invocationOf(call), callerOf(call), call.params.cluster));
    return this.show(call);
  }

  @Route(overrideMaintenanceWindow)
  async override(@Checked() call: Call<typeof overrideMaintenanceWindow>): Promise<MaintenanceView> {
    const override = { caller: callerOf(call), reason: call.body.reason };
    await this.commands.execute(new StartMaintenance(invocationOf(call), call.params.cluster, override));
    return this.show(call);
  }

  private async show(
    call: Pick<Call<typeof getMaintenance>, 'tenant' | 'principal' | 'params'>,
  ): Promise<MaintenanceView> {
    return presentMaintenance(
      await this.queries.execute(new GetMaintenance(call.tenant.id, call.params.cluster)),
      call,
    );
  }
}
