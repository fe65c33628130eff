import { Injectable, Logger } from '@nestjs/common';
import { DomainError } from '../../domain/shared/errors';
import { AuditLog, type AuditEntry } from '../../database/audit-log';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { nameUnwritableDatabase } from '../../platform/unwritable-database';

const WRITE_EVERY_MS = 10_000;
/** Each flush has up to this many rows for an actor and outcome, and one more into which the actor's others are merged. */
const ROWS_PER_ACTOR = 10;
/** Further actors of a tenant and outcome have only their merged row. */
const DETAILED_ACTORS = 20;
/** Further actors share one row. */
const NAMED_ACTORS = 500;
const SEVERAL = 'several';

export interface CountedEntry extends AuditEntry {
  readonly tenantId: string;
  readonly detail: Readonly<Record<string, string>>;
}

type Counted = CountedEntry & { readonly count: number };
type RowsByActor = Map<string, Map<string, Counted>>;

/** Aggregates high-volume audit entries and writes them asynchronously, with a bounded number of rows per tenant. */
@Injectable()
export class CountedAudit {
  private readonly logger = new Logger('audit');
  private readonly counted = new Map<string, RowsByActor>();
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
    const { tenantId, action, object, outcome, detail } = entry;
    // Outcomes are counted apart, so that reads cannot hide denials.
    const group = `${tenantId} ${outcome}`;
    const actors: RowsByActor = this.counted.get(group) ?? new Map();
    this.counted.set(group, actors);
    const actor = actors.has(entry.actor) || actors.size < NAMED_ACTORS ? entry.actor : SEVERAL;
    const rows = actors.get(actor) ?? new Map<string, Counted>();
    const isDetailed = actors.has(actor) ? !rows.has(SEVERAL) : actors.size < DETAILED_ACTORS;
    actors.set(actor, rows);
    const key = JSON.stringify([action, object, detail]);
    const fits = rows.has(key) || (isDetailed && rows.size < ROWS_PER_ACTOR && action !== SEVERAL);
    const at = fits ? key : SEVERAL;
    const kept = fits
      ? entry
      : { ...entry, actor, action: SEVERAL, object: SEVERAL, detail: { code: 'SEVERAL' } };
    rows.set(at, { ...kept, count: (rows.get(at)?.count ?? 0) + times });
  }

  /** Flushes the aggregated entries. Failures are logged, not thrown. */
  async write(): Promise<void> {
    const all = [...this.counted.values()].map((actors) =>
      [...actors.values()].flatMap((rows) => [...rows.values()]),
    );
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
