/** Reconciles keys from the queue, sharing the worker's slots fairly between tenants. */
import { STANDBY_TENANT_ID } from '../../domain/standbys/standby';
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

/** Only a standby changes its tenant, and that one is not cached, so entries need no invalidation. */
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

  /** `previousOwner` names a process known to have exited. Its leases are revoked, so that its work resumes now. */
  async start(previousOwner?: string): Promise<void> {
    const { queue, leases } = this.parts;
    const left = previousOwner === undefined ? [] : await leases.revokeAll(previousOwner);
    await queue.start((key) => this.consume(key));
    await queue.forceHint(left);
  }

  /** Waits for running reconciles before closing the queue, because they still send hints. */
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
      // The key stays due or its lease expires, so the sweep retries it.
      this.parts.log.error({ key, error: reasonOf(error) }, 'reconcile aborted');
    });
  }

  private async tenantOf(key: string): Promise<string | undefined> {
    const known = this.tenants.get(key);
    if (known !== undefined) {
      return known;
    }
    const tenantId = await this.parts.leases.tenantOf(key);
    if (tenantId !== undefined && tenantId !== STANDBY_TENANT_ID) {
      if (this.tenants.size >= TENANT_CACHE_SIZE) {
        this.tenants.clear();
      }
      this.tenants.set(key, tenantId);
    }
    return tenantId;
  }
}
