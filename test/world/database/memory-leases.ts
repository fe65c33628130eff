/** `PgLeaseRepository` on in-memory tables. */
import { FencedOut, type Lease } from '../../../src/reconcile/runtime/lease';
import {
  LeaseRepository,
  type Acquisition,
  type Release,
} from '../../../src/reconcile/runtime/lease.repository';
import type { Row } from './match-row';
import type { MemoryDatabase } from './memory-database';
import type { Table } from './table';

const held = ({ key, owner, fence }: Lease): Row => ({ key, owner, fence });
const after = (ms: number): Date => new Date(Date.now() + ms);

export class MemoryLeases extends LeaseRepository {
  private readonly keys: Table;

  constructor(private readonly database: MemoryDatabase) {
    super();
    this.keys = database.table('reconcileKey');
  }

  acquire(key: string, owner: string, leaseMs: number): Promise<Acquisition> {
    return this.database.transaction(async () => {
      const [row] = this.keys.find({ where: { key } });
      if (row === undefined) {
        return { is: 'missing' };
      }
      const isBusy = row['owner'] !== null && (row['leaseExpiresAt'] as Date) >= new Date();
      const dueInMs = (row['dueAt'] as Date).getTime() - Date.now();
      if (isBusy || dueInMs > 50) {
        return isBusy || dueInMs <= 50 ? { is: 'busy' } : { is: 'not-due', dueInMs };
      }
      const now = new Date();
      const taken = { owner, fence: { increment: 1 }, leaseExpiresAt: after(leaseMs) };
      this.keys.change({ key }, { ...taken, dueAt: now, startedAt: now, finishedAt: null });
      const lease: Lease = {
        key,
        id: key.slice(key.indexOf(':') + 1),
        tenantId: row['tenantId'] as string,
        owner,
        fence: (row['fence'] as bigint) + 1n,
      };
      const finishedAt = row['finishedAt'] as Date | null;
      const waitedMs = finishedAt === null ? 0 : (row['dueAt'] as Date).getTime() - finishedAt.getTime();
      const failures = row['failures'] as number;
      const takenOver = row['owner'] !== null;
      const since = row['unobservedSince'] as Date | null;
      const unobservedMs = since === null ? undefined : Date.now() - since.getTime();
      const queuedMs = Date.now() - ((row['queuedSince'] ?? row['dueAt']) as Date).getTime();
      return { is: 'acquired', lease, failures, takenOver, waitedMs, unobservedMs, queuedMs };
    });
  }

  async extend(lease: Lease, leaseMs: number): Promise<boolean> {
    return this.database.transaction(
      async () => this.keys.change(held(lease), { leaseExpiresAt: after(leaseMs) }).length > 0,
    );
  }

  release(lease: Lease, { dueInMs, failures, lastError, isUnobserved, isQueued }: Release): Promise<number> {
    return this.database.transaction(async () => {
      const [row] = this.keys.find({ where: held(lease) });
      if (row === undefined) {
        throw new FencedOut(lease);
      }
      const isHinted = (row['dueAt'] as Date) > (row['startedAt'] as Date);
      const dueAt = isHinted ? (row['dueAt'] as Date) : after(dueInMs);
      const free = { owner: null, leaseExpiresAt: null, finishedAt: new Date() };
      const unobservedSince = isUnobserved === true ? (row['unobservedSince'] ?? row['startedAt']) : null;
      this.keys.change(held(lease), {
        ...free,
        failures,
        lastError: lastError ?? null,
        dueAt,
        unobservedSince,
        queuedSince: isQueued === true ? (row['queuedSince'] ?? row['startedAt']) : null,
      });
      return dueAt.getTime() - Date.now();
    });
  }

  async forget(lease: Lease): Promise<void> {
    await this.database.transaction(async () => this.keys.remove(held(lease)));
  }

  async revokeAll(owner: string): Promise<string[]> {
    await this.database.transaction(async () =>
      this.keys.change({ owner }, { fence: { increment: 1 }, leaseExpiresAt: new Date(0) }),
    );
    return this.due();
  }

  /** What the sweep finds. */
  due(): string[] {
    const now = new Date();
    return this.keys
      .find({ where: { dueAt: { lte: now }, OR: [{ owner: null }, { leaseExpiresAt: { lt: now } }] } })
      .map((row) => row['key'] as string);
  }

  /** What the relay does with a hint: later than the start of a running pass, whatever the clocks say. */
  markDue(key: string): void {
    const [cluster] = this.database.table('cluster').find({ where: { id: key.slice(key.indexOf(':') + 1) } });
    const [row] = this.keys.find({ where: { key } });
    const startedAt = (row?.['startedAt'] as Date | null | undefined)?.getTime() ?? 0;
    const dueAt = new Date(Math.max(Date.now(), startedAt + 1));
    if (row !== undefined) {
      this.keys.change({ key }, { dueAt });
    } else if (cluster !== undefined) {
      this.keys.insert({ key, tenantId: cluster['tenantId'], dueAt });
    }
  }
}
