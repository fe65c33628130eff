import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { HttpResponse } from '../../platform/http/http-response';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { operationResponse } from '../operations/operation-response';
import { invocationOf } from '../../platform/http/invocation-of';
import { callerOf } from './machines/admit-to-machine';
import {
  extendCluster,
  pauseCluster,
  protectCluster,
  resumeCluster,
  rotateCa,
  terminateCluster,
  unprotectCluster,
} from './cluster-control.schemas';
import { presentCluster } from './clusters.schemas';
import { ExtendCluster } from './commands/extend-cluster.command';
import { RotateCa } from './commands/rotate-ca.command';
import { SetClusterPause } from './commands/set-cluster-pause.command';
import { SetDeletionProtection } from './commands/set-deletion-protection.command';
import { TerminateCluster } from './commands/terminate-cluster.command';
import { presentDryRun } from './dry-run.schemas';
import { PreviewResume } from './queries/preview-change.query';
import { PreviewRotation } from './queries/preview-rotation.query';

@Controller()
export class ClusterControlController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Route(pauseCluster)
  async pause(@Checked() call: Call<typeof pauseCluster>): Promise<ResponseOf<typeof pauseCluster>> {
    const command = new SetClusterPause(
      invocationOf(call),
      callerOf(call),
      call.params.cluster,
      call.body.reason,
    );
    return presentCluster(await this.commands.execute(command), call);
  }

  @Route(resumeCluster)
  async resume(@Checked() call: Call<typeof resumeCluster>): Promise<ResponseOf<typeof resumeCluster>> {
    if (call.query.dryRun === 'true') {
      const query = new PreviewResume(call.tenant.id, callerOf(call), call.params.cluster);
      return presentDryRun(await this.queries.execute(query));
    }
    const command = new SetClusterPause(invocationOf(call), callerOf(call), call.params.cluster, undefined);
    return presentCluster(await this.commands.execute(command), call);
  }

  @Route(extendCluster)
  async extend(@Checked() call: Call<typeof extendCluster>): Promise<ResponseOf<typeof extendCluster>> {
    const command = new ExtendCluster(invocationOf(call), call.params.cluster, call.body.ttlSeconds);
    return presentCluster(await this.commands.execute(command), call);
  }

  @Route(protectCluster)
  async protect(@Checked() call: Call<typeof protectCluster>): Promise<ResponseOf<typeof protectCluster>> {
    const command = new SetDeletionProtection(invocationOf(call), call.params.cluster, true);
    return presentCluster(await this.commands.execute(command), call);
  }

  @Route(unprotectCluster)
  async unprotect(
    @Checked() call: Call<typeof unprotectCluster>,
  ): Promise<ResponseOf<typeof unprotectCluster>> {
    const command = new SetDeletionProtection(invocationOf(call), call.params.cluster, false);
    return presentCluster(await this.commands.execute(command), call);
  }

  @Route(terminateCluster)
  async terminate(
    @Checked() call: Call<typeof terminateCluster>,
  ): Promise<HttpResponse<ResponseOf<typeof terminateCluster>>> {
    const command = new TerminateCluster(invocationOf(call), callerOf(call), call.params.cluster, call.body);
    return operationResponse(await this.commands.execute(command), call);
  }

  @Route(rotateCa)
  async rotateCa(
    @Checked() call: Call<typeof rotateCa>,
  ): Promise<HttpResponse<ResponseOf<typeof rotateCa> | ReturnType<typeof presentDryRun>>> {
    if (call.query.dryRun === 'true') {
      const query = new PreviewRotation(call.tenant.id, call.params.cluster, call.body);
      return new HttpResponse(presentDryRun(await this.queries.execute(query)), { status: 200 });
    }
    const command = new RotateCa(invocationOf(call), call.params.cluster, call.body);
    return operationResponse(await this.commands.execute(command), call);
  }
}
