import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import { CreateMachineClass, DeleteMachineClass } from './machine-class.command';
import { LabelMachine, RemoveMachine } from './machine.command';
import { GetMachineClass, ListMachineClasses, ListMachines, ReadKernelLog } from './machines.query';
import {
  createMachineClass,
  deleteMachineClass,
  getMachineClass,
  labelMachine,
  listMachineClasses,
  listMachines,
  presentMachine,
  presentMachineClass,
  readKernelLog,
  removeMachine,
} from './machines.schemas';

@Controller()
export class MachinesController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
  ) {}

  @Route(listMachines)
  async machines(@Checked() call: Call<typeof listMachines>): Promise<ResponseOf<typeof listMachines>> {
    const { search, provider, contact, free } = call.query;
    const input = { search, provider, contact, free: free === undefined ? undefined : free === 'true' };
    const paging = this.pages.open([call.tenant.id, 'machines', input], call.query);
    const page = await this.queries.execute(new ListMachines(call.tenant.id, paging.request, input));
    return paging.answer(page, presentMachine);
  }

  @Route(labelMachine)
  async label(@Checked() call: Call<typeof labelMachine>): Promise<ResponseOf<typeof labelMachine>> {
    return presentMachine(
      await this.commands.execute(
        new LabelMachine(invocationOf(call), call.params.machine, call.body.labels),
      ),
    );
  }

  @Route(removeMachine)
  async remove(@Checked() call: Call<typeof removeMachine>): Promise<void> {
    await this.commands.execute(new RemoveMachine(invocationOf(call), call.params.machine));
  }

  @Route(readKernelLog)
  async kernelLog(@Checked() call: Call<typeof readKernelLog>): Promise<ResponseOf<typeof readKernelLog>> {
    return { text: await this.queries.execute(new ReadKernelLog(call.tenant.id, call.params.machine)) };
  }

  @Route(listMachineClasses)
  async classes(
    @Checked() call: Call<typeof listMachineClasses>,
  ): Promise<ResponseOf<typeof listMachineClasses>> {
    const paging = this.pages.open([call.tenant.id, 'machine-classes'], call.query);
    const page = await this.queries.execute(new ListMachineClasses(call.tenant.id, paging.request));
    return paging.answer(page, presentMachineClass);
  }

  @Route(createMachineClass)
  async create(
    @Checked() call: Call<typeof createMachineClass>,
  ): Promise<ResponseOf<typeof createMachineClass>> {
    const { name, selector, provider = '', ...sizes } = call.body;
    const { cpus = 0, memoryBytes = 0, diskBytes = 0 } = sizes;
    const shape = { ...sizes, cpus, memoryBytes, diskBytes };
    const source = selector === undefined ? { provider, shape } : { selector };
    return presentMachineClass(
      await this.commands.execute(new CreateMachineClass(invocationOf(call), name, source)),
    );
  }

  @Route(getMachineClass)
  async machineClass(
    @Checked() call: Call<typeof getMachineClass>,
  ): Promise<ResponseOf<typeof getMachineClass>> {
    return presentMachineClass(
      await this.queries.execute(new GetMachineClass(call.tenant.id, call.params.name)),
    );
  }

  @Route(deleteMachineClass)
  async delete(@Checked() call: Call<typeof deleteMachineClass>): Promise<void> {
    await this.commands.execute(new DeleteMachineClass(invocationOf(call), call.params.name));
  }
}
