import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../database/audit-log';
import { markDeletedClusters } from '../../database/deleted-clusters';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import type { AccessEntry } from '../../domain/access/access-entry';
import type { Page, PageRequest } from '../../platform/http/paging';
import { SupportSessionRepository } from '../support/support-session.repository';
import type { MarkedEntry } from '../tenancy/access-changes';
import { AccessEntryRepository } from '../tenancy/access-entry.repository';
import { invocationIn, type Reviewer } from './reviewer';

/** A page may be shorter than its size although another follows. */
export class ListAccess extends Query<Page<MarkedEntry>> {
  constructor(
    readonly reviewer: Reviewer,
    readonly page: PageRequest,
  ) {
    super();
  }
}

@QueryHandler(ListAccess)
export class ListAccessHandler implements IQueryHandler<ListAccess> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly entries: AccessEntryRepository,
    private readonly sessions: SupportSessionRepository,
    private readonly audit: AuditLog,
  ) {}

  async execute({ reviewer, page }: ListAccess): Promise<Page<MarkedEntry>> {
    const { home, tenantId } = reviewer;
    const found =
      tenantId === undefined
        ? await this.entries.listOfAllTenants(page)
        : await this.work.run(tenantId, (tx) => this.entries.list(tx, page));
    const items: MarkedEntry[] = [];
    for (const id of new Set(tenantId === undefined ? found.items.map((one) => one.tenantId) : [tenantId])) {
      const own = found.items.filter((entry) => entry.tenantId === id);
      await this.work.run(id, async (tx) => {
        items.push(...(await this.complete(tx, own)));
        if (id !== home.tenantId) {
          await this.audit.allowed(tx, invocationIn(reviewer, id), 'access.list', 'access');
        }
      });
    }
    return { ...found, items };
  }

  private async complete(tx: TenantTx, entries: readonly AccessEntry[]): Promise<MarkedEntry[]> {
    const lastUses = await this.entries.lastUses(tx);
    const completed: AccessEntry[] = [];
    for (const entry of entries) {
      if (entry.kind !== 'support-session') {
        completed.push({ ...entry, lastUsedAt: entry.lastUsedAt ?? lastUses.get(entry.id) ?? null });
        continue;
      }
      // A session ends with its operator's token, which its own record does not show.
      const session = await this.sessions.find(tx, entry.id);
      if (session?.endedAt === null && session.expiresAt > new Date()) {
        completed.push({ ...entry, expiresAt: session.expiresAt });
      }
    }
    return markDeletedClusters(tx, completed);
  }
}
