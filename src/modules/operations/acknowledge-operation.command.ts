import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { DomainError } from '../../domain/shared/errors';
import { isUuid } from '../../platform/http/names';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { operationNotFound, OperationRepository, type OperationRow } from './operation.repository';

/** Lets a client that keeps state, such as Terraform, tell a creation that was cut off from one that a state owns. */
export class AcknowledgeOperation extends Command<OperationRow> {
  constructor(
    readonly tenantId: string,
    readonly id: string,
  ) {
    super();
  }
}

@CommandHandler(AcknowledgeOperation)
export class AcknowledgeOperationHandler implements ICommandHandler<AcknowledgeOperation> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly operations: OperationRepository,
  ) {}

  execute({ tenantId, id }: AcknowledgeOperation): Promise<OperationRow> {
    return this.work.run(tenantId, async (tx) => {
      const operation = isUuid(id) ? await this.operations.find(tx, id) : undefined;
      if (operation === undefined) {
        throw operationNotFound(id);
      }
      if (!(await this.operations.setAwaitsAcknowledgement(tx, id, false))) {
        throw new DomainError(
          'refused',
          'OPERATION_ACKNOWLEDGED',
          `operation ${id} awaits no acknowledgement`,
        );
      }
      return { ...operation, awaitsAcknowledgement: false };
    });
  }
}
