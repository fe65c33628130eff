import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import type { Page, PageRequest } from '../../platform/http/paging';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { BackupRepository, type BackupSummary, type ListedBackup } from './backup.repository';

export class ListBackups extends Query<Page<ListedBackup>> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string | undefined,
    readonly page: PageRequest,
  ) {
    super();
  }
}

@QueryHandler(ListBackups)
export class ListBackupsHandler implements IQueryHandler<ListBackups> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly backups: BackupRepository,
  ) {}

  execute({ tenantId, cluster, page }: ListBackups): Promise<Page<ListedBackup>> {
    return this.work.run(tenantId, (tx) => this.backups.list(tx, { cluster }, page));
  }
}

export class SummarizeBackups extends Query<BackupSummary> {
  constructor(
    readonly tenantId: string,
    readonly cluster: string | undefined,
  ) {
    super();
  }
}

@QueryHandler(SummarizeBackups)
export class SummarizeBackupsHandler implements IQueryHandler<SummarizeBackups> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly backups: BackupRepository,
  ) {}

  execute({ tenantId, cluster }: SummarizeBackups): Promise<BackupSummary> {
    return this.work.run(tenantId, (tx) => this.backups.summarize(tx, cluster, new Date()));
  }
}
