import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { DatabaseLoss } from '../../domain/backups/database-loss';
import type { Hold } from '../../domain/shared/hold';
import { drillMode } from '../../platform/drill-mode';
import { FreezeRepository } from './freeze.repository';

export interface ChangeHolds {
  readonly freeze: Hold | undefined;
  readonly loss?: DatabaseLoss | undefined;
  readonly isDrill?: boolean;
}

export class ReadFreeze extends Query<ChangeHolds> {}

@QueryHandler(ReadFreeze)
export class ReadFreezeHandler implements IQueryHandler<ReadFreeze> {
  constructor(private readonly repository: FreezeRepository) {}

  async execute(): Promise<ChangeHolds> {
    return {
      freeze: await this.repository.current(),
      loss: await this.repository.databaseLoss(),
      isDrill: drillMode.isOn,
    };
  }
}
