import { Controller } from '@nestjs/common';
import { QueryBus } from '@nestjs/cqrs';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { CountFleet, ListFleetAgents, ListFleetClusters, ListFleetOperations } from './fleet.query';
import {
  getFleet,
  listFleetAgents,
  listFleetClusters,
  listFleetOperations,
  presentFleet,
  presentFleetAgent,
  presentFleetCluster,
  presentFleetOperation,
} from './fleet.schemas';
import { ListKernelLogs, ReadFleetKernelLog } from './kernel-logs.query';
import { listFleetKernelLogs, presentLoggedMachine, readFleetKernelLog } from './kernel-logs.schemas';
import { ListRequestSets } from './request-sets.query';
import { listMachineRequestSets, presentRequestSet } from './request-sets.schemas';

@Controller()
export class FleetController {
  constructor(
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
  ) {}

  @Route(getFleet)
  async get(): Promise<ResponseOf<typeof getFleet>> {
    return presentFleet(await this.queries.execute(new CountFleet()));
  }

  @Route(listFleetClusters)
  async clusters(
    @Checked() call: Call<typeof listFleetClusters>,
  ): Promise<ResponseOf<typeof listFleetClusters>> {
    const { pageSize: _size, pageToken: _token, state: states, verdict: verdicts, ...rest } = call.query;
    const input = { ...rest, states, verdicts };
    const paging = this.pages.open(['fleet-clusters', input], call.query);
    const page = await this.queries.execute(new ListFleetClusters(paging.request, input));
    return paging.answer(page, presentFleetCluster);
  }

  @Route(listMachineRequestSets)
  async requestSets(
    @Checked() call: Call<typeof listMachineRequestSets>,
  ): Promise<ResponseOf<typeof listMachineRequestSets>> {
    const { tenant, cluster, provider } = call.query;
    const paging = this.pages.open(['fleet-request-sets', tenant, cluster, provider], call.query);
    const page = await this.queries.execute(
      new ListRequestSets(paging.request, { tenant, cluster, provider }),
    );
    return paging.answer(page, presentRequestSet);
  }

  @Route(listFleetKernelLogs)
  async kernelLogs(
    @Checked() call: Call<typeof listFleetKernelLogs>,
  ): Promise<ResponseOf<typeof listFleetKernelLogs>> {
    const { tenant, cluster } = call.query;
    const paging = this.pages.open(['fleet-kernel-logs', tenant, cluster], call.query);
    const page = await this.queries.execute(new ListKernelLogs(paging.request, { tenant, cluster }));
    return paging.answer(page, presentLoggedMachine);
  }

  @Route(readFleetKernelLog)
  kernelLog(
    @Checked() call: Call<typeof readFleetKernelLog>,
  ): Promise<ResponseOf<typeof readFleetKernelLog>> {
    return this.queries.execute(new ReadFleetKernelLog(call));
  }

  @Route(listFleetOperations)
  async operations(
    @Checked() call: Call<typeof listFleetOperations>,
  ): Promise<ResponseOf<typeof listFleetOperations>> {
    const { kind } = call.query;
    const paging = this.pages.open(['fleet-operations', kind], call.query);
    const page = await this.queries.execute(new ListFleetOperations(paging.request, kind));
    return paging.answer(page, presentFleetOperation);
  }

  @Route(listFleetAgents)
  async agents(@Checked() call: Call<typeof listFleetAgents>): Promise<ResponseOf<typeof listFleetAgents>> {
    const paging = this.pages.open(['fleet-agents'], call.query);
    const page = await this.queries.execute(new ListFleetAgents(paging.request));
    return paging.answer(page, presentFleetAgent);
  }
}
