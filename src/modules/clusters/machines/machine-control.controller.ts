import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import type { RequestedRepair } from '../../../domain/machines/repair';
import { HttpResponse } from '../../../platform/http/http-response';
import type { RequestContext } from '../../../platform/http/request-context';
import { Checked, Route, type Call, type ResponseOf } from '../../../platform/http/route';
import { operationResponse } from '../../operations/operation-response';
import { invocationOf } from '../../../platform/http/invocation-of';
import { callerOf } from './admit-to-machine';
import { presentClusterMachine } from '../clusters.schemas';
import { ForceEnd } from '../commands/force-end.command';
import { RepairMachine } from '../commands/maintenance.command';
import { MarkMachine } from '../commands/mark-machine.command';
import { ReplaceMachine } from '../commands/replace-machine.command';
import { presentDryRun } from '../dry-run.schemas';
import {
  forceEnd,
  keepMachine,
  lockMachine,
  powerCycleMachine,
  rebootMachine,
  remediateMachine,
  restartKubelet,
  unkeepMachine,
  unlockMachine,
} from './machine-control.schemas';
import { PreviewMachineAction } from '../queries/preview-change.query';
import { PreviewProtection } from '../queries/preview-protection.query';

type Marked = ResponseOf<typeof lockMachine>;
type DryRunResult = ReturnType<typeof presentDryRun>;
type Started = HttpResponse<ResponseOf<typeof remediateMachine> | DryRunResult>;

@Controller()
export class MachineControlController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Route(lockMachine)
  lock(@Checked() call: Call<typeof lockMachine>): Promise<Marked> {
    return this.protect(call, 'lock');
  }

  @Route(unlockMachine)
  unlock(@Checked() call: Call<typeof unlockMachine>): Promise<Marked> {
    return this.mark(call, 'lock', undefined);
  }

  @Route(keepMachine)
  keep(@Checked() call: Call<typeof keepMachine>): Promise<Marked> {
    return this.protect(call, 'keep');
  }

  @Route(unkeepMachine)
  unkeep(@Checked() call: Call<typeof unkeepMachine>): Promise<Marked> {
    return this.mark(call, 'keep', undefined);
  }

  @Route(forceEnd)
  async forceEnd(@Checked() call: Call<typeof forceEnd>): Promise<ResponseOf<typeof forceEnd>> {
    const { cluster, machine } = call.params;
    const { reason, destroy = false } = call.body;
    if (call.query.dryRun === 'true') {
      return this.foresee(call, 'force-end', destroy);
    }
    const command = new ForceEnd(invocationOf(call), callerOf(call), cluster, machine, reason, destroy);
    return presentClusterMachine(await this.commands.execute(command), call);
  }

  @Route(remediateMachine)
  remediate(@Checked() call: Call<typeof remediateMachine>): Promise<Started> {
    return this.start(call, 'remediate');
  }

  @Route(restartKubelet)
  restartKubelet(@Checked() call: Call<typeof restartKubelet>): Promise<Started> {
    return this.start(call, 'restart-kubelet');
  }

  @Route(rebootMachine)
  reboot(@Checked() call: Call<typeof rebootMachine>): Promise<Started> {
    return this.start(call, 'reboot');
  }

  @Route(powerCycleMachine)
  powerCycle(@Checked() call: Call<typeof powerCycleMachine>): Promise<Started> {
    return this.start(call, 'power-cycle', call.body.override);
  }

  private async start(
    call: RequestContext & Pick<Call<typeof remediateMachine>, 'params' | 'query' | 'body'>,
    verb: 'remediate' | RequestedRepair,
    override?: string,
  ): Promise<Started> {
    if (call.query.dryRun === 'true') {
      return new HttpResponse(await this.foresee(call, verb, override !== undefined), { status: 200 });
    }
    const target = [invocationOf(call), callerOf(call), call.params.cluster, call.params.machine] as const;
    const { reason } = call.body;
    const operation = await (verb === 'remediate'
      ? this.commands.execute(new ReplaceMachine(...target, reason))
      : this.commands.execute(new RepairMachine(...target, verb, reason, override)));
    return operationResponse(operation, call);
  }

  private async foresee(
    call: RequestContext & Pick<Call<typeof forceEnd>, 'params'>,
    verb: PreviewMachineAction['verb'],
    isOverride = false,
  ): Promise<DryRunResult> {
    const { cluster, machine } = call.params;
    const query = new PreviewMachineAction(
      call.tenant.id,
      callerOf(call),
      cluster,
      machine,
      verb,
      isOverride,
    );
    const { consequences, blocked } = await this.queries.execute(query);
    return presentDryRun(consequences, blocked);
  }

  private async protect(
    call: Call<typeof lockMachine | typeof keepMachine>,
    kind: MarkMachine['kind'],
  ): Promise<Marked> {
    if (call.query.dryRun !== 'true') {
      return this.mark(call, kind, call.body.reason);
    }
    const { cluster, machine } = call.params;
    const query = new PreviewProtection(call.tenant.id, callerOf(call), cluster, machine, kind);
    const preview = await this.queries.execute(query);
    return { ...presentClusterMachine(preview.machine, call), ...presentDryRun(preview.consequences) };
  }

  private async mark(
    call: RequestContext & Pick<Call<typeof lockMachine>, 'params'>,
    kind: MarkMachine['kind'],
    reason: string | undefined,
  ): Promise<Marked> {
    const { cluster, machine } = call.params;
    const command = new MarkMachine(invocationOf(call), callerOf(call), cluster, machine, kind, reason);
    return presentClusterMachine(await this.commands.execute(command), call);
  }
}
