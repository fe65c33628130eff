import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { decideAccess } from '../../domain/access/decide-access';
import type { Principal } from '../../domain/access/principal';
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
  /** With a caller, the result has the revisions that this caller may see. */
  constructor(readonly caller?: Principal) {
    super();
  }
}

@QueryHandler(ReadFreeze)
export class ReadFreezeHandler implements IQueryHandler<ReadFreeze> {
  constructor(private readonly repository: FreezeRepository) {}

  async execute({ caller }: ReadFreeze): Promise<ChangeHolds> {
    return {
      freeze: await this.repository.current(),
      loss: await this.repository.databaseLoss(),
      isDrill: drillMode.isOn,
      revisions: caller && (await this.revisionsFor(caller)),
    };
  }

  /** The revisions tell of other tenants' activity, and an auditor may not see clusters. */
  private async revisionsFor({ isPlatform, role }: Principal): Promise<Revisions | undefined> {
    if (!isPlatform) {
      return undefined;
    }
    const access = { resource: 'fleet', verb: 'get' } as const;
    const maySeeFleet = decideAccess({ role, ownTenant: true, access }) === 'allowed';
    return {
      settings: await this.repository.settingsRevision(),
      ...(maySeeFleet && { clusters: await this.repository.clustersRevision() }),
    };
  }
}
