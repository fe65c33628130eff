/** The commands on a single machine. They run through the real handlers, because their refusals are under test. */
import { DomainError } from '../../../src/domain/shared/errors';
import { ForceEnd, ForceEndHandler } from '../../../src/modules/clusters/commands/force-end.command';
import { MarkMachine, MarkMachineHandler } from '../../../src/modules/clusters/commands/mark-machine.command';
import {
  ReplaceMachine,
  ReplaceMachineHandler,
} from '../../../src/modules/clusters/commands/replace-machine.command';
import type { Caller } from '../../../src/modules/clusters/machines/admit-to-machine';
import type { Invocation } from '../../../src/platform/http/invocation';
import { hasMark, type ListedMachine } from './cluster-status';
import { CALLERS, Handlers, invocationOf } from './handlers';
import type { World } from './world';

const ACCEPTED = 'accepted';

type Address = [Invocation, Caller, cluster: string, machine: string];

export class MachineCommands {
  private readonly marks: MarkMachineHandler;
  private readonly replacements: ReplaceMachineHandler;
  private readonly forcedEnds: ForceEndHandler;

  constructor(private readonly world: World) {
    const handlers = new Handlers(world);
    this.marks = handlers.get(MarkMachineHandler);
    this.replacements = handlers.get(ReplaceMachineHandler);
    this.forcedEnds = handlers.get(ForceEndHandler);
  }

  async mark(machine: ListedMachine, kind: MarkMachine['kind'], isSet: boolean): Promise<void> {
    const isUnlock = kind === 'lock' && !isSet && hasMark(this.world, machine.id, kind);
    const answer = await this.send(isSet ? kind : `un${kind}`, machine, (...address) =>
      this.marks.execute(new MarkMachine(...address, kind, isSet ? 'asked' : undefined)),
    );
    if (answer === ACCEPTED && isSet) {
      this.world.withdrawals.noteProtection(machine);
    }
    // An unlock starts the pending work, whatever the window.
    if (answer === ACCEPTED && isUnlock) {
      this.world.requestChange(this.clusterNameOf(machine.clusterId));
    }
  }

  /** Returns `accepted`, or the code of the refusal. */
  async replace(machine: ListedMachine): Promise<string> {
    const answer = await this.send('replace', machine, (...address) =>
      this.replacements.execute(new ReplaceMachine(...address, 'asked')),
    );
    if (answer === ACCEPTED) {
      this.world.replacedOnRequest.add(machine.name);
    }
    return answer;
  }

  async forceDelete(machine: ListedMachine): Promise<void> {
    const answer = await this.send('force-delete', machine, (...address) =>
      this.forcedEnds.execute(new ForceEnd(...address, 'asked', false)),
    );
    for (const one of this.world.center.machines.filter(({ requestId }) => requestId === machine.id)) {
      one.isForced ||= answer === ACCEPTED;
    }
  }

  private clusterNameOf(id: string): string {
    return String(this.world.database.table('cluster').find({ where: { id } })[0]?.['name']);
  }

  /** The machine's owner sends the command. */
  private async send(
    verb: string,
    { tenantId, clusterId, name, managed }: ListedMachine,
    execute: (...address: Address) => Promise<unknown>,
  ): Promise<string> {
    const actor = managed ? 'operator' : 'tenant';
    let answer = ACCEPTED;
    try {
      await execute(invocationOf(tenantId, actor), CALLERS[actor], this.clusterNameOf(clusterId), name);
    } catch (error) {
      if (!(error instanceof DomainError)) {
        throw error;
      }
      answer = error.code;
    }
    this.world.note(actor, verb, name, answer);
    return answer;
  }
}
