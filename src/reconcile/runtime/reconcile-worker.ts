/** Runs what the queue hands out, through fair shares, until it is stopped. */
import { FairShare } from './fair-share';
import type { LeaseRepository } from './lease.repository';
import { reasonOf } from './reason-of';
import type { ReconcileLog, ReconcileResult } from './reconcile-metrics';
import type { ReconcileQueue } from './reconcile-queue';
import type { BurstLimit } from './burst-limit';

interface Parts {
  readonly queue: ReconcileQueue;
  readonly leases: Pick<LeaseRepository, 'tenantOf' | 'revokeAll'>;
  readonly loop: { run(key: string): Promise<ReconcileResult> };
  readonly log: ReconcileLog;
  readonly bursts?: BurstLimit;
}

/** A key's tenant never changes, so that what was read once holds. */
const TENANT_CACHE_SIZE = 50_000;

export class ReconcileWorker {
  private readonly shares: FairShare;
  private readonly tenants = new Map<string, string>();

  constructor(
    private readonly parts: Parts,
    slots: number,
    quietMs?: number,
  ) {
    this.shares = new FairShare(slots, (key) => this.run(key), quietMs, parts.bursts);
  }

  /** `previousOwner`: the owner whose earlier process has ended for certain; its work goes on at once. */
  async start(previousOwner?: string): Promise<void> {
    const { queue, leases } = this.parts;
    const left = previousOwner === undefined ? [] : await leases.revokeAll(previousOwner);
    await queue.start((key) => this.consume(key));
    await queue.forceHint(left);
  }

  /** Passes in flight come to their end; the queue is closed after them, because they send hints. */
  async stop(): Promise<void> {
    await this.shares.stop();
    await this.parts.queue.stop();
  }

  private async consume(key: string): Promise<void> {
    const tenantId = await this.tenantOf(key);
    if (tenantId !== undefined) {
      await this.shares.offer(key, tenantId);
    }
  }

  private async run(key: string): Promise<void> {
    await this.parts.loop.run(key).catch((error: unknown) => {
      // Its row is still due, or its lease runs out: the sweep comes back to it.
      this.parts.log.error({ key, error: reasonOf(error) }, 'reconcile aborted');
    });
  }

  private async tenantOf(key: string): Promise<string | undefined> {
    const known = this.tenants.get(key);
    if (known !== undefined) {
      return known;
    }
    const tenantId = await this.parts.leases.tenantOf(key);
    if (tenantId !== undefined) {
      if (this.tenants.size >= TENANT_CACHE_SIZE) {
        this.tenants.clear();
      }
      this.tenants.set(key, tenantId);
    }
    return tenantId;
  }
}
