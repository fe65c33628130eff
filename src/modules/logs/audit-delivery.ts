/** Uploads Kubernetes audit events to their tenants' buckets, each at least once. */
import { KeyedSemaphore } from '../../platform/keyed-semaphore';
import type { AuditBacklog, AuditBatch, AuditBatchRepository } from './audit-batch.repository';

const TENANTS_AT_ONCE = 32;

export interface AuditBuckets {
  /** Writes an object to the tenant's bucket. Resolves with the reason if that fails. */
  deliver(tenantId: string, name: string, content: Uint8Array): Promise<string | undefined>;
}

export class AuditDelivery {
  private readonly tenants = new KeyedSemaphore(1);
  private readonly running = new Set<Promise<void>>();

  constructor(
    private readonly batches: AuditBatchRepository,
    private readonly buckets: AuditBuckets,
    private readonly onFault: (error: unknown) => void,
  ) {}

  /** Starts one upload for each tenant and does not wait for it, so that a slow bucket delays only its own tenant. */
  async poll(): Promise<void> {
    for (const backlog of await this.batches.backlogs()) {
      const release = this.running.size < TENANTS_AT_ONCE ? this.tenants.take(backlog.tenantId) : undefined;
      if (release !== undefined) {
        const run: Promise<void> = this.deliver(backlog)
          .catch(this.onFault)
          .finally(() => this.running.delete(run))
          .finally(release);
        this.running.add(run);
      }
    }
  }

  private async deliver({ tenantId, clusterIds }: AuditBacklog): Promise<void> {
    for (const clusterId of clusterIds) {
      const claimed = await this.batches.claim(clusterId);
      const [first] = claimed;
      if (first !== undefined) {
        const content = Buffer.concat(claimed.map(({ body }) => body));
        const failure = await this.buckets.deliver(
          tenantId,
          nameOf(clusterId, first, claimed.length),
          content,
        );
        await (failure === undefined
          ? this.batches.markDelivered(clusterId, claimed)
          : this.batches.recordFailure(tenantId, clusterId, failure));
      }
    }
  }
}

/** A repeated upload of the same batches has the same name. */
function nameOf(clusterId: string, { receivedAt, seq }: AuditBatch, count: number): string {
  const [day, time] = receivedAt.toISOString().replaceAll(':', '').split('T');
  return `kubernetes-audit/${clusterId}/${day}/${time}-${seq}-${count}.jsonl.gz`;
}
