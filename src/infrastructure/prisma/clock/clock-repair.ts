/** Gets work going again after the clock was set back. */
import type { Pool } from 'pg';
import type { ReconcileLog } from '../../../reconcile/runtime/reconcile-metrics';
import type { ReconcileQueue } from '../../../reconcile/runtime/reconcile-queue';
import { rewindFutureRecords } from './future-records';
import { findFutureSchedules, resetFutureSchedules } from './future-schedules';

export class ClockRepair {
  /**
   * Searching the clusters' records is slow, so it needs a schedule from the future as a cause. It also happens once
   * after each start, because another worker may have died during its search.
   */
  private mustSearch = true;

  constructor(
    private readonly pool: Pool,
    private readonly queue: Pick<ReconcileQueue, 'forceHint'>,
    private readonly log: ReconcileLog,
  ) {}

  async run(): Promise<void> {
    // Taken first, so that the work that resumes below is later than every rewound record.
    const now = new Date();
    const tables = await findFutureSchedules(this.pool);
    if (tables.length > 0) {
      this.log.warn({ tables }, 'the clock was set back; work that waits for a wrong time is now due');
      this.mustSearch = true;
      // A dead worker's queue job is locked until a wrong time too, and would absorb an ordinary hint.
      await this.queue.forceHint(await resetFutureSchedules(this.pool));
    }
    if (this.mustSearch) {
      const clusters = await rewindFutureRecords(this.pool, now);
      this.mustSearch = false;
      if (clusters > 0) {
        this.log.warn({ clusters }, 'records from the future were dated now');
      }
    }
  }
}
