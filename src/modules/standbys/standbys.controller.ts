import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import { ForceEndStandby } from './force-end-standby.command';
import { ListStandbyPools } from './list-standby-pools.query';
import { SetStandbyPool } from './set-standby-pool.command';
import { forceEndStandby, listStandbyPools, presentPools, setStandbyPool } from './standbys.schemas';

@Controller()
export class StandbysController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Route(listStandbyPools)
  async list(): Promise<ResponseOf<typeof listStandbyPools>> {
    return presentPools(await this.queries.execute(new ListStandbyPools()));
  }

  @Route(setStandbyPool)
  async set(@Checked() call: Call<typeof setStandbyPool>): Promise<ResponseOf<typeof setStandbyPool>> {
    const { size, provider, talosVersion = '', kubernetesVersion = '', count } = call.body;
    const key = { size, provider, talosVersion, kubernetesVersion };
    await this.commands.execute(new SetStandbyPool(invocationOf(call), key, count, call.ifMatch));
    return this.list();
  }

  @Route(forceEndStandby)
  async forceEnd(@Checked() call: Call<typeof forceEndStandby>): Promise<ResponseOf<typeof forceEndStandby>> {
    const { standby, machine, reason, destroy = false } = call.body;
    await this.commands.execute(new ForceEndStandby(invocationOf(call), standby, machine, reason, destroy));
    return this.list();
  }
}
