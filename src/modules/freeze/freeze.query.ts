import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { DatabaseLoss } from '../../domain/backups/database-loss';
import type { Hold } from '../../domain/shared/hold';
import { drillMode } from '../../platform/drill-mode';
import { FreezeRepository, type Revisions } from './freeze.repository';

export interface ChangeHolds {
  readonly freeze: Hold | undefined;
  readonly loss?: DatabaseLoss | undefined;
  readonly isDrill?: boolean;
  readonly revisions?: Revisions | undefined;
}

export class ReadFreeze extends Query<ChangeHolds> {
  /** The revisions tell of other tenants' activity, so only operators may have them. */
  constructor(readonly withRevisions = false) {
    super();
  }
}

@QueryHandler(ReadFreeze)
export class ReadFreezeHandler implements IQueryHandler<ReadFreeze> {
  constructor(private readonly repository: FreezeRepository) {}

  async execute({ withRevisions }: ReadFreeze): Promise<ChangeHolds> {
    return {
      freeze: await this.repository.current(),
      loss: await this.repository.databaseLoss(),
      isDrill: drillMode.isOn,
      revisions: withRevisions ? await this.repository.revisions() : undefined,
    };
  }
}
