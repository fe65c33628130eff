import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { Config } from '../../platform/config/config';
import { etagOf, HttpResponse } from '../../platform/http/http-response';
import { isGuest } from '../../domain/access/roles';
import { refuseOtherVersion } from '../../platform/http/if-match';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { operationResponse } from '../operations/operation-response';
import { invocationOf } from '../../platform/http/invocation-of';
import { getClusterSettings, presentSettings } from './cluster-settings.schemas';
import {
  createKubeconfig,
  deleteCluster,
  getCluster,
  listClusterMachines,
  listClusters,
  presentCluster,
  presentClusterMachine,
} from './clusters.schemas';
import { presentClusterSummary, summarizeClusters } from './cluster-summary.schemas';
import { DeleteCluster } from './commands/delete-cluster.command';
import { IssueKubeconfig } from './commands/issue-kubeconfig.command';
import {
  CountClusters,
  GetCluster,
  GetStoredCluster,
  ListClusterMachines,
  ListClusters,
} from './queries/clusters.query';

@Controller()
export class ClustersController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
    private readonly config: Config,
  ) {}

  @Route(listClusters)
  async list(@Checked() call: Call<typeof listClusters>): Promise<ResponseOf<typeof listClusters>> {
    const { pageSize: _size, pageToken: _token, state: states, verdict: verdicts, ...rest } = call.query;
    const input = { ...rest, states, verdicts };
    const paging = this.pages.open([call.tenant.id, 'clusters', input], call.query);
    const page = await this.queries.execute(new ListClusters(call.tenant.id, paging.request, input));
    return paging.answer(page, (row) => presentCluster(row, call));
  }

  @Route(summarizeClusters)
  async summary(
    @Checked() call: Call<typeof summarizeClusters>,
  ): Promise<ResponseOf<typeof summarizeClusters>> {
    return presentClusterSummary(await this.queries.execute(new CountClusters(call.tenant.id)));
  }

  @Route(getCluster)
  async get(@Checked() call: Call<typeof getCluster>): Promise<HttpResponse<ResponseOf<typeof getCluster>>> {
    const cluster = await this.queries.execute(new GetCluster(call.tenant.id, call.params.cluster));
    refuseOtherVersion(call.ifMatch, cluster.version);
    return new HttpResponse(presentCluster(cluster, call), { headers: { etag: etagOf(cluster.version) } });
  }

  @Route(getClusterSettings)
  async settings(
    @Checked() call: Call<typeof getClusterSettings>,
  ): Promise<ResponseOf<typeof getClusterSettings>> {
    return presentSettings(
      await this.queries.execute(new GetStoredCluster(call.tenant.id, call.params.cluster)),
      this.config.values.PUBLIC_URL,
    );
  }

  @Route(deleteCluster)
  async delete(
    @Checked() call: Call<typeof deleteCluster>,
  ): Promise<HttpResponse<ResponseOf<typeof deleteCluster>>> {
    const operation = await this.commands.execute(
      new DeleteCluster(invocationOf(call), call.params.cluster, {
        etag: call.ifMatch,
        allowUnprotected: call.query.allowUnprotected === 'true',
      }),
    );
    return operationResponse(operation, call);
  }

  @Route(listClusterMachines)
  async machines(
    @Checked() call: Call<typeof listClusterMachines>,
  ): Promise<ResponseOf<typeof listClusterMachines>> {
    const { cluster } = call.params;
    const paging = this.pages.open([call.tenant.id, 'cluster-machines', cluster], call.query);
    const page = await this.queries.execute(new ListClusterMachines(call.tenant.id, cluster, paging.request));
    return paging.answer(page, (row) => presentClusterMachine(row, call));
  }

  @Route(createKubeconfig)
  async kubeconfig(
    @Checked() call: Call<typeof createKubeconfig>,
  ): Promise<ResponseOf<typeof createKubeconfig>> {
    const command = new IssueKubeconfig(invocationOf(call), call.principal, call.params.cluster, call.body);
    const { expiresAt, ...issued } = await this.commands.execute(command);
    return { ...issued, expiresAt: expiresAt.toISOString(), guest: isGuest(call.principal.role) };
  }
}
