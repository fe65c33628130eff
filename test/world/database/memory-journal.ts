/** `PgStepJournal` on in-memory tables. */
import type { Step } from '../../../src/domain/planner/model/plan';
import { newId } from '../../../src/platform/ids';
import { FencedOut, type Lease } from '../../../src/reconcile/runtime/lease';
import { StepJournal } from '../../../src/reconcile/runtime/step-journal';
import type { MemoryDatabase } from './memory-database';

export class MemoryJournal extends StepJournal {
  constructor(private readonly database: MemoryDatabase) {
    super();
  }

  begin(lease: Lease, { type, target, because, disruptive, deadlineMs }: Step): Promise<string> {
    const { key, owner, fence, tenantId, id: clusterId } = lease;
    return this.database.transaction(async () => {
      if (this.database.table('reconcileKey').find({ where: { key, owner, fence } }).length === 0) {
        throw new FencedOut(lease);
      }
      const id = newId();
      const deadlineAt = new Date(Date.now() + deadlineMs);
      const about = { type, target, because, disruptive, deadlineAt };
      this.entries.insert({ id, tenantId, clusterId, fence, owner, ...about });
      return id;
    });
  }

  async finish(id: string, outcome: 'done' | 'failed', error?: string): Promise<void> {
    await this.close({ id }, { outcome, error: error ?? null });
  }

  async abandonOlder({ id: clusterId, fence }: Lease): Promise<void> {
    await this.close({ clusterId, fence: { lt: fence } }, { outcome: 'abandoned' });
  }

  async prune({ id: clusterId }: Lease, keep: number): Promise<void> {
    const order = { where: { clusterId }, orderBy: { startedAt: 'desc' } };
    const old = this.entries.rows.length > keep ? this.entries.find(order).slice(keep) : [];
    for (const { id } of old) {
      this.entries.remove({ id, finishedAt: { not: null } });
    }
  }

  private get entries() {
    return this.database.table('stepJournal');
  }

  private close(where: object, outcome: object): Promise<unknown> {
    return this.database.transaction(async () =>
      this.entries.change({ ...where, finishedAt: null }, { finishedAt: new Date(), ...outcome }),
    );
  }
}
