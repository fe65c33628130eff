import { Controller } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { roleOn } from '../../domain/access/principal';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { refuseRole } from '../clusters/evaluate-cluster-actions';
import { ListStuck, ListStuckAnywhere } from './stuck.query';
import {
  listStuck,
  listStuckAnywhere,
  presentStuck,
  presentStuckAnywhere,
  presentStuckStandby,
  presentUnowned,
} from './stuck.schemas';

@Controller()
export class StuckController {
  constructor(
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
  ) {}

  @Route(listStuck)
  async list(@Checked() call: Call<typeof listStuck>): Promise<ResponseOf<typeof listStuck>> {
    const { cluster } = call.query;
    const scope = [call.tenant.id, 'stuck', cluster];
    const query = new ListStuck(call.tenant.id, cluster, this.pages.read(scope, call.query));
    const page = await this.queries.execute(query);
    const items = page.items.flatMap(({ id, name, stuck }) => {
      const no = refuseRole(call, roleOn(call.principal, { id }), { resource: 'cluster', verb: 'resume' });
      return stuck.map((row) => presentStuck(name, row, no === undefined));
    });
    return this.pages.write(scope, { ...page, items });
  }

  @Route(listStuckAnywhere)
  async listAnywhere(
    @Checked() call: Call<typeof listStuckAnywhere>,
  ): Promise<ResponseOf<typeof listStuckAnywhere>> {
    const scope = ['stuck-anywhere'];
    const page = await this.queries.execute(new ListStuckAnywhere(this.pages.read(scope, call.query)));
    const ofClusters = page.items.flatMap((cluster) =>
      cluster.isStandby
        ? presentStuckStandby(cluster)
        : cluster.stuck.map((row) => presentStuckAnywhere(cluster, row)),
    );
    return this.pages.write(scope, { ...page, items: [...page.unowned.map(presentUnowned), ...ofClusters] });
  }
}
