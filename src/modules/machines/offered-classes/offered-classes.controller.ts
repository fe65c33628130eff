import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { DomainError } from '../../../domain/shared/errors';
import { Checked, Route, type Call, type ResponseOf } from '../../../platform/http/route';
import { invocationOf } from '../../../platform/http/invocation-of';
import { CreateOfferedClass, DeleteOfferedClass, SetOfferedClassQuota } from './offered-classes.command';
import { ListOfferedClasses } from './offered-classes.query';
import {
  createOfferedClass,
  deleteOfferedClass,
  listOfferedClasses,
  presentOfferedClass,
  setOfferedClassQuota,
} from './offered-classes.schemas';

@Controller()
export class OfferedClassesController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Route(listOfferedClasses)
  async list(): Promise<ResponseOf<typeof listOfferedClasses>> {
    return { items: (await this.queries.execute(new ListOfferedClasses())).map(presentOfferedClass) };
  }

  @Route(createOfferedClass)
  async create(
    @Checked() call: Call<typeof createOfferedClass>,
  ): Promise<ResponseOf<typeof createOfferedClass>> {
    const { name, provider, defaultQuota, acceptSharedNetwork: sharedNetwork, ...shape } = call.body;
    await this.commands.execute(
      new CreateOfferedClass(invocationOf(call), { name, provider, shape, defaultQuota, sharedNetwork }),
    );
    const created = (await this.list()).items.find((one) => one.name === name);
    if (created === undefined) {
      throw new DomainError(
        'not-found',
        'MACHINE_CLASS_NOT_FOUND',
        `machine class ${name} was deleted again`,
      );
    }
    return created;
  }

  @Route(setOfferedClassQuota)
  async setQuota(@Checked() call: Call<typeof setOfferedClassQuota>): Promise<void> {
    await this.commands.execute(
      new SetOfferedClassQuota(invocationOf(call), call.params.name, call.body.defaultQuota),
    );
  }

  @Route(deleteOfferedClass)
  async delete(@Checked() call: Call<typeof deleteOfferedClass>): Promise<void> {
    await this.commands.execute(new DeleteOfferedClass(invocationOf(call), call.params.name));
  }
}
