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
    const paging = this.pages.open([call.tenant.id, 'stuck', cluster], call.query);
    const query = new ListStuck(call.tenant.id, cluster, paging.request);
    const page = await this.queries.execute(query);
    return paging.answer(page, ({ id, name, stuck }) => {
      const no = refuseRole(call, roleOn(call.principal, { id }), { resource: 'cluster', verb: 'resume' });
      return stuck.map((row) => presentStuck(name, row, no === undefined));
    });
  }

  @Route(listStuckAnywhere)
  async listAnywhere(
    @Checked() call: Call<typeof listStuckAnywhere>,
  ): Promise<ResponseOf<typeof listStuckAnywhere>> {
    const paging = this.pages.open(['stuck-anywhere'], call.query);
    const page = await this.queries.execute(new ListStuckAnywhere(paging.request));
    const answer = paging.answer(page, (cluster) =>
      cluster.isStandby
        ? presentStuckStandby(cluster)
        : cluster.stuck.map((row) => presentStuckAnywhere(cluster, row)),
    );
    return { ...answer, items: [...page.unowned.map(presentUnowned), ...answer.items] };
  }
}
