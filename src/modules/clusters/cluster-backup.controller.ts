import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { HttpResponse } from '../../platform/http/http-response';
import { timeOf } from '../../platform/http/names';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { operationResponse } from '../operations/operation-response';
import { invocationOf } from '../../platform/http/invocation-of';
import { callerOf } from './machines/admit-to-machine';
import { backUpCluster, cancelRestore, restoreCluster } from './cluster-backup.schemas';
import { BackUpCluster } from './commands/back-up-cluster.command';
import { RestoreCluster } from './commands/restore-cluster.command';
import { presentDryRun } from './dry-run.schemas';
import { PreviewRestore } from './queries/preview-restore.query';
import { CancelRestore } from './commands/cancel-restore.command';
import { presentCluster } from './clusters.schemas';

@Controller()
export class ClusterBackupController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Route(backUpCluster)
  async backUp(@Checked() call: Call<typeof backUpCluster>): Promise<ResponseOf<typeof backUpCluster>> {
    const command = new BackUpCluster(
      invocationOf(call),
      callerOf(call),
      call.params.cluster,
      call.body.reason,
    );
    return { askedAt: timeOf(await this.commands.execute(command)) };
  }

  @Route(restoreCluster)
  async restore(
    @Checked() call: Call<typeof restoreCluster>,
  ): Promise<HttpResponse<ResponseOf<typeof restoreCluster> | ReturnType<typeof presentDryRun>>> {
    const { tenant, params, body } = call;
    if (call.query.dryRun === 'true') {
      const query = new PreviewRestore(tenant.id, callerOf(call), params.cluster, body);
      return new HttpResponse(presentDryRun(await this.queries.execute(query)), { status: 200 });
    }
    const command = new RestoreCluster(invocationOf(call), callerOf(call), params.cluster, body);
    return operationResponse(await this.commands.execute(command), call);
  }

  @Route(cancelRestore)
  async cancelRestore(
    @Checked() call: Call<typeof cancelRestore>,
  ): Promise<ResponseOf<typeof cancelRestore>> {
    const { params, body } = call;
    const command = new CancelRestore(invocationOf(call), callerOf(call), params.cluster, body.reason);
    return presentCluster(await this.commands.execute(command), call);
  }
}
