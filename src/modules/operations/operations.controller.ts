import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { isPlatformRole } from '../../domain/access/roles';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { AcknowledgeOperation } from './acknowledge-operation.command';
import { GetOperation, ListOperations } from './operations.query';
import { acknowledgeOperation, getOperation, listOperations, presentOperation } from './operations.schemas';

@Controller()
export class OperationsController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
  ) {}

  @Route(listOperations)
  async list(@Checked() call: Call<typeof listOperations>): Promise<ResponseOf<typeof listOperations>> {
    const { cluster, state } = call.query;
    const paging = this.pages.open([call.tenant.id, 'operations', cluster, state], call.query);
    const query = new ListOperations(call.tenant.id, { cluster, state }, paging.request);
    const page = await this.queries.execute(query);
    return paging.answer(page, (row) => presentOperation(row, call.principal));
  }

  @Route(getOperation)
  async get(@Checked() call: Call<typeof getOperation>): Promise<ResponseOf<typeof getOperation>> {
    const forStaff = isPlatformRole(call.principal.role);
    return presentOperation(
      await this.queries.execute(new GetOperation(call.tenant.id, call.params.operation, forStaff)),
      call.principal,
    );
  }

  @Route(acknowledgeOperation)
  async acknowledge(
    @Checked() call: Call<typeof acknowledgeOperation>,
  ): Promise<ResponseOf<typeof acknowledgeOperation>> {
    return presentOperation(
      await this.commands.execute(new AcknowledgeOperation(call.tenant.id, call.params.operation)),
      call.principal,
    );
  }
}
