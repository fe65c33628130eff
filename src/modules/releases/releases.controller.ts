import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import { listKubernetesReleases, putKubernetesRelease } from './kubernetes-releases.schemas';
import { ListUpgrades } from './list-upgrades.query';
import { PutKubernetesRelease } from './put-kubernetes-release.command';
import { ListKubernetesReleases, ListReleases } from './releases.query';
import { listReleases, restoreRelease, withdrawRelease } from './releases.schemas';
import { listUpgrades, presentUpgrades } from './upgrades.schemas';
import { RestoreRelease, WithdrawRelease } from './withdraw-release.command';

@Controller()
export class ReleasesController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Route(listReleases)
  list(@Checked() _call: Call<typeof listReleases>): Promise<ResponseOf<typeof listReleases>> {
    return this.queries.execute(new ListReleases());
  }

  @Route(withdrawRelease)
  withdraw(@Checked() call: Call<typeof withdrawRelease>): Promise<ResponseOf<typeof withdrawRelease>> {
    const { reason, use } = call.body;
    return this.commands.execute(new WithdrawRelease(invocationOf(call), call.params.version, reason, use));
  }

  @Route(restoreRelease)
  restore(@Checked() call: Call<typeof restoreRelease>): Promise<ResponseOf<typeof restoreRelease>> {
    return this.commands.execute(new RestoreRelease(invocationOf(call), call.params.version));
  }

  @Route(listKubernetesReleases)
  async kubernetes(
    @Checked() _call: Call<typeof listKubernetesReleases>,
  ): Promise<ResponseOf<typeof listKubernetesReleases>> {
    return { items: await this.queries.execute(new ListKubernetesReleases()) };
  }

  @Route(putKubernetesRelease)
  putKubernetes(
    @Checked() call: Call<typeof putKubernetesRelease>,
  ): Promise<ResponseOf<typeof putKubernetesRelease>> {
    return this.commands.execute(
      new PutKubernetesRelease(invocationOf(call), call.params.version, call.body.withdrawn, call.ifMatch),
    );
  }

  @Route(listUpgrades)
  async upgrades(@Checked() call: Call<typeof listUpgrades>): Promise<ResponseOf<typeof listUpgrades>> {
    const { cluster } = call.params;
    return presentUpgrades(cluster, await this.queries.execute(new ListUpgrades(call.tenant.id, cluster)));
  }
}
