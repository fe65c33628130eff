import { Injectable, Logger } from '@nestjs/common';
import { DomainError } from '../../domain/shared/errors';
import { AuditLog, type AuditEntry } from '../../database/audit-log';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { nameUnwritableDatabase } from '../../platform/unwritable-database';

const WRITE_EVERY_MS = 10_000;
/** Rows per tenant and outcome in each flush, so that reads cannot hide denials. The rest are merged into one row. */
const ROWS_AT_ONCE = 10;
const GROUPS_AT_ONCE = 1000;

export interface CountedEntry extends AuditEntry {
  readonly tenantId: string;
  readonly detail: Readonly<Record<string, string>>;
}

type Counted = CountedEntry & { readonly count: number };

/** Aggregates high-volume audit entries and writes them asynchronously, with a bounded number of rows per tenant. */
@Injectable()
export class CountedAudit {
  private readonly logger = new Logger('audit');
  private readonly counted = new Map<string, Map<string, Counted>>();
  private timer: NodeJS.Timeout | undefined;
  private isStopped = false;

  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly audit: AuditLog,
  ) {}

  start(): void {
    this.timer = setInterval(() => void this.write(), WRITE_EVERY_MS);
    this.timer.unref();
  }

  async stop(): Promise<void> {
    clearInterval(this.timer);
    this.isStopped = true;
    await this.write();
  }

  count(entry: CountedEntry, times = 1): void {
    const { tenantId, actor, action, object, outcome, detail } = entry;
    const group = `${tenantId} ${outcome}`;
    const rows = this.counted.get(group) ?? new Map<string, Counted>();
    if (rows.size === 0 && this.counted.size >= GROUPS_AT_ONCE) {
      return;
    }
    this.counted.set(group, rows);
    const key = JSON.stringify([actor, action, object, detail]);
    const fits = rows.has(key) || rows.size < ROWS_AT_ONCE;
    const at = fits ? key : 'rest';
    const rest = { ...entry, actor: 'several', action: 'several', object: 'several' };
    const kept = fits ? entry : { ...rest, detail: { code: 'SEVERAL' } };
    rows.set(at, { ...kept, count: (rows.get(at)?.count ?? 0) + times });
  }

  /** Flushes the aggregated entries. Failures are logged, not thrown. */
  async write(): Promise<void> {
    const all = [...this.counted.values()].map((rows) => [...rows.values()]);
    this.counted.clear();
    for (const rows of all) {
      const tenantId = rows[0]?.tenantId ?? '';
      const entries = rows.map(({ tenantId: _, count, ...entry }) => ({
        ...entry,
        detail: { ...entry.detail, count },
      }));
      await this.work
        .run(tenantId, async (tx) => {
          for (const entry of entries) {
            await this.audit.append(tx, entry);
          }
        })
        .catch((thrown: unknown) => {
          const error = nameUnwritableDatabase(thrown);
          if (error instanceof DomainError && error.kind === 'unavailable' && !this.isStopped) {
            rows.forEach(({ count, ...entry }) => this.count(entry, count)); // the next flush retries these rows
            return;
          }
          this.logger.error('cannot write aggregated audit entries', { tenantId, entries }, error);
        });
    }
  }
}
