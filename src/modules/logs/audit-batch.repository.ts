/** Batches of Kubernetes audit events. A body is gzipped JSON, one event per line, so bodies can be concatenated. */

export interface AuditBatch {
  readonly seq: bigint;
  readonly receivedAt: Date;
  readonly body: Uint8Array;
}

export interface AuditLosses {
  /** Events that left the buffer before they reached the bucket. */
  readonly dropped: number;
  /** Why the last delivery failed; absent if it succeeded. */
  readonly failure?: string;
  /** The newest batch that Quorate refused in the last day, with the HTTP status. */
  readonly refusal?: { readonly at: Date; readonly status: number };
}

export interface AuditBacklog {
  readonly tenantId: string;
  readonly clusterIds: readonly string[];
}

export abstract class AuditBatchRepository {
  /** Stores a batch, which is due for delivery if the cluster's tenant has a bucket. */
  abstract append(clusterId: string, events: number, body: Uint8Array): Promise<void>;
  /** The newest batches after `seq`, newest first. */
  abstract newest(clusterId: string, seq: bigint, limit: number): Promise<readonly AuditBatch[]>;
  abstract losses(clusterId: string): Promise<AuditLosses>;
  abstract backlogs(): Promise<readonly AuditBacklog[]>;
  /** Takes the oldest due batches. They are due again a minute later, unless they were delivered. */
  abstract claim(clusterId: string): Promise<readonly AuditBatch[]>;
  abstract markDelivered(clusterId: string, batches: readonly AuditBatch[]): Promise<void>;
  abstract recordFailure(tenantId: string, clusterId: string, failure: string): Promise<void>;
  abstract recordRefusal(clusterId: string, status: number): Promise<void>;
  /** Enforces the limits of age and size, and returns how many undelivered events that dropped. */
  abstract prune(): Promise<number>;
}
