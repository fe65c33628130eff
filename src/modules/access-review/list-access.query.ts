import { Query, QueryHandler, type IQueryHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../database/audit-log';
import { markDeletedClusters } from '../../database/deleted-clusters';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import type { AccessEntry } from '../../domain/access/access-entry';
import type { Page, PageRequest } from '../../platform/http/paging';
import { SupportSessionRepository } from '../support/support-session.repository';
import type { MarkedEntry } from '../tenancy/access-changes';
import { AccessEntryRepository } from '../tenancy/access-entry.repository';
import { InviterRepository } from '../tenancy/inviter.repository';
import { invocationIn, type Reviewer } from './reviewer';

/** Half of the default database pool, so that other requests still get a connection. */
const TENANTS_AT_ONCE = 4;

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
    private readonly inviters: InviterRepository,
    private readonly audit: AuditLog,
  ) {}

  async execute({ reviewer, page }: ListAccess): Promise<Page<MarkedEntry>> {
    const { tenantId } = reviewer;
    const found =
      tenantId === undefined
        ? await this.entries.listOfAllTenants(page)
        : await this.work.run(tenantId, (tx) => this.entries.list(tx, page));
    const tenantIds = [
      ...new Set(tenantId === undefined ? found.items.map((one) => one.tenantId) : [tenantId]),
    ];
    const invitations = found.items.filter(({ kind }) => kind === 'invitation');
    const voided = await this.inviters.voidAmong(invitations.map(({ id }) => id));
    const working = found.items.filter(({ kind, id }) => kind !== 'invitation' || !voided.has(id));
    const items: MarkedEntry[] = [];
    for (let first = 0; first < tenantIds.length; first += TENANTS_AT_ONCE) {
      const batch = tenantIds.slice(first, first + TENANTS_AT_ONCE);
      const parts = await Promise.all(batch.map((id) => this.readTenant(reviewer, id, working)));
      items.push(...parts.flat());
    }
    return { ...found, items };
  }

  /** Completes one tenant's part of a page, and records an operator's visit. */
  private readTenant(
    reviewer: Reviewer,
    tenantId: string,
    page: readonly AccessEntry[],
  ): Promise<MarkedEntry[]> {
    return this.work.run(tenantId, async (tx) => {
      const own = await this.complete(
        tx,
        page.filter((entry) => entry.tenantId === tenantId),
      );
      if (tenantId !== reviewer.home.tenantId) {
        await this.audit.allowed(tx, invocationIn(reviewer, tenantId), 'access.list', 'access');
      }
      return own;
    });
  }

  private async complete(tx: TenantTx, entries: readonly AccessEntry[]): Promise<MarkedEntry[]> {
    const hasBindings = entries.some(({ kind }) => kind === 'group' || kind === 'person');
    const lastUses = hasBindings ? await this.entries.lastUses(tx) : new Map<string, Date>();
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
